// @ts-check
/**
 * Runs themes as child processes, and counts their results.
 *
 * @module
 */
import { mkdirSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { Child, describeEnd } from '../processes/child.mjs'
import { ROOT, formatSeconds } from '../processes/run-step.mjs'
import { tallyCheck, tallyTests } from './tally.mjs'
import { reportOf } from './themes.mjs'

const STOP_WITHIN_MS = 10_000

/**
 * @typedef {object} RunOptions
 * @property {import('./themes.mjs').Run | undefined} run Without a run, every test file can be run, in its short form.
 * @property {AbortSignal} stop Stops the running themes. The remaining themes then count as failed.
 */

/**
 * Runs the stages one after another, and the themes of each stage at the same time. Each theme runs
 * even if earlier themes have failed.
 *
 * @param {readonly import('./themes.mjs').Theme[]} themes
 * @param {RunOptions} options
 * @returns {Promise<import('./tally.mjs').Row[]>}
 */
export async function runThemes(themes, options) {
  // The downloads run beside the first stages, which do not need them.
  const programs = themes.flatMap(({ needs = [] }) => needs)
  const fetched =
    programs.length > 0
      ? runToEnd({ args: ['scripts/setup.mjs', ...programs] }, options)
      : undefined
  const run = async (/** @type {import('./themes.mjs').Theme} */ theme) => {
    if (theme.needs) await fetched
    return runTheme(theme, options)
  }
  const rows = []
  for (const stage of new Set(themes.map((theme) => theme.stage))) {
    rows.push(...(await Promise.all(themes.filter((theme) => theme.stage === stage).map(run))))
  }
  return rows
}

/**
 * @param {import('./themes.mjs').Theme} theme
 * @param {RunOptions} options
 * @returns {Promise<import('./tally.mjs').Row>}
 */
async function runTheme(theme, options) {
  const { stop } = options
  console.log(`${theme.name}: started`)
  const sinceMs = performance.now()
  // Remove the report of an earlier run, which must not be counted.
  rmSync(join(ROOT, reportOf(theme.name)), { force: true })
  mkdirSync(dirname(join(ROOT, reportOf(theme.name))), { recursive: true })
  const { how, isPassed } = stop.aborted
    ? { how: `no start: ${String(stop.reason)}`, isPassed: false }
    : await runToEnd(theme, options)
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
 * @param {RunOptions} options
 */
async function runToEnd(theme, { run, stop }) {
  const runner = new Child({
    args: theme.args,
    env: { ...process.env, TEST_RUN: run },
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
