import { expect, test } from 'vitest'
import type { Problem } from '@rollcall/checks'
import { HealthReports } from './health-reports.ts'

const CLOSED = { reason: 'closed', isClosed: true }
const answers = (status: number): Problem => ({ reason: String(status), isClosed: false })

/** Returns the reports for results at the pace of the checks; `!` marks one that is printed. */
function reportsOf(results: readonly (Problem | undefined)[], hasPredecessor = false): string[] {
  const reports = new HealthReports(0)
  let nowMs = 0
  return results.flatMap((result) => {
    const report = reports.next(result, { nowMs, hasPredecessor })
    const failure = report?.status === 'up' ? undefined : report
    const text = `${nowMs} ${report?.status}${failure ? ` ${failure.reason}` : ''}`
    nowMs += reports.pauseMs(nowMs)
    return report ? [failure?.isNews ? `${text}!` : text] : []
  })
}

const times = (count: number, result: Problem) => Array.from({ length: count }, () => result)

test('reports nothing of a program that listens within five seconds', () => {
  expect(reportsOf([...times(25, CLOSED), undefined])).toEqual(['5000 up'])
})

test('reports a program that does not listen, and prints it once', () => {
  expect(reportsOf(times(40, CLOSED))).toEqual(['5200 starting closed!', '7200 starting closed'])
})

test('replaces a predecessor at once, without a line', () => {
  expect(reportsOf([CLOSED, CLOSED, undefined], true)).toEqual(['0 starting closed', '400 up'])
})

test('ignores a single failure, and prints a reason again after a recovery', () => {
  const bad = answers(500)
  expect(reportsOf([undefined, bad, undefined, bad, bad, undefined, bad, bad], true)).toEqual([
    '0 up',
    '4000 up',
    '8000 down 500!',
    '10000 up',
    '14000 down 500!',
  ])
})

test('limits the lines and the writes for reasons that keep changing', () => {
  const alternating = reportsOf(Array.from({ length: 12 }, (_, at) => answers(500 + (at % 2))))
  expect(alternating).toEqual(['200 starting 501!', '400 starting 500!'])
  const different = reportsOf(Array.from({ length: 99 }, (_, at) => answers(at)))
  expect(different.filter((text) => text.endsWith('!'))).toHaveLength(10)
})

test('a fault of the checker changes neither the status nor its reason', () => {
  const own = { reason: 'EMFILE', isClosed: false, isOwnFault: true }
  const results = [undefined, ...times(3, own), ...times(2, answers(500)), ...times(3, own)]
  expect(reportsOf(results)).toEqual(['0 up', '10000 down 500!'])
})
