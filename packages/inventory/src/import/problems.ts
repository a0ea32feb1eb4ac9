/**
 * Collects the problems of an import, and puts them into words.
 *
 * @module
 */

import { countText } from '@rollcall/protocol'
import { RegistryError } from '@rollcall/protocol/errors'
import { groupBy } from './match.ts'
import type { ImportProblem } from './plan.ts'

const PROBLEMS_SHOWN = 20
const ROWS_SHOWN = 20

/** Joins the problems that have the same message, and sorts them by row. */
export function joinProblems(problems: readonly ImportProblem[]): ImportProblem[] {
  const joined = Array.from(groupBy(problems, ({ message }) => message).values(), (same) => ({
    ...same[0],
    rows: [...new Set(same.flatMap(({ rows }) => rows))].sort((a, b) => a - b),
  }))
  return joined.sort((a, b) => (a.rows[0] ?? 0) - (b.rows[0] ?? 0))
}

/** Returns the message prefixed with its rows, such as `Rows 1 and 3: …`. */
export function problemText({ rows, message }: Pick<ImportProblem, 'rows' | 'message'>): string {
  if (rows.length === 0) return message
  if (rows.length === 1) return `Row ${rows.join()}: ${message}`
  const listed = rows.slice(0, ROWS_SHOWN).map(String)
  const last = rows.length > ROWS_SHOWN ? `${rows.length - ROWS_SHOWN} more` : listed.pop()
  return `Rows ${listed.join(', ')} and ${last}: ${message}`
}

/** Returns one error for the problems, with the code of the first; undefined if there are none. */
export function refusalOf(
  problems: readonly ImportProblem[],
  outcome = 'nothing was written',
  advice?: string,
): RegistryError | undefined {
  const [first] = problems
  if (!first) return undefined
  const { length: count } = problems
  const shown = problems.slice(0, PROBLEMS_SHOWN)
  const lines = [
    `The file has ${countText(count, 'problem')}, so ${outcome}.`,
    ...shown.map(problemText),
    ...(count > shown.length
      ? [`And ${count - shown.length} more; --dry-run --json lists all.`]
      : []),
    ...(advice === undefined ? [] : [advice]),
  ]
  const details = { count, problems: shown.map((problem) => ({ ...problem })) }
  return new RegistryError(first.code, lines.join('\n'), { details })
}
