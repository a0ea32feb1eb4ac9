import { LIMITS } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { afterResult, isSameHealth, UNCHECKED, worstOf, type Health } from './health.ts'
import type { Problem } from './problem.ts'

const UP: Health = { status: 'up' }
const DOWN: Health = { status: 'down', reason: 'refused' }
const PASS = undefined
const FAIL: Problem = { reason: 'refused', isClosed: true }

function healthAfter(health: Health, results: (Problem | undefined)[]): Health {
  let standing = { health, against: 0 }
  for (const result of results) {
    standing = afterResult(standing, result, { failures: 3, successes: 2 })
  }
  return standing.health
}

test('a check goes down only after enough failures in a row', () => {
  expect(healthAfter(UP, [FAIL, FAIL, PASS, FAIL, FAIL])).toEqual(UP)
  expect(healthAfter(UP, [FAIL, FAIL, FAIL])).toEqual(DOWN)
})

test('a check recovers only after enough successes in a row', () => {
  expect(healthAfter(DOWN, [PASS, FAIL, PASS])).toEqual(DOWN)
  expect(healthAfter(DOWN, [PASS, PASS])).toEqual(UP)
})

test('a new check passes at once, but needs all its failures to go down', () => {
  expect(healthAfter(UNCHECKED, [PASS])).toEqual(UP)
  expect(healthAfter(UNCHECKED, [FAIL, FAIL])).toEqual({ status: 'starting', reason: 'refused' })
  expect(healthAfter(UNCHECKED, [FAIL, FAIL, FAIL])).toEqual(DOWN)
})

test("the checker's own fault counts neither as a failure nor as a success", () => {
  const own: Problem = { reason: 'too many open files', isClosed: false, isOwnFault: true }

  expect(healthAfter(UP, [FAIL, FAIL, own])).toEqual(UP)
  expect(healthAfter(UP, [FAIL, FAIL, own, FAIL])).toEqual(DOWN)
})

test('a warning counts as a success, and its reason is cut to the limit', () => {
  const warning = 'x'.repeat(LIMITS.statusReasonMaxLength)

  expect(
    healthAfter(DOWN, [PASS, { reason: `${warning}y`, isClosed: false, isWarning: true }]),
  ).toEqual({
    status: 'up',
    warning,
  })
})

test('the worst check decides the health of an instance', () => {
  expect(worstOf([UP, UNCHECKED, DOWN])).toEqual(DOWN)
  expect(worstOf([UP, UNCHECKED])).toEqual(UNCHECKED)
  expect(worstOf([])).toEqual(UP)
})

test('a change of the reason, the warning or one check is a change of health', () => {
  expect(isSameHealth(DOWN, { ...DOWN })).toBe(true)
  expect(isSameHealth(DOWN, { ...DOWN, reason: 'timeout' })).toBe(false)
  expect(isSameHealth(UP, { ...UP, warning: 'slow' })).toBe(false)
  expect(isSameHealth({ ...DOWN, parts: [DOWN, UP] }, { ...DOWN, parts: [DOWN, DOWN] })).toBe(false)
})
