import { expect, test } from 'vitest'
import { testNodes, WALL_MS } from '../testing/instances/replication-harness.ts'
import { LeadingClock } from './leading-clock.ts'
import { encodeMessage, MessageDecoder } from './replication/wire/message-codec.ts'
import { LEADING_PEER_VERSION } from './replication/wire/peer-version.ts'

const START_MS = 1_700_000_000_000
const HOUR_MS = 3_600_000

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

test('a lead of hours shrinks at half speed, and its last minute slowly', () => {
  const { time, leading } = setUp()
  leading.follow(START_MS + 8 * HOUR_MS)
  time.passedMs = 2 * HOUR_MS
  expect(leading.nowMs()).toBe(START_MS + 9 * HOUR_MS)
  time.passedMs = 16 * HOUR_MS
  expect(leading.nowMs()).toBe(START_MS + 16 * HOUR_MS + 60_000)
  time.passedMs = 21 * HOUR_MS
  expect(leading.nowMs()).toBe(START_MS + 21 * HOUR_MS)
})

test('a client can leave a node whose clock is hours ahead', () => {
  const nodes = testNodes()
  const right = nodes.start('n1', ['n2'])
  const ahead = nodes.start('n2', ['n1'], { skewMs: 8 * HOUR_MS })
  nodes.run(5_000)
  const seenMs = ahead.plane.leadingMs
  nodes.run(1_500)
  expect(right.plane.leadingMs).toBeGreaterThan(seenMs)
  nodes.run(30_000)
  expect(ahead.plane.leadingMs - right.plane.leadingMs).toBeLessThan(1_000)
})

test('a wrong clock that no client has seen leaves no trace', () => {
  const nodes = testNodes()
  const right = nodes.start('n1', ['n2'])
  nodes.start('n2', ['n1'], { skewMs: 8 * HOUR_MS })
  for (let round = 0; round < 3; round += 1) {
    nodes.run(3_000)
    expect(right.plane.leadingMs).toBe(WALL_MS + nodes.queue.nowMs)
  }
})

test('a node with an empty disk has the lead of its peers when its lists are complete', () => {
  const nodes = testNodes()
  const old = nodes.start('n1', [])
  nodes.run(1_000)
  old.register('a')
  old.plane.core.leading.follow(WALL_MS + 8 * HOUR_MS)
  const fresh = nodes.start('n2', ['n1'])
  const seenMs = old.plane.leadingMs
  while (fresh.plane.gapToPeers !== undefined) nodes.run(1)

  expect(fresh.plane.leadingMs).toBeGreaterThanOrEqual(seenMs)
})

test('sends the time only to nodes that can read it', () => {
  const nodes = testNodes()
  const first = nodes.start('n1', [])
  nodes.run(1_000)
  expect(first.plane.leadingMs).toBeGreaterThan(0)
  nodes.start('n2', ['n1'])
  nodes.run(3_000)
  for (const kind of ['batch', 'digest-answer']) {
    const sent = nodes.sent.find(({ from, message }) => from === 'n1' && message.kind === kind)
    const readBy = (version: number) =>
      sent && new MessageDecoder().decode(encodeMessage(sent.message, version))
    expect(readBy(LEADING_PEER_VERSION)).toEqual(sent?.message)
    expect(JSON.stringify(readBy(LEADING_PEER_VERSION))).toContain('leadingMs')
    expect(JSON.stringify(readBy(LEADING_PEER_VERSION - 1))).not.toContain('leadingMs')
  }
})
