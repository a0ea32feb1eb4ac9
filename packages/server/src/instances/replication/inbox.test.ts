import { expect, test } from 'vitest'
import {
  keyOfId,
  liveRecord,
  looseEntry,
  testNodes,
  WALL_MS,
} from '../../testing/instances/replication-harness.ts'
import { LOST_MS, UNKNOWN } from '../constants.ts'
import { BATCH_RECORDS_MAX } from './constants.ts'
import type { BatchMessage } from './wire/messages.ts'

const recordsOf = (count: number) =>
  Array.from({ length: count }, (_, at) => ({ key: keyOfId(`i${at}`), record: liveRecord() }))

/** Node `n1`, which is in sync with `n2`, and from now on hears only what the test delivers. */
function setUp() {
  const { start, run, links } = testNodes()
  const { replicator } = start('n1', ['n2'])
  start('n2', ['n1'])
  run(10_000)
  links.cut('n2', 'n1')
  // Let the messages arrive that are still on the link.
  run(250)
  const link = replicator.routes.links.get('n2') ?? expect.unreachable()
  /** Delivers the next batch of `n2`, with a different digest. */
  const deliver = (parts: Partial<BatchMessage> = {}) => {
    const batch = { seq: link.heardSeq + 1, inc: 1, wallMs: WALL_MS, beats: [], direct: [] }
    replicator.received('n2', { kind: 'batch', root: [1, 2], records: [], ...batch, ...parts })
  }
  return { replicator, link, deliver, run }
}

test.for([
  { name: 'a heartbeat', queued: 0, parts: {}, expected: [false, 1] },
  { name: 'an overtaken heartbeat', queued: 0, parts: { seq: 1 }, expected: [true, 0] },
  { name: 'a change', queued: 0, parts: { records: recordsOf(1) }, expected: [true, 0] },
  { name: 'a queued change', queued: 1, parts: {}, expected: [true, 0] },
  { name: 'its own backlog', queued: BATCH_RECORDS_MAX, parts: {}, expected: [false, 0] },
  {
    name: "the peer's backlog",
    queued: 0,
    parts: { hasBacklog: true },
    expected: [false, 0],
  },
])(
  'compares digests only without pending changes, and reports a backlog as a difference: $name',
  (row) => {
    const { replicator, link, deliver } = setUp()
    for (let at = 0; at < row.queued; at += 1)
      link.outbox.add(looseEntry(`q${at}`, liveRecord()), false)
    link.outbox.take(0, { via: 'n2', needsFullBatches: false, isHeard: true })
    deliver(row.parts)
    expect([link.isInSync(replicator.core.time.lastMs), link.mismatches]).toEqual(row.expected)
  },
)

test.for([
  { parts: { hasBacklog: true }, isCatchingUp: true },
  { parts: { records: recordsOf(BATCH_RECORDS_MAX) }, isCatchingUp: true },
  { parts: { records: recordsOf(BATCH_RECORDS_MAX - 1) }, isCatchingUp: false },
])('catches up for five seconds after a reported backlog or a full batch: %#', (row) => {
  const { replicator, deliver, run } = setUp()
  deliver(row.parts)
  run(LOST_MS - 250)
  expect(replicator.isCatchingUp).toBe(row.isCatchingUp)
  run(250)
  expect(replicator.isCatchingUp).toBe(false)
})

test("a peer's backlog begins with its first report, and ends with a batch without one", () => {
  const { replicator, link, deliver, run } = setUp()
  deliver({ hasBacklog: true })
  const firstMs = replicator.core.time.lastMs
  run(1_000)
  deliver({ hasBacklog: true })
  expect(link.backlogSinceMs).toBe(firstMs)
  deliver()
  expect(link.backlogSinceMs).toBe(UNKNOWN)
})

test("an earlier match does not return at the end of a peer's backlog", () => {
  const { replicator, link, deliver } = setUp()
  deliver({ hasBacklog: true })
  deliver({ records: recordsOf(1) })
  expect(link.isInSync(replicator.core.time.lastMs)).toBeUndefined()
})
