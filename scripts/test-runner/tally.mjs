// @ts-check
/**
 * Counts passed and failed tests and formats the summary.
 *
 * Tests that did not run count as failures: skipped and todo tests, themes without tests and test
 * files that do not load. A runner that fails although all its tests passed counts as a failure
 * too.
 *
 * @module
 */
import { formatSeconds } from '../processes/run-step.mjs'

const ERROR_LINES = 5

/**
 * @typedef {object} Tally
 * @property {number} passed
 * @property {number} failed
 * @property {readonly string[]} problems What has failed, for the summary.
 *
 * @typedef {Tally & { theme: string, durationMs: number }} Row
 *
 * @typedef {object} VitestReport The used part of the JSON report.
 * @property {readonly {
 *   name: string,
 *   status: string,
 *   assertionResults: readonly { fullName: string, status: string, failureMessages?: string[] }[],
 * }[]} testResults
 */

/**
 * Counts a check that passes or fails as a whole, such as the linter.
 *
 * @param {string} how How it ended, for a sentence.
 * @param {boolean} isPassed
 * @returns {Tally}
 */
export function tallyCheck(how, isPassed) {
  return isPassed
    ? { passed: 1, failed: 0, problems: [] }
    : { passed: 0, failed: 1, problems: [`ended with ${how}`] }
}

/**
 * Counts the tests of a run of vitest.
 *
 * @param {VitestReport | undefined} report Undefined if there is none.
 * @param {string} how How the runner ended, for a sentence.
 * @param {boolean} isPassed Whether the runner itself succeeded.
 * @returns {Tally}
 */
export function tallyTests(report, how, isPassed) {
  const files = report?.testResults ?? []
  const tests = files.flatMap((file) => file.assertionResults)
  const passed = tests.filter((test) => test.status === 'passed').length
  const unrun = tests.filter((test) => test.status !== 'passed' && test.status !== 'failed')
  const broken = files.filter(
    (file) =>
      file.status !== 'passed' && file.assertionResults.every((test) => test.status !== 'failed'),
  )
  const problems = [
    ...files.flatMap(failuresIn),
    ...unrun.map((test) => `${test.status}, and must run: "${test.fullName}"`),
    ...broken.map((file) => `the file failed outside its tests: ${file.name}`),
    ...(report === undefined ? [`the runner wrote no report, and ended with ${how}`] : []),
    ...(report !== undefined && tests.length === 0 ? ['there are no tests'] : []),
  ]
  const failed = problems.length
  if (failed > 0 || isPassed) return { passed, failed, problems }
  return { passed, failed: 1, problems: [`all tests passed, yet the runner ended with ${how}`] }
}

/**
 * Names each failed test of a file, with the start of its error.
 *
 * @param {VitestReport['testResults'][number]} file
 */
function failuresIn({ name, assertionResults }) {
  return assertionResults
    .filter(({ status }) => status === 'failed')
    .map(({ fullName, failureMessages: [error = ''] = [] }) => {
      const start = error.split('\n', ERROR_LINES).map((line) => line.slice(0, 300))
      return [`failed: "${fullName}" in ${name}`, ...start].join('\n  ')
    })
}

/**
 * Adds up the rows of a run.
 *
 * @param {readonly Row[]} rows
 * @returns {{ passed: number, failed: number }}
 */
export function sumUp(rows) {
  return {
    passed: rows.reduce((sum, row) => sum + row.passed, 0),
    failed: rows.reduce((sum, row) => sum + row.failed, 0),
  }
}

/**
 * Formats the end of the output: the problems, the table, and `N passed, N failed` as the last line.
 *
 * @param {readonly Row[]} rows
 * @param {number} totalMs
 */
export function formatSummary(rows, totalMs) {
  const { passed, failed } = sumUp(rows)
  return [
    ...rows.flatMap(({ theme, problems }) => problems.map((problem) => `${theme}: ${problem}`)),
    `\n${formatTable(rows, totalMs)}\n`,
    `${passed} passed, ${failed} failed`,
  ].join('\n')
}

/**
 * Formats a table with a line for each theme and one for the total.
 *
 * @param {readonly Row[]} rows
 * @param {number} totalMs The measured total, which includes the time between themes.
 */
export function formatTable(rows, totalMs) {
  const lines = [
    ['theme', 'time', 'passed', 'failed'],
    ...rows.map((row) => [row.theme, formatSeconds(row.durationMs), row.passed, row.failed]),
    ['total', formatSeconds(totalMs), sumUp(rows).passed, sumUp(rows).failed],
  ]
  return lines
    .map(([theme, ...numbers]) =>
      [String(theme).padEnd(10), ...numbers.map((number) => String(number).padStart(9))].join(' '),
    )
    .join('\n')
}
