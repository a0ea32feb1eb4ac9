import { expect, test } from 'vitest'
import { createHandles } from '../../telemetry/metrics/all-metrics.ts'
import { setUpPlane } from '../../testing/index.ts'
import {
  liveRecord,
  looseEntry,
  notedTransport,
} from '../../testing/instances/replication-harness.ts'
import { CATCH_UP_MAX_MS } from '../constants.ts'
import { BATCH_RECORDS_MAX, COMPARE_EVERY_MS } from './constants.ts'
import { Members } from './members/members.ts'
import { PeerLink } from './peer-link.ts'
import { beginSyncs } from './sync-plan.ts'
import { PEER_VERSION } from './wire/peer-version.ts'
import { Syncs } from './syncs.ts'
import { Routes } from './routes.ts'

/** Node `n1` at 20 s, with recently acknowledged links to `n2` and `n3`. */
function setUp() {
  const { core } = setUpPlane().plane
  const nowMs = 20_000
  const members = new Members(0)
  const routes = new Routes({
    node: 'n1',
    transport: notedTransport(),
    metrics: createHandles(),
  })
  const begun: string[] = []
  const syncs = new Syncs({
    core,
    send(node, message) {
      if (message.kind === 'digest') begun.push(`${node} ${message.resting ? 'resting' : 'whole'}`)
    },
    receive: () => 'known',
    differed() {},
    queueFor() {},
    isBooting: () => false,
    memory: () => ({ forgottenMs: 0, servedMs: 0, hasMetAll: true, isComplete: true }),
    direct: () => [],
    versionTo: () => PEER_VERSION,
    resendMs: () => 0,
    progressed() {},
    ended() {},
  })
  const link = (node: string) => {
    const made = new PeerLink(node, nowMs)
    made.open.add(`${node}:1`)
    made.ackedAtMs = nowMs
    routes.links.set(node, made)
    return made
  }
  return {
    n2: link('n2'),
    n3: link('n3'),
    begun,
    hear(node: string) {
      members.hear({ node, inc: 1, counter: 1, ageMs: 0 }, nowMs)
    },
    /** A node that is alive, and whose changes are known here. */
    know(node: string) {
      this.hear(node)
      members.synced(node, nowMs)
    },
    begin(atMs = nowMs) {
      beginSyncs({ core, members, routes, syncs }, atMs)
      return begun
    },
  }
}

test('starts no sync without a reason', () => {
  expect(setUp().begin()).toEqual([])
})

test('starts one sync with a doubted node', () => {
  const it = setUp()
  it.hear('n2')
  expect(it.begin()).toEqual(['n2 whole'])
  expect(it.begin()).toEqual(['n2 whole'])
})

test('syncs the changes of an unreachable node with a peer that reaches it', () => {
  const it = setUp()
  it.n2.ackedAtMs = 10_000
  it.n3.direct = new Set(['n2'])
  it.hear('n2')
  expect(it.begin()).toEqual(['n3 whole'])
  const far = setUp()
  far.n3.direct = new Set(['n9'])
  far.hear('n9')
  expect(far.begin()).toEqual(['n3 whole'])
})

test('waits for a doubted node that is booting, unless only another peer reaches it', () => {
  const it = setUp()
  it.n3.direct = new Set(['n2'])
  it.hear('n2')
  it.n2.isBooting = true
  it.n2.syncAgainAtMs = 21_000
  expect(it.begin()).toEqual([])
  it.n2.ackedAtMs = 10_000
  expect(it.begin()).toEqual(['n3 whole'])
})

test('after a failed sync with a doubted node, asks another peer until the retry time', () => {
  const begunWith = (syncAgainAtMs: number) => {
    const it = setUp()
    it.n3.direct = new Set(['n2'])
    it.hear('n2')
    it.n2.syncAgainAtMs = syncAgainAtMs
    return it.begin()
  }
  expect([20_001, 20_000].map(begunWith)).toEqual([['n3 whole'], ['n2 whole']])
})

test('waits when no peer reaches a doubted node', () => {
  const it = setUp()
  it.hear('n9')
  expect(it.begin()).toEqual([])
})

test('syncs with a peer that may have missed changes when it answers, and not before its retry time', () => {
  const it = setUp()
  it.n2.needsSync = true
  it.n2.heardAckAtMs = 15_000
  expect(it.begin()).toEqual([])
  it.n2.heardAckAtMs = 20_000
  it.n2.syncAgainAtMs = 21_000
  expect(it.begin()).toEqual([])
  it.n2.syncAgainAtMs = 20_000
  expect(it.begin()).toEqual(['n2 whole'])
})

test('compares resting buckets after two different digests, at most every 10 s', () => {
  const it = setUp()
  it.n2.mismatches = 1
  it.n3.comparedAtMs = 20_000 - COMPARE_EVERY_MS + 1
  it.n3.mismatches = 5
  expect(it.begin()).toEqual([])
  it.n2.mismatches = 2
  expect(it.begin()).toEqual(['n2 resting'])
  expect(it.begin(20_001)).toEqual(['n2 resting', 'n3 resting'])
})

test.for([
  { forMs: CATCH_UP_MAX_MS - 1, isAlive: true, begun: [] },
  { forMs: CATCH_UP_MAX_MS, isAlive: true, begun: ['n2 whole'] },
  { forMs: 0, isAlive: false, begun: ['n2 resting'] },
])('compares with nobody while a live peer reports a backlog, for ten minutes: %j', (row) => {
  const it = setUp()
  if (row.isAlive) it.know('n3')
  it.n3.backlogSinceMs = 20_000 - row.forMs
  it.n2.mismatches = 2
  expect(it.begin()).toEqual(row.begun)
})

test('does not compare with a peer for which it has a backlog', () => {
  const it = setUp()
  for (const link of [it.n2, it.n3]) link.mismatches = 2
  for (let at = 0; at < BATCH_RECORDS_MAX; at += 1)
    it.n2.outbox.add(looseEntry(`i${at}`, liveRecord()), false)
  it.n2.outbox.take(0, { via: 'n2', needsFullBatches: false, isHeard: true })
  expect(it.begin()).toEqual(['n3 resting'])
})

test('a backlog does not postpone the sync with a peer that may have missed changes', () => {
  const it = setUp()
  it.know('n3')
  it.n3.backlogSinceMs = 20_000
  it.n2.needsSync = true
  expect(it.begin()).toEqual(['n2 whole'])
})

test('compares everything at the next different digest while a live node is not a member here', () => {
  const it = setUp()
  it.know('n9')
  expect(it.begin()).toEqual([])
  it.n2.mismatches = 1
  expect(it.begin()).toEqual(['n2 whole'])
})
