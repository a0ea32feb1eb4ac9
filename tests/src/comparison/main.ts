/**
 * `npm run compare`: sends the same calls to a node of two versions, and lists the differences
 * that `intended.ts` does not explain.
 *
 * @module
 */

import { parseArgs } from 'node:util'
import { systemClock } from '@rollcall/runtime'
import { LAST_RELEASE, RELEASES } from '../../../scripts/programs/releases.ts'
import { CHECKOUT, compare, type CompareOptions, type Version } from './compare.ts'
import { describeVerdict } from './judge/report.ts'

/** Earlier releases lack options with which the nodes are started. */
const VERSIONS: readonly string[] = [...RELEASES.slice(RELEASES.indexOf('0.4.0')), CHECKOUT]

const USAGE = `Usage: npm run compare -- [--old VERSION] [--new VERSION] [--only SCENARIO] [--full]

  --old VERSION     default: ${LAST_RELEASE}
  --new VERSION     default: ${CHECKOUT}
  --only SCENARIO   runs only the scenarios whose names contain this text
  --full            prints every call of a difference, and whole values

Versions: ${VERSIONS.join(', ')}`

// The child processes are killed on `exit`, which a signal alone does not trigger.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.on(signal, () => {
    process.exit(1)
  })
}

process.exitCode = await main()

async function main(): Promise<number> {
  const options = parseOptions()
  if (!options) {
    say(USAGE)
    return 2
  }
  const startedMs = systemClock.monotonicMs()
  const comparison = await compare(options)
  const { calls, refused, intendedCount, unexplained } = comparison
  const problems = [
    ...describeVerdict(comparison, options.isFull),
    ...refused.map((call) => `Both versions refused the valid call ${call}`),
    ...(calls.length === 0 ? ['No scenario has this name.'] : []),
  ]
  for (const problem of problems) say(`\n${problem}`)
  const seconds = Math.round((systemClock.monotonicMs() - startedMs) / 1_000)
  say(`\n${options.old} against ${options.new}: ${calls.length} calls in ${seconds} s`)
  say(`${intendedCount} intended differences, ${unexplained.length} unexplained`)
  say(problems.length === 0 ? 'passed' : 'FAILED; see tests/src/comparison/DESIGN.md')
  return problems.length === 0 ? 0 : 1
}

function parseOptions(): (CompareOptions & { readonly isFull: boolean }) | undefined {
  const options = {
    old: { type: 'string', default: LAST_RELEASE },
    new: { type: 'string', default: CHECKOUT },
    only: { type: 'string' },
    full: { type: 'boolean', default: false },
  } as const
  try {
    const { values } = parseArgs({ options })
    if (!isVersion(values.old) || !isVersion(values.new)) return undefined
    return { old: values.old, new: values.new, only: values.only, isFull: values.full, note: say }
  } catch (error) {
    if (error instanceof TypeError) return undefined
    throw error
  }
}

function isVersion(text: string): text is Version {
  return VERSIONS.includes(text)
}

function say(line: string): void {
  process.stdout.write(`${line}\n`)
}
