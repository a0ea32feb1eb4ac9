import { expect, test } from 'vitest'
import { createHandles } from '../../telemetry/metrics/all-metrics.ts'
import { setUpPlane } from '../../testing/index.ts'
import {
  endedRecord,
  keyOfId,
  liveRecord,
  neighboursOf,
  notedTransport,
} from '../../testing/instances/replication-harness.ts'
import { EMPTY_RECORD, withVersion } from '../record/record.ts'
import type { Origin } from '../record/stamp.ts'
import { EMPTY_BATCH } from './outbox.ts'
import { RenewalForwarder } from './forwarding.ts'
import { Members } from './members/members.ts'
import type { ForwardMessage } from './wire/messages.ts'
import { PeerLink } from './peer-link.ts'
import { receive } from './receive.ts'
import { Routes } from './routes.ts'

const TTL_MS = 90_000
const HOME: Origin = { node: 'n2', inc: 1 }
const A = keyOfId('a')

/** Node `n1` with a link to `n2`, the trusted home of `web/a`. */
function setUp() {
  const harness = setUpPlane()
  const { core } = harness.plane
  const neighbours = neighboursOf(harness.plane)
  const transport = notedTransport()
  const members = new Members(0)
  const routes = new Routes({ node: 'n1', transport, metrics: createHandles() })
  const metrics = { ...createHandles(), counts: { forwarded: 0 } }
  const forwarding = new RenewalForwarder({
    core,
    routes,
    metrics: {
      ...metrics,
      peerRenewalsForwarded: { inc: (count = 1) => void (metrics.counts.forwarded += count) },
    },
  })
  neighbours.forget = (entry) => {
    forwarding.forget(entry)
  }
  neighbours.standing = (home) =>
    home.node === 'n1' ? 'lost' : members.standing(home, core.time.lastMs)
  const link = new PeerLink('n2', 0)
  link.open.add('n2:1')
  routes.links.set('n2', link)
  let counter = 0
  const hearHome = (inc = 1) => {
    counter += 1
    members.hear({ node: 'n2', inc, counter, ageMs: 0 }, core.time.nowMs())
    members.synced('n2', core.time.nowMs())
    link.ackedAtMs = core.time.lastMs
    core.homes.review()
  }
  hearHome()
  const bring = (record = liveRecord({ home: HOME }), id = 'a') =>
    receive(
      core,
      { key: keyOfId(id), record },
      {
        isNewChange: true,
        isBooting: false,
        handOver(entry, lastRenewalMs) {
          forwarding.handOver(entry, lastRenewalMs, core.time.lastMs)
        },
      },
    )
  bring()
  const forwards = () =>
    transport.sent.flatMap(({ to, message }) =>
      message.kind === 'forward' ? [{ to, message }] : [],
    )
  const renew = (id = 'a') => {
    const entry = core.table.find(keyOfId(id))
    if (!entry) throw new Error('the instance is missing')
    core.renewed(entry, core.time.nowMs())
    return forwarding.take(entry, core.time.lastMs)
  }
  return {
    ...harness,
    core,
    members,
    routes,
    link,
    transport,
    forwarding,
    metrics,
    hearHome,
    bring,
    renew,
    forwards,
    last: () => forwards().at(-1)?.message,
    homeOf: (id = 'a') => core.table.find(keyOfId(id))?.record.life?.home.node,
    receive(renewals: ForwardMessage['renewals'], hops = 0) {
      forwarding.received({ kind: 'forward', seq: 1, hops, renewals }, core.time.nowMs())
    },
    /** Advances the time in ticks, with or without heartbeats of the home. */
    pass(ms: number, isHomeHeard: boolean) {
      for (let left = ms; left > 0; left -= 250) {
        harness.clock.advanceNow(250)
        if (isHomeHeard) hearHome()
        else link.ackedAtMs = -1
        core.homes.review()
        forwarding.tick(core.time.nowMs())
      }
    },
  }
}

test('forwards a renewal to its home with the next tick, with its age', () => {
  const it = setUp()
  expect(it.renew()).toBe(true)
  expect(it.forwards()).toEqual([])
  it.pass(250, true)
  expect(it.forwards()).toEqual([
    { to: 'n2', message: { kind: 'forward', seq: 1, hops: 0, renewals: [{ key: A, ageMs: 250 }] } },
  ])
  expect(it.metrics.counts.forwarded).toBe(1)
  it.forwarding.acked(1)
  expect(it.forwarding.waiting).toBe(0)
  it.pass(2_000, true)
  expect(it.forwards()).toHaveLength(1)
})

test('repeats a renewal without an acknowledgement, with its total age', () => {
  const it = setUp()
  it.renew()
  it.pass(750, true)
  expect(it.forwards().map(({ message }) => message.renewals[0]?.ageMs)).toEqual([250, 750])
})

test('does not forward a renewal when the home is lost or unreachable', () => {
  const it = setUp()
  it.link.open.clear()
  expect(it.renew()).toBe(false)
  const lost = setUp()
  lost.pass(5_000, false)
  lost.link.ackedAtMs = lost.core.time.lastMs
  expect(lost.renew()).toBe(false)
  expect(lost.forwarding.waiting).toBe(0)
})

test('does not forward a renewal to an earlier incarnation of this node', () => {
  const it = setUp()
  it.bring(liveRecord({ home: { node: 'n1', inc: 1 } }), 'b')
  // The peer could relay messages to `n1`.
  it.link.direct = new Set(['n1'])
  expect(it.renew('b')).toBe(false)
  expect(it.forwarding.waiting).toBe(0)
})

test('claims an instance when its renewal was not delivered for a third of its ttl, although the home is alive', () => {
  const it = setUp()
  it.renew()
  it.pass(TTL_MS / 3, true)
  expect(it.homeOf()).toBe('n2')
  it.pass(250, true)
  expect(it.homeOf()).toBe('n1')
  expect(it.forwarding.waiting).toBe(0)
  // The deadline starts at the renewal, not at the claim.
  it.run(TTL_MS - TTL_MS / 3 - 1_000)
  expect(it.ids()).toEqual(['a'])
  it.run(2_500)
  expect(it.ids()).toEqual([])
})

test('claims an instance at once when its home is lost while a renewal waits', () => {
  const it = setUp()
  it.renew()
  it.pass(4_750, false)
  expect(it.homeOf()).toBe('n2')
  it.pass(500, false)
  expect(it.homeOf()).toBe('n1')
})

test('spreads the claims after the loss of a large home over several ticks', () => {
  const it = setUp()
  for (let at = 0; at <= 4_000; at += 1) {
    it.bring(liveRecord({ home: HOME }), `b${at}`)
    it.renew(`b${at}`)
  }
  it.pass(5_250, false)
  expect([it.homeOf('b3999'), it.homeOf('b4000')]).toEqual(['n1', 'n2'])
  it.pass(250, false)
  expect(it.homeOf('b4000')).toBe('n1')
  expect(it.forwarding.waiting).toBe(0)
})

test.each([
  [TTL_MS - 1, 'n1'],
  [TTL_MS, 'n2'],
])('after a renewal has waited for %i ms, the home is %s', (waitedMs, home) => {
  const it = setUp()
  it.pass(1_000, true)
  it.renew()
  it.forwarding.tick(it.core.time.lastMs + waitedMs)
  expect([it.homeOf(), it.forwarding.waiting]).toEqual([home, 0])
})

/** An instance with `n1` as its home, which `n2` then claims. */
function handedOver() {
  const it = setUp()
  it.register({ id: 'b' })
  it.run(1_000)
  const life = it.record({ id: 'b' })?.life
  if (!life) throw new Error('the instance has no life')
  const lifeVersion = { at: life.lifeVersion.at + 1, by: HOME }
  it.bring({ ...EMPTY_RECORD, life: withVersion(life, lifeVersion, HOME) }, 'b')
  expect(it.homeOf('b')).toBe('n2')
  return it
}

test('a former home sends the time of the last renewal to the new home', () => {
  const it = handedOver()
  it.pass(250, true)
  expect(it.last()).toMatchObject({ hops: 0, renewals: [{ key: keyOfId('b'), ageMs: 1_250 }] })
})

test('does not claim an instance that it handed over while the new home is alive', () => {
  const it = handedOver()
  it.pass(TTL_MS / 3 + 500, true)
  expect(it.homeOf('b')).toBe('n2')
  expect(it.forwarding.waiting).toBe(0)
})

test('claims an instance that it handed over when the new home is lost', () => {
  const it = handedOver()
  it.pass(5_250, false)
  expect(it.homeOf('b')).toBe('n1')
})

test('a renewal of a client replaces a hand-over', () => {
  const it = handedOver()
  it.pass(1_000, true)
  it.renew('b')
  it.pass(TTL_MS / 3, true)
  expect(it.homeOf('b')).toBe('n1')
})

test('a forwarded renewal moves the deadline by its age, and is not forwarded again', () => {
  const it = setUp()
  it.register({ id: 'b' })
  it.run(60_000)
  it.receive([{ key: keyOfId('b'), ageMs: 10_000 }])
  expect(it.forwarding.waiting).toBe(0)
  it.run(TTL_MS - 10_000 - 1_000)
  expect(it.shown({ id: 'b' })).toBeDefined()
  it.run(2_500)
  expect(it.shown({ id: 'b' })).toBeUndefined()
})

test('an older renewal does not move the deadline back', () => {
  const it = setUp()
  it.register({ id: 'b' })
  it.run(1_000)
  it.receive([{ key: keyOfId('b'), ageMs: 30_000 }])
  expect(it.entry({ id: 'b' })?.lastRenewalMs).toBe(0)
})

test('forwards a renewal for another home at most twice, and never claims its instance', () => {
  const it = setUp()
  it.receive([{ key: A, ageMs: 100 }], 0)
  it.pass(250, true)
  expect(it.last()).toMatchObject({ hops: 1, renewals: [{ ageMs: 350 }] })
  it.pass(TTL_MS / 3 + 500, true)
  expect(it.forwarding.waiting).toBe(0)
  expect(it.homeOf()).toBe('n2')

  const far = setUp()
  far.receive([{ key: A, ageMs: 100 }], 1)
  far.pass(250, true)
  expect(far.last()).toMatchObject({ hops: 2 })
  const farthest = setUp()
  farthest.receive([{ key: A, ageMs: 100 }], 2)
  expect(farthest.forwarding.waiting).toBe(0)
})

test('does not claim an instance after forwarding the renewal of another node, even if the home is lost', () => {
  const it = setUp()
  it.receive([{ key: A, ageMs: 100 }], 0)
  it.pass(6_000, false)
  expect(it.homeOf()).toBe('n2')
  expect(it.forwarding.waiting).toBe(0)
})

test('ignores a forwarded renewal of an ended or unknown instance', () => {
  const it = setUp()
  it.bring(endedRecord('cancelled', { home: HOME }))
  it.receive([
    { key: A, ageMs: 0 },
    { key: keyOfId('nobody'), ageMs: 0 },
  ])
  expect(it.forwarding.waiting).toBe(0)
})

test('drops the waiting renewal of an instance that has ended', () => {
  const it = setUp()
  it.renew()
  it.bring(endedRecord('cancelled', { home: HOME }))
  it.pass(250, true)
  expect(it.forwards()).toEqual([])
  expect(it.forwarding.waiting).toBe(0)
})

test('groups renewals by home and hops, with at most 4,000 in a message', () => {
  const it = setUp()
  for (let at = 0; at < 4_001; at += 1) {
    it.bring(liveRecord({ home: HOME }), `b${at}`)
    it.renew(`b${at}`)
  }
  it.receive([{ key: A, ageMs: 100 }], 0)
  it.pass(250, true)
  expect(it.forwards().map(({ message }) => [message.hops, message.renewals.length])).toEqual([
    [0, 4_000],
    [0, 1],
    [1, 1],
  ])
})

test('does not count a renewal as sent without a channel', () => {
  const it = setUp()
  it.renew()
  it.transport.shut.add('n2')
  it.pass(250, true)
  it.transport.shut.clear()
  it.pass(250, true)
  expect(it.forwards()).toHaveLength(1)
  expect(it.metrics.counts.forwarded).toBe(1)
})

test('waits longer before it repeats a renewal to a slow home', () => {
  const it = setUp()
  it.link.outbox.sent(1, EMPTY_BATCH, { atMs: 0, via: 'n2' })
  it.link.outbox.acked(1, [], 500)
  it.renew()
  it.pass(1_000, true)
  expect(it.forwards()).toHaveLength(1)
  it.pass(250, true)
  expect(it.forwards()).toHaveLength(2)
})
