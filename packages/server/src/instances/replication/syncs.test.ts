import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import {
  keyOfId,
  liveRecord,
  neighboursOf,
  WALL_MS,
} from '../../testing/instances/replication-harness.ts'
import { BUCKETS } from '../table/digest.ts'
import { PAGE_BUCKETS_MAX, RESTING_MS, SYNC_DEAD_MS, SYNC_RETRY_MS } from './constants.ts'
import type { DigestAnswerMessage, DirectMessage } from './wire/messages.ts'
import { receive } from './receive.ts'
import { COPY_PEER_VERSION, PEER_VERSION } from './wire/peer-version.ts'
import { Syncs, type EndedSync } from './syncs.ts'

/** Node `n1`. The test reads and answers its messages. */
function setUp({ isBooting = false, resendMs = 0 } = {}) {
  const harness = setUpPlane()
  const { core } = harness.plane
  const neighbours = neighboursOf(harness.plane)
  const sent: { readonly to: string; readonly message: DirectMessage }[] = []
  const told: string[] = []
  const ended: EndedSync[] = []
  const route = { isNewChange: false, isBooting, handOver() {} }
  const channel = { version: PEER_VERSION }
  const syncs = new Syncs({
    core,
    send: (to, message) => void sent.push({ to, message }),
    receive: (record) => receive(core, record, route),
    differed: () => {},
    queueFor: (_node, { id }) => void told.push(id),
    isBooting: () => isBooting,
    memory: () => ({ forgottenMs: 0, servedMs: 0, hasMetAll: true, isComplete: true }),
    direct: () => ['n3'],
    versionTo: () => channel.version,
    resendMs: () => resendMs,
    progressed() {},
    ended: (sync) => void ended.push(sync),
  })
  const last = <K extends DirectMessage['kind']>(kind: K) => {
    const message = sent.at(-1)?.message
    if (message?.kind !== kind) throw new Error(`${message?.kind} was sent, and not ${kind}`)
    return message as Extract<DirectMessage, { kind: K }>
  }
  return {
    ...harness,
    core,
    neighbours,
    syncs,
    sent,
    told,
    channel,
    ended,
    last,
    put(id: string, record = liveRecord()) {
      receive(core, { key: keyOfId(id), record }, route)
    },
    pass(ms: number) {
      for (let left = ms; left > 0; left -= 100) {
        harness.clock.advanceNow(100)
        syncs.tick(core.time.nowMs())
      }
    },
    answer(part: Partial<DigestAnswerMessage> = {}) {
      const { sync, sums } = last('digest')
      const buckets = sums.length / 2
      const none = { differing: [], booting: false, direct: [], beats: [] }
      syncs.digestAnswered('n2', { kind: 'digest-answer', sync, buckets, ...none, ...part })
    },
  }
}

/** The sums of an empty node. */
const nothing = (buckets: number) => new Uint32Array(2 * buckets)

test('runs one sync with a peer at a time', () => {
  const it = setUp()
  it.syncs.start('n2', true)
  it.syncs.start('n2', true)
  it.syncs.start('n3', true)
  expect(it.sent.map(({ to }) => to)).toEqual(['n2', 'n3'])
  expect(it.syncs.running).toBe(2)
  expect(it.syncs.isRunning('n2')).toBe(true)
})

test('repeats the digest every 400 ms, and gives up after 5 s', () => {
  const it = setUp()
  it.syncs.start('n2', true)
  it.pass(SYNC_RETRY_MS)
  expect(it.sent).toHaveLength(2)
  expect(it.last('digest').sync).toBe(1)
  it.pass(SYNC_DEAD_MS - SYNC_RETRY_MS - 100)
  expect(it.ended).toEqual([])
  it.pass(100)
  expect(it.ended).toMatchObject([{ node: 'n2', outcome: 'failed', startedAtMs: 0 }])
  expect(it.syncs.running).toBe(0)
})

test('ignores an answer to an earlier sync or page', () => {
  const it = setUp()
  it.put('a')
  it.syncs.start('n2', true)
  it.answer({ sync: 99, differing: [0] })
  expect(it.syncs.running).toBe(1)
  expect(it.sent).toHaveLength(1)
  it.answer({ differing: [3, 4] })
  const { sync, page, wanted } = it.last('buckets')
  expect({ page, wanted }).toEqual({ page: 1, wanted: [3, 4] })
  const none = { kind: 'buckets-answer' as const, sync, records: [], lacking: [], left: [] }
  it.syncs.bucketsAnswered('n2', { ...none, page: 7 })
  it.syncs.bucketsAnswered('n3', { ...none, page })
  it.syncs.bucketsAnswered('n2', { ...none, sync: 99, page })
  expect(it.syncs.running).toBe(1)
  it.syncs.bucketsAnswered('n2', { ...none, page })
  expect(it.ended).toMatchObject([{ outcome: 'repaired' }])
})

test('requests the buckets that did not fit into a page again, first', () => {
  const it = setUp()
  it.syncs.start('n2', true)
  it.answer({ differing: [3, 4, 5] })
  const { sync } = it.last('buckets')
  const answer = { kind: 'buckets-answer' as const, sync, records: [], lacking: [] }
  it.syncs.bucketsAnswered('n2', { ...answer, page: 1, left: [4, 5] })
  expect(it.last('buckets')).toMatchObject({ page: 2, wanted: [4, 5] })
  it.pass(SYNC_RETRY_MS)
  expect(it.last('buckets')).toMatchObject({ page: 2, wanted: [4, 5] })
})

test('asks for twice as many buckets as fitted into the previous page', () => {
  const it = setUp()
  it.syncs.start('n2', true)
  it.answer({ differing: Array.from({ length: 1_024 }, (_, bucket) => bucket) })
  const answerFirst = (count: number) => {
    const { sync, page, wanted } = it.last('buckets')
    const rest = { records: [], lacking: [], left: wanted.slice(count) }
    it.syncs.bucketsAnswered('n2', { kind: 'buckets-answer', sync, page, ...rest })
    return it.last('buckets').wanted
  }

  expect(answerFirst(3)).toEqual([3, 4, 5, 6, 7, 8])
  expect(answerFirst(6)).toHaveLength(12)
  expect(answerFirst(0)).toEqual([9, 10])
  expect(answerFirst(2)).toEqual([11, 12, 13, 14])
})

test.for([
  { tookMs: 1_000, left: [4], retryMs: 2_000 },
  { tookMs: 3_000, left: [4], retryMs: 4_000 },
  { tookMs: 1_000, left: [], retryMs: SYNC_RETRY_MS },
])('waits $retryMs ms after a page of $tookMs ms that left $left', ({ tookMs, left, retryMs }) => {
  const it = setUp()
  it.pass(1_000)
  it.syncs.start('n2', true)
  it.answer({ differing: Array.from({ length: PAGE_BUCKETS_MAX + 1 }, (_, bucket) => bucket) })
  const { sync, page } = it.last('buckets')
  it.pass(tookMs)
  it.syncs.bucketsAnswered('n2', {
    kind: 'buckets-answer',
    sync,
    page,
    records: [],
    lacking: [],
    left,
  })
  const count = it.sent.length

  it.pass(retryMs - 100)
  expect(it.sent).toHaveLength(count)
  it.pass(100)
  expect(it.sent).toHaveLength(count + 1)
})

test('a booting node answers that it is not ready', () => {
  const booting = setUp({ isBooting: true })
  booting.put('a')
  const ask = { kind: 'digest' as const, sync: 1, sums: nothing(1_024), resting: false }
  booting.syncs.answerDigest('n2', ask, [])
  expect(booting.last('digest-answer')).toMatchObject({ booting: true, differing: [] })
  const it = setUp()
  it.syncs.start('n2', true)
  it.answer({ booting: true })
  expect(it.ended).toMatchObject([{ outcome: 'unready' }])
})

test('during constant changes, compares only buckets that rest on both sides', () => {
  const it = setUp()
  it.put('a')
  const ask = { kind: 'digest' as const, sync: 1, sums: nothing(1_024), resting: true }
  it.syncs.answerDigest('n2', ask, [])
  expect(it.last('digest-answer').differing).toEqual([])
  it.syncs.answerDigest('n2', { ...ask, resting: false }, [])
  const [bucket] = it.last('digest-answer').differing
  it.syncs.start('n2', false)
  expect(it.last('digest').resting).toBe(true)
  it.answer({ differing: [bucket ?? 0] })
  expect(it.ended).toMatchObject([{ outcome: 'equal', whole: false }])

  it.pass(RESTING_MS + 1_000)
  it.syncs.answerDigest('n2', ask, [])
  expect(it.last('digest-answer').differing).toEqual([bucket])
  it.syncs.start('n2', false)
  it.answer({ differing: [bucket ?? 0] })
  expect(it.last('buckets').wanted).toEqual([bucket])
})

test('queues records for the peer that are missing or older there', () => {
  const it = setUp()
  it.put('a')
  it.put('b', liveRecord({ verMs: WALL_MS + 5 }))
  it.put('c')
  it.syncs.start('n2', true)
  it.answer({ differing: [1] })
  const { sync, page } = it.last('buckets')
  it.syncs.bucketsAnswered('n2', {
    kind: 'buckets-answer',
    sync,
    page,
    records: [
      { key: keyOfId('b'), record: liveRecord() },
      { key: keyOfId('c'), record: liveRecord({ verMs: WALL_MS + 5 }) },
      { key: keyOfId('d'), record: liveRecord() },
    ],
    lacking: [keyOfId('a'), keyOfId('nobody')],
    left: [],
  })
  expect(it.told.toSorted()).toEqual(['a', 'b'])
  expect(it.ids().toSorted()).toEqual(['a', 'b', 'c', 'd'])
})

test('a booting node requests all buckets, and the hide times of equal records', () => {
  const it = setUp({ isBooting: true })
  it.neighbours.standings.set('n2', 'lost')
  it.put('a')
  // It has served before, and boots again after a stall.
  it.core.isServing = true
  it.syncs.start('n3', true, true)
  expect(it.last('digest').sums).toHaveLength(2 * BUCKETS)
  const { sync } = it.last('digest')
  const none = { kind: 'digest-answer' as const, direct: [], beats: [], booting: false }
  it.syncs.digestAnswered('n3', { ...none, sync, buckets: BUCKETS, differing: [] })
  const ask = it.last('buckets')
  expect(ask).toMatchObject({ withHideTimes: true, held: [{ key: keyOfId('a') }] })

  const peer = setUp()
  peer.neighbours.standings.set('n2', 'lost')
  peer.put('a')
  peer.run(30_000)
  peer.syncs.answerBuckets('n1', ask)
  const [marked] = peer.last('buckets-answer').records
  expect(marked).toMatchObject({ key: keyOfId('a'), orphan: { hideInMs: 60_000, hidden: false } })
  peer.syncs.answerBuckets('n1', { ...ask, withHideTimes: false })
  expect(peer.last('buckets-answer').records).toEqual([])
})

test('a new process does not request the hide times of records that it has just copied', () => {
  const it = setUp({ isBooting: true })
  it.neighbours.standings.set('n2', 'lost')
  it.put('a')
  it.syncs.start('n2', true, true)
  it.answer()
  expect(it.ended).toMatchObject([{ outcome: 'equal' }])
})

test('requests all buckets for the hide times of a lost home with more instances than buckets', () => {
  const it = setUp({ isBooting: true })
  it.neighbours.standings.set('n2', 'lost')
  for (const id of ['a', 'b', 'c', 'd', 'e']) it.put(id)
  it.core.isServing = true
  it.syncs.start('n2', true, true)
  it.answer({ buckets: 4 })
  expect(it.last('buckets').wanted).toEqual([0, 1, 2, 3])
})

test('requests a limited number of buckets, and the next ones before it merges a page', () => {
  const it = setUp()
  it.syncs.start('n2', true, true)
  it.answer({ differing: Array.from({ length: PAGE_BUCKETS_MAX + 1 }, (_, bucket) => bucket) })
  const { sync, page, wanted } = it.last('buckets')
  expect(wanted).toHaveLength(PAGE_BUCKETS_MAX)
  const wantedAtMerge: (readonly number[])[] = []
  it.core.changes.add(() => void wantedAtMerge.push(it.last('buckets').wanted))
  const records = [{ key: keyOfId('a'), record: liveRecord() }]
  const answer = { kind: 'buckets-answer' as const, sync, page, records, lacking: [], left: [] }
  it.syncs.bucketsAnswered('n2', answer)
  expect(wantedAtMerge).toEqual([[PAGE_BUCKETS_MAX]])
})

test('waits longer before it repeats a request to a slow peer', () => {
  const it = setUp({ resendMs: 1_500 })
  it.syncs.start('n2', true)
  it.pass(1_400)
  expect(it.sent).toHaveLength(1)
  it.pass(100)
  expect(it.sent).toHaveLength(2)
})

test('drops all syncs with a new incarnation', () => {
  const it = setUp()
  it.syncs.start('n2', true)
  it.syncs.clear()
  it.answer({ differing: [1] })
  expect(it.syncs.running).toBe(0)
  expect(it.sent).toHaveLength(1)
})

function setUpCopy(version = COPY_PEER_VERSION) {
  const it = setUp({ isBooting: true })
  it.channel.version = version
  it.core.memory.isLoading = true
  it.syncs.start('n2', true, true)
  it.answer({ differing: [1] })
  const page = (...ids: string[]) => {
    const items = ids.map((id) => ({ key: keyOfId(id), record: liveRecord() }))
    it.syncs.copyAnswered('n2', { ...it.last('copy'), kind: 'copy-page', items })
  }
  return { ...it, page, kinds: () => it.sent.map(({ message }) => message.kind) }
}

test('a new process copies the table of its first peer, and then compares the digests', () => {
  const it = setUpCopy()
  it.page('a')
  it.page()
  it.answer({ sync: 1, differing: [1] })
  expect(it.kinds()).toEqual(['digest', 'copy', 'copy', 'digest'])
  expect(it.ended).toEqual([])
  it.answer()
  expect(it.ids()).toEqual(['a'])
  expect(it.ended).toMatchObject([{ outcome: 'repaired' }])
})

test('ignores a page that arrives after the copy, or after the sync', () => {
  const it = setUpCopy()
  const items = [{ key: keyOfId('a'), record: liveRecord() }]
  const late = { ...it.last('copy'), kind: 'copy-page' as const, items }
  it.page()
  it.syncs.copyAnswered('n2', late)
  it.answer()
  it.syncs.copyAnswered('n2', late)
  expect(it.ids()).toEqual([])
})

test('an interrupted copy continues as a digest sync', () => {
  const it = setUpCopy()
  it.pass(SYNC_DEAD_MS)
  it.syncs.start('n2', true, true)
  it.answer({ differing: [1] })
  expect(it.last('buckets').wanted).toEqual([1])
})

test('does not repeat a request of a copy before its slowest page would have arrived', () => {
  const it = setUpCopy()
  it.pass(300)
  it.page('a')
  it.page('b')
  it.pass(500)
  expect(it.sent).toHaveLength(4)
  it.pass(100)
  expect(it.sent).toHaveLength(5)
})

test('sends no message of a copy to or through an earlier release', () => {
  expect(setUpCopy(COPY_PEER_VERSION - 1).kinds()).toEqual(['digest', 'buckets'])
  const it = setUpCopy()
  const request = it.last('copy')
  it.syncs.answerCopy('n3', request)
  it.channel.version -= 1
  it.syncs.answerCopy('n3', request)
  it.pass(SYNC_RETRY_MS)
  expect(it.kinds()).toEqual(['digest', 'copy', 'copy-page', 'digest'])
})
