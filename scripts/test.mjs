// @ts-check
/**
 * `npm test` runs the quick checks and tests, `npm run check` all checks, and `npm run test:long`
 * all tests.
 *
 * Each theme runs even if earlier ones failed. The last line of the output is always
 * `N passed, N failed`. `npm test -- unit process` runs only the named themes.
 *
 * @module
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { stopRequests } from './processes/child.mjs'
import { ROOT, StepFailure } from './processes/run-step.mjs'
import { unobtainable } from './programs/provide.mjs'
import { runThemes } from './test-runner/run-themes.mjs'
import { setUp } from './setup.mjs'
import { formatSummary, sumUp, tallyCheck } from './test-runner/tally.mjs'
import { selectThemes, THEMES } from './test-runner/themes.mjs'

// Stops a hanging theme, so that the summary is printed before CI ends the run. The long run needs
// about half of this time on two slow cores.
const BUDGET_MS = 80 * 60_000
const RUN =
  /** @type {const} */ (['check', 'long']).find((run) => process.argv[2] === `--${run}`) ?? 'short'

process.exitCode = await main()

async function main() {
  const selected = selectThemes(process.argv.slice(RUN === 'short' ? 2 : 3), RUN)
  if (typeof selected === 'string') {
    const names = THEMES[RUN].map(({ name }) => name)
    process.stderr.write(`There is no theme "${selected}". There are: ${names.join(', ')}.\n`)
    return 2
  }
  const rows = [runSetup(selected.flatMap(({ needs = [] }) => needs))]
  if (rows.every((row) => row.failed === 0)) {
    const leftMs = Math.max(0, BUDGET_MS - Math.ceil(performance.now()))
    const stop = stopRequests({
      afterMs: leftMs,
      reason: `the end of the ${BUDGET_MS / 60_000} minutes`,
    })
    rows.push(...(await runThemes(selected, { run: RUN, stop })))
  }
  return close(rows)
}

/**
 * @param {readonly string[]} programs What the selected themes start.
 * @returns {import('./test-runner/tally.mjs').Row}
 */
function runSetup(programs) {
  const sinceMs = performance.now()
  /** @param {import('./test-runner/tally.mjs').Tally} tally */
  const row = (tally) => ({ theme: 'setup', durationMs: performance.now() - sinceMs, ...tally })
  const problems = unobtainable(programs)
  if (problems.length > 0) return row({ passed: 0, failed: problems.length, problems })
  try {
    setUp()
    return row(tallyCheck('success', true))
  } catch (error) {
    if (error instanceof StepFailure) return row(tallyCheck(`"${error.message}"`, false))
    throw error
  }
}

/** @param {readonly import('./test-runner/tally.mjs').Row[]} rows */
function close(rows) {
  const summary = formatSummary(rows, performance.now())
  console.log(`\n${summary}`)
  // CI repeats the summary of a failed run at its end.
  mkdirSync(join(ROOT, '.cache/test'), { recursive: true })
  writeFileSync(join(ROOT, `.cache/test/${RUN}.txt`), `${summary}\n`)
  return sumUp(rows).failed === 0 ? 0 : 1
}
