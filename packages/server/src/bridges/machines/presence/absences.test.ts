import { expect, test } from 'vitest'
import { Absences } from './absences.ts'

const GRACE_MS = 30_000

function setUp() {
  const absences = new Absences({ graceMs: GRACE_MS })
  let nowMs = 1_000
  absences.listen(nowMs, true)
  return {
    absences,
    /** Advances the time in steps of a second. */
    pass: (ms: number, isHearing = true) => {
      for (let left = ms; left > 0; left -= 1_000) {
        nowMs += 1_000
        absences.listen(nowMs, isHearing)
      }
    },
    /** Advances the time in one step. */
    stall: (ms: number) => {
      nowMs += ms
      absences.listen(nowMs, true)
    },
  }
}

test('a machine that was present is absent from the moment it disappears', () => {
  const { absences, pass } = setUp()
  absences.present('a')
  pass(60_000)
  expect(absences.absent('a')).toBe(0)
  pass(10_000)
  expect(absences.absent('a')).toBe(10_000)
})

test('an unknown machine is absent only after its grace period', () => {
  const { absences, pass } = setUp()
  expect(absences.absent('a')).toBe(-GRACE_MS)
  pass(40_000)
  expect(absences.absent('a')).toBe(10_000)
  expect(absences.absent('late')).toBe(-GRACE_MS)
})

test('the absence of a machine that returns starts again', () => {
  const { absences, pass } = setUp()
  absences.present('a')
  absences.absent('a')
  pass(10_000)
  absences.present('a')
  expect(absences.absent('a')).toBe(0)
})

test('time in which the node receives nothing does not count, and resets all absences', () => {
  const { absences, pass } = setUp()
  absences.present('a')
  absences.absent('a')
  pass(50_000)
  pass(3_600_000, false)
  expect(absences.absent('a')).toBe(-GRACE_MS)
  pass(GRACE_MS + 5_000)
  expect(absences.absent('a')).toBe(5_000)
})

test('a stall resets all absences', () => {
  const { absences, pass, stall } = setUp()
  absences.present('a')
  absences.absent('a')
  pass(50_000)
  stall(5_000)
  expect(absences.absent('a')).toBe(55_000)
  stall(600_000)
  expect(absences.absent('a')).toBe(-GRACE_MS)
})

test('a machine that was forgotten or not kept is unknown again', () => {
  const { absences, pass } = setUp()
  for (const hostname of ['a', 'b', 'c']) {
    absences.present(hostname)
    absences.absent(hostname)
  }
  pass(10_000)
  absences.forget('a')
  absences.keep(new Set(['a', 'b']))
  expect(['a', 'b', 'c'].map((hostname) => absences.absent(hostname))).toEqual([
    -GRACE_MS,
    10_000,
    -GRACE_MS,
  ])
})
