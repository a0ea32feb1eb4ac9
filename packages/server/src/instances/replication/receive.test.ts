import { expect, test } from 'vitest'
import { recount, setUpPlane, type PlaneSetUp } from '../../testing/index.ts'
import {
  endedRecord,
  HOME,
  keyOfId,
  liveRecord,
  neighboursOf,
  WALL_MS,
} from '../../testing/instances/replication-harness.ts'
import { CATCH_UP_MAX_MS, HORIZON_MS, MEMBER_HORIZON_MS, REFUSE_MS } from '../constants.ts'
import type { Entry } from '../table/entry.ts'
import { ALL } from '../protection/loss-set.ts'
import { EMPTY_RECORD, POLICY_ID, type InstanceRecord } from '../record/record.ts'
import type { ShippedRecord } from './wire/messages.ts'
import { receive, receiveRenewal } from './receive.ts'

const TTL_MS = 90_000

/** Node `n1`. It trusts `n2` and `n3`, unless a test changes that. */
function setUp(options: PlaneSetUp & { readonly isBooting?: boolean } = {}) {
  const harness = setUpPlane(options)
  const { core } = harness.plane
  const neighbours = neighboursOf(harness.plane)
  neighbours.known.add('n2')
  const handed: { readonly entry: Entry; readonly lastRenewalMs: number }[] = []
  const take = (
    record: InstanceRecord,
    shipped: Partial<ShippedRecord> = {},
    isNewChange = true,
  ) => {
    core.time.nowMs()
    const reception = receive(
      core,
      { key: keyOfId('a'), record, ...shipped },
      {
        isNewChange,
        isBooting: options.isBooting === true,
        handOver: (entry, lastRenewalMs) => void handed.push({ entry, lastRenewalMs }),
      },
    )
    const { counted, kept } = recount(harness.plane)
    expect(kept).toEqual(counted)
    return reception
  }
  const standing = (node: string, is: 'trusted' | 'doubted' | 'lost') => {
    neighbours.standings.set(node, is)
    core.homes.review()
    harness.run(250)
  }
  /** The record of `a`, with a later change by its home. */
  const later = (life: Partial<NonNullable<InstanceRecord['life']>>): InstanceRecord => {
    const known = harness.record()?.life
    if (!known) throw new Error('the record is missing')
    return { ...EMPTY_RECORD, life: { ...known, ...life } }
  }
  return { ...harness, core, neighbours, take, handed, standing, later }
}

const lifeOnly = (record: InstanceRecord): InstanceRecord => ({
  ...EMPTY_RECORD,
  life: record.life,
})

test('shows a record of a peer, keeps its history, and does not send it on', () => {
  const it = setUp()
  expect(it.take(liveRecord())).toBe('merged')
  expect(it.ids()).toEqual(['a'])
  expect(it.events()).toEqual(['registered'])
  expect(it.neighbours.told).toEqual([])
  expect(it.take(structuredClone(liveRecord()))).toBe('known')
})

test('the clock follows received stamps', () => {
  const it = setUp()
  it.take(liveRecord({ verMs: WALL_MS + 30_000 }))
  it.register({ id: 'b' })
  const lifeVersion = it.record({ id: 'b' })?.life?.lifeVersion.at ?? 0
  expect(lifeVersion).toBeGreaterThan(
    liveRecord({ verMs: WALL_MS + 30_000 }).life?.lifeVersion.at ?? 0,
  )
})

test.each([
  { when: 'its version', written: { verMs: WALL_MS + REFUSE_MS + 1 } },
  { when: 'its lifetime', written: { genMs: WALL_MS + REFUSE_MS + 1 } },
  { when: 'its content', written: { cverMs: WALL_MS + REFUSE_MS + 1 } },
])('rejects a record with a stamp more than a day ahead: $when', ({ written }) => {
  const it = setUp()
  expect(it.take(liveRecord(written))).toBe('future')
  expect(it.entry()).toBeUndefined()
})

test('accepts a record with a stamp one day ahead', () => {
  expect(setUp().take(liveRecord({ verMs: WALL_MS + REFUSE_MS }))).toBe('merged')
})

test('rejects an override with a stamp in the future', () => {
  const over = { at: (WALL_MS + REFUSE_MS + 1) * 2_048, by: HOME }
  expect(setUp().take({ ...liveRecord(), override: { over, value: 'down' } })).toBe('future')
})

test.each([
  { what: 'a version', record: (ms: number) => liveRecord({ genMs: ms }) },
  { what: 'a cancel', record: (ms: number) => endedRecord('cancelled', {}, ms) },
  { what: 'an eviction', record: (ms: number) => endedRecord('evicted', {}, ms) },
])('rejects $what that is older than two hours', ({ record }) => {
  const it = setUp()
  expect(it.take(record(WALL_MS - HORIZON_MS - 1))).toBe('old')
  expect(it.entry()).toBeUndefined()
  expect(it.take(record(WALL_MS - HORIZON_MS))).toBe('merged')
})

test('the age of a tombstone counts from its end, not from its version', () => {
  const genMs = WALL_MS - 2 * HORIZON_MS
  expect(setUp().take(endedRecord('evicted', { genMs }, WALL_MS - 1_000))).toBe('merged')
})

test('keeps a node as a member for a day', () => {
  const it = setUp()
  const key = keyOfId('n2', 'infra.discovery')
  expect(it.take(liveRecord({ genMs: WALL_MS - MEMBER_HORIZON_MS - 1 }), { key })).toBe('old')
  expect(it.take(liveRecord({ genMs: WALL_MS - MEMBER_HORIZON_MS }), { key })).toBe('merged')
})

test('with a full table, rejects new instances, but accepts changes and ends of known ones', () => {
  const it = setUp({ limits: { instancesMax: 1 } })
  expect(it.take(liveRecord())).toBe('merged')
  expect(it.take(liveRecord(), { key: keyOfId('b') })).toBe('limit')
  expect(it.entry({ id: 'b' })).toBeUndefined()
  expect(it.take(liveRecord({ verMs: WALL_MS + 1 }))).toBe('merged')
  expect(it.take(endedRecord('cancelled'), { key: keyOfId('b') })).toBe('merged')
  expect(it.take(liveRecord({ genMs: WALL_MS + 9 }), { key: keyOfId('b') })).toBe('limit')
})

test('a life without content is incomplete for an unknown instance, and creates no record', () => {
  const it = setUp()
  expect(it.take(lifeOnly(liveRecord()))).toBe('incomplete')
  expect(it.entry()).toBeUndefined()
  expect(it.plane.stats().records).toBe(0)
})

test('a life without content changes the home of a known instance, without a visible change', () => {
  const it = setUp()
  it.take(liveRecord())
  const { revision } = it.plane.stats()
  const home = { node: 'n3', inc: 1 }
  expect(it.take(lifeOnly(liveRecord({ home, verMs: WALL_MS + 5 })))).toBe('merged')
  expect(it.record()?.life?.home).toEqual(home)
  expect(it.record()?.content).toEqual(liveRecord().content)
  expect(it.plane.stats().revision).toBe(revision)
  expect(it.events()).toEqual(['registered', 'claimed'])
})

/** A tombstone as in a batch: without its content. */
const bare: InstanceRecord = { ...endedRecord('evicted'), content: null }

test('a life without content after a tombstone is incomplete and not visible until the content arrives', () => {
  const it = setUp()
  it.take(bare)
  const alive = liveRecord({ verMs: WALL_MS + 5, cverMs: WALL_MS + 5 })
  expect(it.take(lifeOnly(alive))).toBe('incomplete')
  expect(it.ids()).toEqual([])
  expect(it.take(alive)).toBe('merged')
  expect(it.ids()).toEqual(['a'])
  it.run(TTL_MS)
  expect(it.ids()).toEqual(['a'])
})

// Batches are repeated until they are acknowledged. The second answer must report the missing parts too.
test('reports an incomplete record again when it is repeated', () => {
  const it = setUp()
  it.take(bare)
  const alive = lifeOnly(liveRecord({ verMs: WALL_MS + 5 }))
  expect(it.take(alive)).toBe('incomplete')
  expect(it.take(structuredClone(alive))).toBe('incomplete')
})

test('accepts a protection policy without an instance, and drops it if no instance follows', () => {
  const it = setUp()
  const key = keyOfId(POLICY_ID)
  const over = { at: WALL_MS * 2_048, by: HOME }
  const record = { ...EMPTY_RECORD, override: { over, value: 'protection_forbidden' as const } }
  expect(it.take(record, { key })).toBe('merged')
  expect(it.take(structuredClone(record), { key })).toBe('known')
  expect(it.plane.stats()).toMatchObject({ records: 0, live: 0 })
  it.run(HORIZON_MS + 2_000)
  expect(it.core.table.find(key)).toBeUndefined()
  expect(it.core.digest.root).toEqual([0, 0])
})

test('a renewal within the ttl refutes an eviction, which clients never see', () => {
  const it = setUp()
  it.take(liveRecord())
  it.renew()
  expect(it.neighbours.forwarded).toEqual(['a'])
  it.run(TTL_MS - 250)
  const { revision } = it.plane.stats()
  expect(it.take(endedRecord('evicted', {}, it.clock.wallMs()))).toBe('merged')
  expect(it.ids()).toEqual(['a'])
  expect(it.plane.stats().revision).toBe(revision)
  expect(it.record()?.life).toMatchObject({
    evicted: false,
    tombAtMs: 0,
    home: it.core.stamps.origin,
  })
  expect(it.events().at(-1)).toBe('refuted')
  expect(it.neighbours.told).toEqual([{ id: 'a', lifeOnly: false }])
  // This node is now its home, with the deadline of the renewal.
  it.run(2_500)
  expect(it.ids()).toEqual([])
  expect(it.events().at(-1)).toBe('evicted')
})

test.each([
  { when: 'nothing was renewed here', renewed: false, how: 'evicted' as const, ms: 1_000 },
  { when: 'the renewal is older than the ttl', renewed: true, how: 'evicted' as const, ms: TTL_MS },
  { when: 'it was cancelled', renewed: true, how: 'cancelled' as const, ms: 1_000 },
])('does not refute an end when $when', ({ renewed, how, ms }) => {
  const it = setUp()
  it.take(liveRecord())
  if (renewed) it.renew()
  it.run(ms)
  expect(it.take(endedRecord(how, {}, it.clock.wallMs()))).toBe('merged')
  expect(it.ids()).toEqual([])
  expect(it.record()?.life?.[how]).toBe(true)
})

test('an end with both flags is a cancel', () => {
  const it = setUp()
  it.take(liveRecord())
  it.renew()
  it.take(it.later({ cancelled: true, evicted: true, tombAtMs: WALL_MS }))
  expect(it.ids()).toEqual([])
})

test('a former home sends the time of the last renewal after a claim, and no longer evicts', () => {
  const it = setUp()
  it.register()
  it.run(10_000)
  const { stamps } = it.core
  const home = { node: 'n3', inc: 1 }
  const lifeVersion = { at: (it.record()?.life?.lifeVersion.at ?? 0) + 1, by: home }
  it.take(it.later({ home, lifeVersion }))
  expect(it.handed).toEqual([{ entry: it.entry(), lastRenewalMs: 0 }])
  expect(stamps.origin.node).toBe('n1')
  it.run(2 * TTL_MS)
  expect(it.ids()).toEqual(['a'])
})

test('this node stays the home of an instance after a write of a peer, and keeps its deadline', () => {
  const it = setUp()
  it.register()
  const before = it.record()
  if (!before?.life || !before.content) throw new Error('the instance is not registered')
  const contentVersion = { at: before.content.contentVersion.at + 1, by: HOME }
  it.take({ ...EMPTY_RECORD, content: { ...before.content, contentVersion, version: '2' } })
  expect(it.shown()?.record.content.version).toBe('2')
  expect(it.events()).toEqual(['registered', 'content_set'])
  it.run(TTL_MS + 2_000)
  expect(it.events().at(-1)).toBe('evicted')
})

test('this node is the home of an unknown instance if its peers report that, for a ttl', () => {
  const it = setUp()
  it.take(liveRecord({ home: it.core.stamps.origin, by: HOME }))
  expect(it.entry()?.home?.standing).toBe('own')
  it.run(TTL_MS - 1_000)
  expect(it.ids()).toEqual(['a'])
  it.run(3_000)
  expect(it.ids()).toEqual([])
})

test('shows the instances of a lost home for a ttl and then hides them, without a tombstone', () => {
  const it = setUp()
  it.standing('n2', 'lost')
  it.take(liveRecord())
  it.run(TTL_MS - 1_000)
  expect(it.ids()).toEqual(['a'])
  it.run(2_500)
  expect(it.ids()).toEqual([])
  expect(it.record()?.life?.evicted).toBe(false)
  // Another node claims it.
  it.take(lifeOnly(liveRecord({ home: { node: 'n3', inc: 1 }, verMs: WALL_MS + 5 })))
  expect(it.ids()).toEqual(['a'])
})

test.each([
  ['when it has caught up', 60_000, false],
  ['after ten minutes in any case', CATCH_UP_MAX_MS - 5_000, true],
])('a node that is catching up hides the instances of a lost home %s', (_when, ms, isStill) => {
  const it = setUp()
  it.standing('n2', 'lost')
  it.take(liveRecord())
  it.neighbours.isCatchingUp = true
  it.run(TTL_MS + ms)
  expect(it.ids()).toEqual(['a'])
  it.neighbours.isCatchingUp = isStill
  it.run(12_000)
  expect(it.ids()).toEqual([])
})

test('the time until hiding runs after the loss of a home, and ends when the home is trusted again', () => {
  const it = setUp()
  it.take(liveRecord())
  it.run(60_000)
  it.standing('n2', 'lost')
  it.run(60_000)
  it.standing('n2', 'doubted')
  it.run(TTL_MS - 62_000)
  expect(it.ids()).toEqual(['a'])
  it.run(4_000)
  expect(it.ids()).toEqual([])
  it.standing('n2', 'trusted')
  expect(it.ids()).toEqual(['a'])
  it.run(2 * TTL_MS)
  expect(it.ids()).toEqual(['a'])
})

const MARKED = { orphan: { hideInMs: 5_000, hidden: false } }
const HIDDEN = { orphan: { hideInMs: -1_000, hidden: true } }

test('uses the hide time of a peer for a new key', () => {
  const it = setUp()
  it.standing('n2', 'lost')
  it.take(liveRecord(), MARKED)
  it.run(7_000)
  expect(it.ids()).toEqual([])
  it.take(liveRecord(), { key: keyOfId('b'), ...HIDDEN })
  expect(it.shown({ id: 'b' })).toBeUndefined()
  expect(it.entry({ id: 'b' })?.hidden).toBe(true)
})

test('uses the hide time of a peer for a later life, unless a client has renewed it here', () => {
  for (const isRenewed of [false, true]) {
    const it = setUp()
    it.take(endedRecord('evicted'))
    it.standing('n2', 'lost')
    it.take(liveRecord({ verMs: WALL_MS + 1 }), MARKED)
    expect(it.ids()).toEqual(['a'])
    if (isRenewed) it.renew()
    it.take(liveRecord({ verMs: WALL_MS + 2 }), HIDDEN)
    expect(it.ids()).toEqual(isRenewed ? ['a'] : [])
  }
})

test('an instance that the sender hides is not a change for watchers', () => {
  const it = setUp()
  it.standing('n2', 'lost')
  it.standing('n3', 'lost')
  it.take(liveRecord(), HIDDEN)
  it.take(lifeOnly(liveRecord({ home: { node: 'n3', inc: 1 }, verMs: WALL_MS + 5 })), HIDDEN)
  expect(it.core.feed.revision).toBe(0)
  expect(it.plane.explain(keyOfId('a'))).toMatchObject({
    verdict: 'hidden',
    sentence: expect.stringContaining(
      'node "n3", which received its heartbeats, became unreachable',
    ),
  })
  // The entry has the hide time of the sender, and appears with the next claim.
  it.take(lifeOnly(liveRecord({ home: { node: 'n4', inc: 1 }, verMs: WALL_MS + 6 })))
  expect(it.ids()).toEqual(['a'])
})

test('ignores the hide time of a peer for a known life, unless this node boots', () => {
  const it = setUp()
  it.standing('n2', 'lost')
  it.take(liveRecord())
  it.take(liveRecord(), HIDDEN)
  expect(it.ids()).toEqual(['a'])
  it.take(liveRecord({ cverMs: WALL_MS + 1 }), HIDDEN)
  expect(it.ids()).toEqual(['a'])
  it.run(10_000)
  expect(it.ids()).toEqual(['a'])

  const booting = setUp({ isBooting: true })
  booting.standing('n2', 'lost')
  booting.take(liveRecord())
  expect(booting.take(liveRecord(), MARKED)).toBe('known')
  booting.run(4_000)
  expect(booting.ids()).toEqual(['a'])
  booting.run(3_000)
  expect(booting.ids()).toEqual([])
})

test('ignores the hide time of a peer when the home is trusted or this node', () => {
  const it = setUp()
  it.take(liveRecord(), HIDDEN)
  expect(it.ids()).toEqual(['a'])
  it.take(liveRecord({ home: it.core.stamps.origin, by: HOME }), { key: keyOfId('b'), ...HIDDEN })
  expect(it.ids().toSorted()).toEqual(['a', 'b'])
  // Not even briefly, since each change would go to the watchers.
  expect(it.events()).toEqual(['registered'])
  expect(it.events({ id: 'b' })).toEqual(['registered'])
})

test('shows a new life after a hidden one', () => {
  const it = setUp()
  it.standing('n2', 'lost')
  it.standing('n3', 'doubted')
  it.take(liveRecord(), HIDDEN)
  it.take(liveRecord({ home: { node: 'n3', inc: 1 }, genMs: WALL_MS + 5 }))
  expect(it.ids()).toEqual(['a'])
  expect(it.events()).toContain('replaced')
})

test('shows an instance for another ttl when the node that claimed it is lost too', () => {
  const it = setUp()
  it.neighbours.known.add('n3')
  it.standing('n2', 'lost')
  it.standing('n3', 'lost')
  it.take(liveRecord(), MARKED)
  it.take(lifeOnly(liveRecord({ home: { node: 'n3', inc: 1 }, verMs: WALL_MS + 5 })))
  it.run(TTL_MS - 1_000)
  expect(it.ids()).toEqual(['a'])
  it.run(3_000)
  expect(it.ids()).toEqual([])
})

test('counts an eviction by another node as a loss of the service', () => {
  const it = setUp()
  const ids = Array.from({ length: 12 }, (_, at) => `i${at}`)
  for (const id of ids) it.take(liveRecord(), { key: keyOfId(id) }, false)
  const losses = it.core.table.service({ env: 'default', service: 'web' })?.losses
  const lose = (id: string | undefined) => {
    it.take(endedRecord('evicted', {}, it.clock.wallMs()), { key: keyOfId(id ?? '') })
  }
  for (const id of ids.slice(0, 3)) lose(id)
  expect(losses?.allowance(it.core.time.lastMs)).toBe(ALL)
  lose(ids[3])
  expect(it.ids()).toHaveLength(8)
  expect(losses?.allowance(it.core.time.lastMs)).toBe(0)
})

test('only the home applies a renewal, and only once', () => {
  const it = setUp()
  it.register()
  it.take(liveRecord(), { key: keyOfId('b') })
  it.run(10_000)
  const own = it.entry()
  const other = it.entry({ id: 'b' })
  if (!own || !other) throw new Error('the instance is missing')
  expect(receiveRenewal(it.core, own, 8_000)).toBe(false)
  expect(own.lastRenewalMs).toBe(8_000)
  expect(receiveRenewal(it.core, own, 7_000)).toBe(false)
  expect(own.lastRenewalMs).toBe(8_000)
  expect(receiveRenewal(it.core, other, 8_000)).toBe(true)
  it.plane.cancel(it.ref())
  expect(receiveRenewal(it.core, own, 9_000)).toBe(false)
})
