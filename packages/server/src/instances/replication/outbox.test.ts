import { expect, test } from 'vitest'
import {
  endedRecord,
  liveRecord,
  looseEntry,
  WALL_MS,
} from '../../testing/instances/replication-harness.ts'
import type { Entry } from '../table/entry.ts'
import type { InstanceRecord } from '../record/record.ts'
import { LOST_MS } from '../constants.ts'
import {
  BACKLOG_AFTER_MS,
  BATCH_BYTES,
  BATCH_RECORDS_MAX,
  BATCHES_IN_FLIGHT_MAX,
  RESEND_MAX_MS,
  RESEND_MS,
  WINDOW_MIN_BYTES,
} from './constants.ts'
import { EMPTY_BATCH, Outbox } from './outbox.ts'

const entriesOf = (count: number, record: InstanceRecord = liveRecord()) =>
  Array.from({ length: count }, (_, at) => looseEntry(`i${at}`, record))

const OUTBOX_MAX = 10_000
const DIRECT = { via: 'peer', needsFullBatches: false, isHeard: true }
const RELAYED = { via: 'relay', needsFullBatches: false, isHeard: true }
const OLDER = { via: 'peer', needsFullBatches: true, isHeard: true }

function setUp(entries: readonly Entry[] = entriesOf(1), lifeOnly = false) {
  const outbox = new Outbox(OUTBOX_MAX)
  for (const entry of entries) outbox.add(entry, lifeOnly)
  const [first = looseEntry('none', liveRecord())] = entries
  let seq = 0
  /** Sends the next batch, and returns its number. */
  const send = (nowMs: number, route = DIRECT) => {
    const taken = outbox.take(nowMs, route)
    seq += 1
    outbox.sent(seq, taken, { atMs: nowMs, via: route.via })
    return { ...taken, seq }
  }
  /** Acknowledges large batches at once, until the window of the direct route is at its maximum. */
  const widenWindow = () => {
    for (let round = 0; round < 4; round += 1) {
      outbox.sent(-1, { ...EMPTY_BATCH, bytes: BATCH_BYTES }, { atMs: 0, via: DIRECT.via })
      outbox.acked(-1, [], 0)
    }
  }
  return { outbox, first, send, widenWindow }
}

test('repeats an entry after 300 ms, and not earlier', () => {
  const { outbox, send } = setUp()
  expect(send(1_000).entries).toHaveLength(1)
  expect(outbox.take(1_000 + RESEND_MS - 1, DIRECT).entries).toHaveLength(0)
  expect(send(1_000 + RESEND_MS).entries).toHaveLength(1)
})

test('waits twice as long as a slow peer needs, up to a limit, and less when it recovers', () => {
  const { outbox, first, send } = setUp()
  const resendAfter = (roundTripMs: number) => {
    outbox.add(first, false)
    outbox.acked(send(0).seq, [], roundTripMs)
    return outbox.resendMs
  }
  expect([100, 800, 0, 0, 4_000].map(resendAfter)).toEqual([
    RESEND_MS,
    1_600,
    1_200,
    900,
    RESEND_MAX_MS,
  ])
  outbox.add(first, false)
  send(10_000)
  expect(outbox.take(10_000 + RESEND_MAX_MS - 1, DIRECT).entries).toHaveLength(0)
  expect(outbox.take(10_000 + RESEND_MAX_MS, DIRECT).entries).toHaveLength(1)
})

test('sends further batches when those in flight count as lost, and still accepts their acknowledgements', () => {
  const { outbox, send, widenWindow } = setUp(
    entriesOf((BATCHES_IN_FLIGHT_MAX + 1) * BATCH_RECORDS_MAX),
  )
  widenWindow()
  const [first, second] = Array.from({ length: BATCHES_IN_FLIGHT_MAX }, () => send(0))
  expect(outbox.take(4 * RESEND_MS - 1, DIRECT).entries).toHaveLength(0)
  expect(outbox.take(4 * RESEND_MS, DIRECT).entries).toHaveLength(BATCH_RECORDS_MAX)
  outbox.take(LOST_MS - 1, DIRECT)
  expect(outbox.acked(first?.seq ?? 0, [], LOST_MS - 1)).toBeDefined()
  outbox.take(LOST_MS, DIRECT)
  expect(outbox.acked(second?.seq ?? 0, [], LOST_MS)).toBeUndefined()
})

test.for([
  { full: DIRECT, other: RELAYED },
  { full: RELAYED, other: DIRECT },
  { full: RELAYED, other: { ...RELAYED, via: 'second relay' } },
])('the batches in flight on one route do not delay the other route: %j', ({ full, other }) => {
  const { outbox, send } = setUp(entriesOf((BATCHES_IN_FLIGHT_MAX + 1) * BATCH_RECORDS_MAX))
  for (let count = 0; count < BATCHES_IN_FLIGHT_MAX; count += 1) send(0, full)
  expect(outbox.take(1, full).entries).toHaveLength(0)
  expect(outbox.take(1, other).isFull).toBe(true)
})

test('a batch takes a quarter of the window, which a batch without an answer resets', () => {
  const { outbox, send, widenWindow } = setUp(entriesOf(2 * BATCH_RECORDS_MAX))
  const share = (nowMs: number) => outbox.take(nowMs, DIRECT).bytes / WINDOW_MIN_BYTES
  expect(share(0)).toBeCloseTo(0.25, 2)
  widenWindow()
  send(0)
  expect(outbox.take(LOST_MS - 1, DIRECT).entries).toHaveLength(BATCH_RECORDS_MAX)
  expect(share(LOST_MS)).toBeCloseTo(0.25, 2)
})

test('measures the rate of a route by all bytes that were ahead of a batch', () => {
  const { outbox, send } = setUp(entriesOf(4 * BATCH_RECORDS_MAX))
  outbox.sent(0, EMPTY_BATCH, { atMs: 1_000, via: DIRECT.via })
  outbox.acked(0, [], 1_000)
  const batches = Array.from({ length: BATCHES_IN_FLIGHT_MAX }, () => send(1_000))
  for (const [at, { seq }] of batches.entries()) outbox.acked(seq, [], 1_200 + 200 * at)
  const windowBytes = BATCHES_IN_FLIGHT_MAX * outbox.take(1_800, DIRECT).bytes
  expect(windowBytes / WINDOW_MIN_BYTES).toBeCloseTo(1.25, 1)
})

test('sends batches of the maximum size where they are needed, as few as fill the window', () => {
  const record = liveRecord({ version: 'v'.repeat(WINDOW_MIN_BYTES / BATCH_RECORDS_MAX) })
  const { outbox, send } = setUp(entriesOf(2 * BATCH_RECORDS_MAX, record))
  const { seq, entries } = send(0, OLDER)
  expect(entries).toHaveLength(BATCH_RECORDS_MAX)
  expect(outbox.take(1, OLDER).entries).toEqual([])
  outbox.acked(seq, [], 2)
  expect(outbox.take(2, OLDER).entries).toHaveLength(BATCH_RECORDS_MAX)
})

test('a receiver that is not heard gets the largest window, and no report of a backlog', () => {
  const { outbox, send } = setUp(entriesOf(OUTBOX_MAX))
  const unheard = { ...DIRECT, isHeard: false }
  const sizes = Array.from({ length: BATCHES_IN_FLIGHT_MAX }, () => send(0, unheard).entries.length)
  expect(new Set(sizes)).toEqual(new Set([BATCH_RECORDS_MAX]))
  expect(outbox.hasBacklog(BACKLOG_AFTER_MS)).toBe(false)
})

test('four small batches fill the window, but heartbeats do not', () => {
  const { outbox, send } = setUp([])
  for (let count = 0; count < BATCHES_IN_FLIGHT_MAX; count += 1) send(0)
  const sizes = entriesOf(BATCHES_IN_FLIGHT_MAX + 1).map((entry) => {
    outbox.add(entry, false)
    return send(0).entries.length
  })
  expect(sizes).toEqual([1, 1, 1, 1, 0])
})

test.for([
  { count: 4 * BATCH_RECORDS_MAX, bytes: 10 },
  { count: 10, bytes: WINDOW_MIN_BYTES / 4 },
])('has a backlog from a second after a full batch until one that is not full: %j', (row) => {
  const { outbox, send } = setUp(
    entriesOf(row.count, liveRecord({ version: 'v'.repeat(row.bytes) })),
  )
  const { seq } = send(5_000)
  expect(outbox.hasBacklog(5_000 + BACKLOG_AFTER_MS - 1)).toBe(false)
  outbox.acked(seq, [], 5_500)
  const batches = Array.from({ length: BATCHES_IN_FLIGHT_MAX + 1 }, () => send(5_500))
  expect(batches.at(-1)?.entries).toEqual([])
  expect(outbox.hasBacklog(5_000 + BACKLOG_AFTER_MS)).toBe(true)
  for (const batch of batches) outbox.acked(batch.seq, [], 6_000)
  for (let batch = send(6_000); batch.isFull; batch = send(6_000))
    outbox.acked(batch.seq, [], 6_000)
  expect(outbox.hasBacklog(6_000)).toBe(false)
})

test('sends an entry again at once when it changed after it was sent', () => {
  const { outbox, first, send } = setUp()
  const { seq } = send(1_000)
  first.record = liveRecord({ verMs: WALL_MS + 1 })
  outbox.add(first, true)
  expect(outbox.take(1_001, DIRECT).records[0]?.record).toBe(first.record)
  expect(outbox.acked(seq, [], 1_000)?.entries).toEqual([first])
  expect(outbox.has(first)).toBe(true)
  const again = send(1_002)
  expect(outbox.acked(again.seq, [], 1_000)?.via).toBe(DIRECT.via)
  expect(outbox.size).toBe(0)
})

test('ignores a repeated acknowledgement', () => {
  const { outbox, first, send } = setUp()
  const { seq } = send(1_000)
  outbox.acked(seq, [], 1_000)
  outbox.add(first, false)
  expect(outbox.acked(seq, [], 1_000)).toBeUndefined()
  expect(outbox.has(first)).toBe(true)
  expect(outbox.acked(99, [], 1_000)).toBeUndefined()
})

test('a late acknowledgement applies to both sendings of an entry', () => {
  const { outbox, send } = setUp()
  const { seq } = send(1_000)
  send(1_000 + RESEND_MS)
  outbox.acked(seq, [], 1_000)
  expect(outbox.size).toBe(0)
})

test('sends only the life of a record when nothing else changed, until the peer reports missing parts', () => {
  const { outbox, first, send } = setUp(undefined, true)
  const { seq, records } = send(1_000)
  expect(records[0]?.record).toEqual({ life: first.record.life, content: null, override: null })
  outbox.acked(seq, [0], 1_000)
  expect(outbox.has(first)).toBe(true)
  expect(send(1_001).records[0]?.record).toBe(first.record)
})

test('sends the complete record when its life changes after its content', () => {
  const { outbox, first, send } = setUp()
  outbox.add(first, true)
  expect(send(1_000).records[0]?.record).toBe(first.record)
  expect(send(1_000 + RESEND_MS).records[0]?.record).toBe(first.record)
})

test('sends a tombstone without its content', () => {
  const { outbox, first } = setUp(entriesOf(1, endedRecord('evicted')))
  expect(outbox.take(0, DIRECT).records[0]?.record).toEqual({ ...first.record, content: null })
})

test('sends the remaining time until an instance with a lost home is hidden', () => {
  const { outbox, first } = setUp()
  first.hideAtMs = 61_000
  first.hidden = true
  expect(outbox.take(1_000, DIRECT).records[0]?.orphan).toEqual({ hideInMs: 60_000, hidden: true })
})

test('limits the number of records in a batch', () => {
  const entries = entriesOf(BATCH_RECORDS_MAX + 5)
  const { outbox, send, widenWindow } = setUp(entries)
  widenWindow()
  const first = send(1_000)
  expect(first.entries).toEqual(entries.slice(0, BATCH_RECORDS_MAX))
  expect(first.isFull).toBe(true)
  const second = send(1_000)
  expect(second.entries).toEqual(entries.slice(BATCH_RECORDS_MAX))
  expect(second.isFull).toBe(false)
  outbox.acked(second.seq, [], 1_000)
  expect(outbox.size).toBe(BATCH_RECORDS_MAX)
  widenWindow()
  expect(send(1_000 + RESEND_MS).entries).toEqual(first.entries)
})

test('sends new entries before repeated ones', () => {
  const entries = entriesOf(BATCH_RECORDS_MAX + 5)
  const { send, widenWindow } = setUp(entries)
  widenWindow()
  send(1_000)
  const next = send(1_000 + RESEND_MS).entries
  expect(next.slice(0, 5)).toEqual(entries.slice(BATCH_RECORDS_MAX))
})

test('a batch ends with the record that reaches the size limit, and one record always fits', () => {
  const large = liveRecord({ version: 'v'.repeat(BATCH_BYTES / 4) })
  const { send, widenWindow } = setUp(entriesOf(9, large))
  widenWindow()
  expect(send(0).entries).toHaveLength(4)
  const huge = setUp(entriesOf(2, liveRecord({ version: 'v'.repeat(BATCH_BYTES) })))
  expect(huge.send(0)).toMatchObject({ entries: { length: 1 }, isFull: true })
})

test('drops a full outbox for a sync, and reports it once', () => {
  const entries = entriesOf(OUTBOX_MAX)
  const { outbox, first, send } = setUp(entries)
  const { seq } = send(0)
  expect(outbox.takeOverflow()).toBe(false)
  outbox.add(first, false)
  expect(outbox.size).toBe(OUTBOX_MAX)
  const last = looseEntry('last', liveRecord())
  outbox.add(last, false)
  expect(outbox.size).toBe(1)
  expect(outbox.has(last)).toBe(true)
  expect(outbox.takeOverflow()).toBe(true)
  expect(outbox.takeOverflow()).toBe(false)
  expect(outbox.acked(seq, [], 1_000)).toBeUndefined()
})

test('overflows sooner on a node with little memory', () => {
  const outbox = new Outbox(2)
  const [first, ...others] = entriesOf(3)
  for (const entry of others) outbox.add(entry, false)
  const fullBytes = outbox.heldBytes
  if (first) outbox.add(first, false)
  expect([outbox.takeOverflow(), outbox.size, outbox.heldBytes]).toEqual([true, 1, fullBytes / 2])
})
