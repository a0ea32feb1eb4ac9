// @ts-check
/**
 * `npm test` runs all checks and the short tests, and `npm run test:long` the long tests.
 *
 * Each theme runs even if earlier ones failed. The last line of the output is always
 * `N passed, N failed`. `npm test -- unit process` runs only the named themes.
 *
 * @module
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { Child, describeEnd, stopRequests } from './child.mjs'
import { ROOT, StepFailure, formatSeconds } from './run-step.mjs'
import { setUp } from './setup.mjs'
import { formatTable, sumUp, tallyCheck, tallyTests } from './tally.mjs'
import { reportOf, selectThemes, themesOf } from './themes.mjs'

// Stops a hanging theme, so that the summary is printed. The long run on two cores takes less than
// half of this; the rest is for slow machines.
const BUDGET_MS = 70 * 60_000
const STOP_WITHIN_MS = 10_000
const RUN = process.argv[2] === '--long' ? 'long' : 'short'

process.exitCode = await main()

async function main() {
  const selected = selectThemes(process.argv.slice(RUN === 'long' ? 3 : 2), RUN)
  if (typeof selected === 'string') {
    const names = [...new Set(themesOf(RUN).flatMap(({ name, group }) => [group, name]))]
    process.stderr.write(`There is no theme "${selected}". There are: ${names.join(', ')}.\n`)
    return 2
  }
  const rows = [runSetup()]
  if (rows.every((row) => row.failed === 0)) {
    const leftMs = Math.max(0, BUDGET_MS - Math.ceil(performance.now()))
    const stop = stopRequests({
      afterMs: leftMs,
      reason: `the end of the ${BUDGET_MS / 60_000} minutes`,
    })
    // The downloads run beside the first stages, which do not need them.
    const programs = selected.flatMap(({ needs = [] }) => needs)
    const fetched =
      programs.length > 0 ? runToEnd({ args: ['scripts/setup.mjs', ...programs] }, stop) : undefined
    const run = async (/** @type {import('./themes.mjs').Theme} */ theme) => {
      if (theme.needs) await fetched
      return runTheme(theme, stop)
    }
    for (const stage of new Set(selected.map((theme) => theme.stage))) {
      rows.push(...(await Promise.all(selected.filter((theme) => theme.stage === stage).map(run))))
    }
  }
  return close(rows)
}

/** @returns {import('./tally.mjs').Row} */
function runSetup() {
  announce('setup')
  const sinceMs = performance.now()
  /** @param {import('./tally.mjs').Tally} tally */
  const row = (tally) => ({ theme: 'setup', durationMs: performance.now() - sinceMs, ...tally })
  try {
    setUp()
    return row(tallyCheck('success', true))
  } catch (error) {
    if (error instanceof StepFailure) return row(tallyCheck(`"${error.message}"`, false))
    throw error
  }
}

/**
 * @param {import('./themes.mjs').Theme} theme
 * @param {AbortSignal} stop
 * @returns {Promise<import('./tally.mjs').Row>}
 */
async function runTheme(theme, stop) {
  announce(theme.name)
  const sinceMs = performance.now()
  // Remove the report of an earlier run, which must not be counted.
  rmSync(join(ROOT, reportOf(theme.name)), { force: true })
  mkdirSync(dirname(join(ROOT, reportOf(theme.name))), { recursive: true })
  const { how, isPassed } = stop.aborted
    ? { how: `no start: ${String(stop.reason)}`, isPassed: false }
    : await runToEnd(theme, stop)
  const tally =
    theme.kind === 'check'
      ? tallyCheck(how, isPassed)
      : tallyTests(readReport(theme.name), how, isPassed)
  const row = { theme: theme.name, durationMs: performance.now() - sinceMs, ...tally }
  const verdict = tally.failed === 0 ? 'passed' : 'FAILED'
  console.log(`${theme.name}: ${verdict} in ${formatSeconds(row.durationMs)}`)
  return row
}

/**
 * @param {Pick<import('./themes.mjs').Theme, 'args'>} theme
 * @param {AbortSignal} stop
 */
async function runToEnd(theme, stop) {
  const runner = new Child({
    args: theme.args,
    env: { ...process.env, TEST_RUN: RUN },
    stdin: 'ignore',
    stdout: 'inherit',
  })
  const halt = () => {
    void runner.stop({ graceMs: STOP_WITHIN_MS, to: 'group' })
  }
  stop.addEventListener('abort', halt, { once: true })
  const end = await runner.ended
  stop.removeEventListener('abort', halt)
  runner.killGroup() // processes that a test left running would disturb the next theme
  const how = stop.aborted ? String(stop.reason) : describeEnd(end)
  return { how, isPassed: end.code === 0 && !stop.aborted }
}

/** @param {string} name */
function readReport(name) {
  try {
    const text = readFileSync(join(ROOT, reportOf(name)), 'utf8')
    return /** @type {import('./tally.mjs').VitestReport} */ (JSON.parse(text))
  } catch {
    return undefined // missing or incomplete, which the tally counts as a failure
  }
}

/** @param {readonly import('./tally.mjs').Row[]} rows */
function close(rows) {
  const { passed, failed } = sumUp(rows)
  const summary = [
    ...rows.flatMap(({ theme, problems }) => problems.map((problem) => `${theme}: ${problem}`)),
    `\n${formatTable(rows, performance.now())}\n`,
    `${passed} passed, ${failed} failed`,
  ].join('\n')
  console.log(`\n${summary}`)
  // CI repeats that of the short run after the long one.
  mkdirSync(join(ROOT, '.cache/test'), { recursive: true })
  writeFileSync(join(ROOT, `.cache/test/${RUN}.txt`), `${summary}\n`)
  return failed === 0 ? 0 : 1
}

/** @param {string} name */
function announce(name) {
  console.log(`\n── ${name} ${'─'.repeat(Math.max(0, 60 - name.length))}`)
}
