import { expect, test } from 'vitest'
import { countingLabels } from '../../testing/observers/counted-labels.ts'
import { notedTransport } from '../../testing/instances/replication-harness.ts'
import type { DirectMessage, PeerMessage } from './wire/messages.ts'
import { PeerLink } from './peer-link.ts'
import { Routes } from './routes.ts'

const MESSAGE: DirectMessage = { kind: 'forward-ack', seq: 7 }
const NOW_MS = 60_000

interface LinkState {
  readonly open?: boolean
  /** Milliseconds since the last acknowledgement of a direct message. */
  readonly ackAgeMs?: number
  readonly direct?: readonly string[]
}

/** Node `n1` with these links, created a minute ago. */
function setUp(links: Readonly<Record<string, LinkState>>) {
  const transport = notedTransport()
  const counted: PeerMessage['kind'][] = []
  const metrics = countingLabels('peerMessagesSent', counted)
  const routes = new Routes({ node: 'n1', transport, metrics })
  for (const [node, { open = true, ackAgeMs, direct = [] }] of Object.entries(links)) {
    const link = new PeerLink(node, 0)
    if (open) link.open.add(`${node}:1`)
    if (ackAgeMs !== undefined) link.ackedAtMs = NOW_MS - ackAgeMs
    link.direct = new Set(direct)
    routes.links.set(node, link)
  }
  return { routes, transport, counted, send: () => routes.send('n2', MESSAGE, NOW_MS) }
}

const RELAYED = { kind: 'relay', from: 'n1', to: 'n2', message: MESSAGE }

test('sends directly after a recent acknowledgement', () => {
  const it = setUp({ n2: { ackAgeMs: 2_999 }, n3: { ackAgeMs: 0, direct: ['n2'] } })
  expect(it.send()).toBe('direct')
  expect(it.transport.sent).toEqual([{ to: 'n2', message: MESSAGE }])
  expect(it.counted).toEqual(['forward-ack'])
  expect(it.routes.hasRoute('n2', NOW_MS)).toBe(true)
})

test('sends through another peer after 3 s without an acknowledgement', () => {
  const it = setUp({ n2: { ackAgeMs: 3_000 }, n3: { ackAgeMs: 2_999, direct: ['n4', 'n2'] } })
  expect(it.send()).toBe('relayed')
  expect(it.transport.sent).toEqual([{ to: 'n3', message: RELAYED }])
  expect(it.counted).toEqual(['relay'])
  expect(it.routes.hasRoute('n2', NOW_MS)).toBe(true)
})

test.each([
  { why: 'it does not reach the receiver', n3: { ackAgeMs: 0, direct: ['n4'] } },
  { why: 'its link has no recent acknowledgement', n3: { ackAgeMs: 3_000, direct: ['n2'] } },
  { why: 'its link has no acknowledgement', n3: { direct: ['n2'] } },
  { why: 'its channel is closed', n3: { open: false, ackAgeMs: 0, direct: ['n2'] } },
])('does not use a peer as a relay when $why', ({ n3 }) => {
  const it = setUp({ n2: { ackAgeMs: 9_000 }, n3 })
  // Tries the direct route when no route is known to work.
  expect(it.send()).toBe('direct')
  expect(it.transport.sent).toEqual([{ to: 'n2', message: MESSAGE }])
  expect(it.routes.hasRoute('n2', NOW_MS)).toBe(false)
})

test('never uses the receiver as its own relay', () => {
  const it = setUp({ n2: { ackAgeMs: 3_000, direct: ['n2'] } })
  it.send()
  expect(it.transport.sent).toEqual([{ to: 'n2', message: MESSAGE }])
})

test('does not use a closed channel, even after a recent acknowledgement', () => {
  const it = setUp({ n2: { open: false, ackAgeMs: 0 }, n3: { ackAgeMs: 0, direct: ['n2'] } })
  expect(it.send()).toBe('relayed')
})

test('uses a new link for 5 s without an acknowledgement, but not as a relay', () => {
  const it = setUp({})
  const fresh = new PeerLink('n2', NOW_MS - 4_999)
  fresh.open.add('n2:1')
  it.routes.links.set('n2', fresh)
  expect(fresh.isDirect(NOW_MS)).toBe(true)
  expect(fresh.isProved(NOW_MS)).toBe(false)
  expect(fresh.isDirect(NOW_MS + 1)).toBe(false)
  expect(it.routes.direct(NOW_MS)).toEqual([])
})

test('sends and counts nothing without a channel', () => {
  const it = setUp({ n2: { ackAgeMs: 0 } })
  it.transport.shut.add('n2')
  expect(it.send()).toBe('none')
  it.routes.passOn('n3', 'n2', MESSAGE)
  expect(it.counted).toEqual([])
  it.transport.shut.clear()
  it.transport.shut.add('n3')
  const cut = setUp({ n2: {}, n3: { ackAgeMs: 0, direct: ['n2'] } })
  cut.transport.shut.add('n3')
  expect(cut.send()).toBe('none')
})

test('a relayed message names its sender, and is only sent directly', () => {
  const it = setUp({ n2: { ackAgeMs: 9_000 }, n3: { ackAgeMs: 0, direct: ['n2'] } })
  it.routes.passOn('n4', 'n2', MESSAGE)
  expect(it.transport.sent).toEqual([{ to: 'n2', message: { ...RELAYED, from: 'n4' } }])
})

test('reports the peers with a recent direct acknowledgement', () => {
  const it = setUp({
    n2: { ackAgeMs: 2_999 },
    n3: { ackAgeMs: 3_000 },
    n4: {},
    n5: { open: false, ackAgeMs: 0 },
  })
  expect(it.routes.direct(NOW_MS)).toEqual(['n2'])
})

test.for([
  { ackAgeMs: 0, versions: [7, 6], expected: 7 },
  { ackAgeMs: 3_000, versions: [7, 6], expected: 6 },
  { ackAgeMs: 3_000, versions: [6, 7], expected: 6 },
  { ackAgeMs: 0, versions: [], expected: 2 },
])('a route has the earlier version of its node and its relay: %j', (row) => {
  const { routes } = setUp({ n2: row, n3: { ackAgeMs: 0, direct: ['n2'] } })
  for (const [at, version] of row.versions.entries()) {
    const node = `n${at + 2}`
    routes.linkTo(node, 0).peer = { node, zone: 'z1', inc: 1, address: '', version }
  }
  expect(routes.versionTo('n2', NOW_MS)).toBe(row.expected)
  expect(routes.versionTo('unknown', NOW_MS)).toBe(2)
})
