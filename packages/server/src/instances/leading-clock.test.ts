import { expect, test } from 'vitest'
import { testNodes } from '../testing/replication-harness.ts'
import { LeadingClock } from './leading-clock.ts'

const START_MS = 1_700_000_000_000

function setUp() {
  const time = { passedMs: 0, offsetMs: 0 }
  const wallMs = () => START_MS + time.passedMs + time.offsetMs
  return { time, leading: new LeadingClock({ wallMs, monotonicMs: () => time.passedMs }) }
}

test('keeps running with the clock of a peer that is ahead, and slowly returns when that is gone', () => {
  const { time, leading } = setUp()
  leading.hear(START_MS - 5_000)
  expect(leading.nowMs()).toBe(START_MS)
  leading.hear(START_MS + 10_000)
  time.passedMs = 1_024
  expect(leading.nowMs()).toBe(START_MS + 10_000 + 1_020)
  time.passedMs = 3_600_000
  expect(leading.nowMs()).toBe(START_MS + 3_600_000)
})

test('does not go back with the wall clock, nor follow a peer that is far ahead', () => {
  const { time, leading } = setUp()
  leading.hear(START_MS + 61_000)
  expect(leading.nowMs()).toBe(START_MS)
  Object.assign(time, { passedMs: 256, offsetMs: -30_000 })
  expect(leading.nowMs()).toBe(START_MS + 255)
})

test('nodes whose clocks differ agree on it', () => {
  const nodes = testNodes()
  const slow = nodes.start('n1', ['n2'])
  const fast = nodes.start('n2', ['n1'], { skewMs: 20_000 })
  nodes.run(5_000)
  expect(Math.abs(fast.plane.leadingMs - slow.plane.leadingMs)).toBeLessThan(50)
})
