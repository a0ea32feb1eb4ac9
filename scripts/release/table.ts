/**
 * The table with which `npm run release` ends.
 *
 * @module
 */

import type { Standing } from './results.ts'

export interface Row {
  readonly step: string
  readonly standing: Standing
  /** The exact versions of Node.js and etcd. A result with other versions is outdated. */
  readonly versions: string | undefined
}

type Cells = readonly [step: string, result: string, time: string, versions: string, remark: string]

/** The last line counts every step that has not passed as failed, also one that has not run. */
export function formatTable(rows: readonly Row[]): string {
  const totalMs = rows.reduce(
    (sum, { standing }) => sum + ('attempt' in standing ? standing.attempt.durationMs : 0),
    0,
  )
  const lines: Cells[] = [
    ['step', 'result', 'time', 'versions', 'remark'],
    ...rows.map(cellsOf),
    ['sum', '', formatDuration(totalMs), '', ''],
  ]
  const widthOf = (column: 0 | 1 | 2 | 3): number =>
    Math.max(...lines.map((cells) => cells[column].length))
  const table = lines.map(([step, result, time, versions, remark]) =>
    [
      step.padEnd(widthOf(0)),
      result.padEnd(widthOf(1)),
      time.padStart(widthOf(2)),
      versions.padEnd(widthOf(3)),
      remark,
    ]
      .join('  ')
      .trimEnd(),
  )
  const passed = rows.filter(({ standing }) => standing.kind === 'passed').length
  return [...table, '', `${passed} passed, ${rows.length - passed} failed`].join('\n')
}

/** Formats minutes and seconds, such as `12:05`. */
export function formatDuration(durationMs: number): string {
  const seconds = Math.round(durationMs / 1_000)
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`
}

function cellsOf({ step, standing, versions = '' }: Row): Cells {
  if (!('attempt' in standing)) return [step, standing.kind, '', '', '']
  const { attempt, earlierFailures } = standing
  const remarks = [
    attempt.remark,
    earlierFailures > 0 ? `earlier failures with the same files: ${earlierFailures}` : '',
    attempt.isPassed ? '' : `see ${attempt.log}`,
  ]
  const result = attempt.isPassed ? 'passed' : 'FAILED'
  return [
    step,
    result,
    formatDuration(attempt.durationMs),
    versions,
    remarks.filter(Boolean).join('; '),
  ]
}
