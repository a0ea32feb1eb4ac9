import { UNCHECKED, type Health } from '@rollcall/checks'
import { expect, test } from 'vitest'
import {
  asConfirmedDown,
  needsSecond,
  verdictOfFirst,
  verdictOfSecond,
  type CheckVerdict,
} from './verdict.ts'

const UP: Health = { status: 'up' }
const DOWN: Health = { status: 'down', reason: 'refused' }
const FAILING: Health = { status: 'starting', reason: 'refused' }
const HEALTHY: CheckVerdict = { health: UP, checker: 'home' }
const ASKED: CheckVerdict = { health: UP, checker: 'asked' }

test('a failure on the first node keeps the status, and asks the second node', () => {
  expect(verdictOfFirst(HEALTHY, DOWN, 'present')).toEqual(ASKED)
  expect(needsSecond(ASKED)).toBe(true)
  expect(needsSecond(HEALTHY)).toBe(false)
})

test('the first node decides alone if the second node is silent or does not exist', () => {
  expect(verdictOfFirst(ASKED, DOWN, 'silent')).toEqual({ health: DOWN, checker: 'asked' })
  expect(verdictOfFirst(HEALTHY, DOWN, 'none')).toEqual({ health: DOWN, checker: 'home' })
})

test.each([UP, DOWN])(
  "the second node's result $status holds until the first node passes",
  (health) => {
    const verdict = verdictOfSecond(ASKED, health, 'n2')

    expect(verdict).toEqual({ health, checker: 'second', second: 'n2' })
    expect(needsSecond(verdict)).toBe(true)
    expect(verdictOfFirst(verdict, DOWN, 'present')).toEqual(verdict)
    expect(verdictOfFirst(verdict, UP, 'present')).toEqual(HEALTHY)
  },
)

test('a node that has only begun to check does not change a known status', () => {
  expect(verdictOfFirst(HEALTHY, UNCHECKED, 'none')).toEqual(HEALTHY)
  expect(verdictOfSecond(ASKED, UNCHECKED, 'n2')).toEqual(ASKED)
})

test('one failure confirms that an instance is down, but an unfinished check does not', () => {
  expect(asConfirmedDown(FAILING)).toEqual(DOWN)
  expect(asConfirmedDown(UNCHECKED)).toBeUndefined()
  expect(asConfirmedDown(UP)).toBeUndefined()
  expect(asConfirmedDown({ ...UNCHECKED, parts: [UNCHECKED, FAILING] })).toMatchObject({
    status: 'down',
    parts: [UNCHECKED, DOWN],
  })
})
