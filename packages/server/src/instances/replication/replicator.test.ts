import { expect, test } from 'vitest'
import { testNodes } from '../../testing/instances/replication-harness.ts'
import { ClusterStatusView } from './members/cluster-status.ts'

/** Connected nodes with one instance each. */
function setUp(names: readonly string[] = ['a', 'b', 'c']) {
  const it = testNodes()
  const nodes = names.map((name) => {
    const node = it.start(
      name,
      names.filter((other) => other !== name),
    )
    return node
  })
  it.run(8_000)
  nodes.forEach((node, at) => {
    expect(node.replicator.state).toEqual({ ready: true, reasons: [] })
    node.register(`of-${names[at]}`)
  })
  it.run(2_000)
  const [a, b] = nodes
  if (!a || !b) throw new Error('two nodes at least')
  return { ...it, nodes, a, b, c: nodes[2] ?? b }
}

type Nodes = ReturnType<typeof setUp>['nodes']

const rootsOf = (nodes: Nodes) =>
  new Set(nodes.map(({ replicator }) => new ClusterStatusView(replicator).status().root))

test('three nodes that start together have the same instances, and report it', () => {
  const { nodes, a } = setUp()
  for (const node of nodes) expect(node.ids()).toEqual(['of-a', 'of-b', 'of-c'])
  expect(rootsOf(nodes).size).toBe(1)
  const view = new ClusterStatusView(a.replicator)
  expect(view.status()).toMatchObject({ ready: true, members: 3, alive: 3, minority: false })
  const members = view.members()
  expect(
    members.map(({ id, state, self, outbox, digestEqual }) => [
      id,
      state,
      self,
      outbox,
      digestEqual,
    ]),
  ).toEqual([
    ['a', 'alive', true, 0, true],
    ['b', 'alive', false, 0, true],
    ['c', 'alive', false, 0, true],
  ])
})

test('a joining node copies all instances before it is ready', () => {
  const it = setUp(['a', 'b'])
  const late = it.start('c', ['a'])
  expect(late.replicator.state).toMatchObject({ ready: false })
  it.run(1_500)
  expect(late.replicator.state.ready).toBe(true)
  expect(late.boots).toEqual(['peers'])
  expect(late.ids()).toEqual(['of-a', 'of-b'])
})

test('a node is complete after a sync with a ready peer that has instances', () => {
  const it = setUp(['a', 'b'])
  const late = it.start('c', ['a'])
  expect(late.plane.gap).toBe('starting')
  it.run(1_500)
  expect(late.plane.gap).toBeUndefined()
  const empty = testNodes()
  const [one, other] = [empty.start('a', ['b']), empty.start('b', ['a'])]
  empty.run(20_000)
  expect([one.plane.gap, other.plane.gap]).toEqual(['starting', 'starting'])
  empty.run(70_000)
  expect([one.plane.gap, other.plane.gap]).toEqual([undefined, undefined])
})

test('a node without peers is ready at once, and a node with silent seeds after 5 s', () => {
  const it = testNodes()
  expect(it.start('a', []).boots).toEqual(['alone'])
  const lonely = it.start('b', ['nobody'])
  it.run(4_750)
  expect(lonely.boots).toEqual([])
  it.run(500)
  expect(lonely.boots).toEqual(['alone'])
})

test('a removed node is not ready and reports it, and the others drop it', () => {
  const it = setUp()
  expect(it.a.replicator.remove('c')).toBe('alive')
  expect(it.a.replicator.remove('c')).toBeUndefined()
  it.run(2_000)
  expect(it.c.replicator.state.ready).toBe(false)
  expect(it.c.replicator.state.reasons.join()).toContain('removed from the cluster')
  const status = new ClusterStatusView(it.a.replicator)
  expect(status.status().members).toBe(2)
  expect(status.members().find(({ id }) => id === 'c')?.state).toBe('removed')
  // It still sends heartbeats, which the others ignore.
  it.run(5_000)
  expect(it.a.replicator.members.isAlive('c', it.a.plane.core.time.lastMs)).toBe(false)
})

test('finds a second process with the id of a running peer, but not its next process', () => {
  const it = setUp()
  const peer = it.b.replicator.identity()
  const second = { ...peer, inc: peer.inc + 1 }
  expect(it.a.replicator.takenAt(peer)).toBeUndefined()
  expect(it.a.replicator.takenAt(second)).toBe(peer.address)
  it.b.process.kill()
  it.run(5_000)
  expect(it.a.replicator.takenAt(second)).toBeUndefined()
})

test('a node whose id is refused gives up only if no peer works with it', () => {
  const it = setUp(['a', 'b'])
  it.a.replicator.idTaken('copy:1')
  expect(it.a.clashes).toEqual([])
  it.b.process.kill()
  it.run(5_000)
  it.a.replicator.idTaken('other:1')
  expect(it.a.clashes).toEqual(['other:1'])
})

test('a process keeps its identity when it has read its disk, so that no peer takes it for a second one', () => {
  const { replicator, plane } = testNodes().start('n1', ['n2'])
  const before = replicator.identity()
  plane.core.startAfter(before.inc + 1_000)
  expect(replicator.identity()).toEqual(before)
})

test('a lost node has a growing lag and no digest', () => {
  const it = setUp()
  it.c.process.kill()
  it.run(33_000)
  const lost = new ClusterStatusView(it.a.replicator).members().find(({ id }) => id === 'c')
  expect(lost).toMatchObject({ state: 'lost', digestEqual: undefined })
  expect(lost?.lag).toBeGreaterThan(30_000)
})

test('a crashed node can be removed', () => {
  const it = setUp()
  it.c.process.kill()
  it.run(6_000)
  expect(it.a.replicator.remove('c')).toBe('dead')
})

test('a leaving node tells all responding peers first, and they lose it at once', () => {
  const it = setUp()
  let left = false
  it.c.replicator.leave(() => {
    left = true
  })
  expect(left).toBe(false)
  it.run(500)
  expect(left).toBe(true)
  for (const { plane, replicator } of [it.a, it.b]) {
    const c = plane.core.table.find({
      env: 'default',
      service: 'infra.discovery',
      zone: 'z1',
      id: 'c',
    })
    expect(c?.record.life?.cancelled).toBe(true)
    const home = it.c.plane.core.stamps.origin
    expect(replicator.standing(home)).toBe('lost')
  }
  it.run(2_000)
  expect(it.a.replicator.members.isAlive('c', it.a.plane.core.time.lastMs)).toBe(false)
})

test('a leaving node does not wait for silent peers', () => {
  const it = setUp()
  it.b.process.kill()
  it.run(6_000)
  let left = false
  it.c.replicator.leave(() => {
    left = true
  })
  it.run(500)
  expect(left).toBe(true)
})

test('a node without peers leaves at once', () => {
  const it = testNodes()
  const alone = it.start('a', [])
  let left = false
  alone.replicator.leave(() => {
    left = true
  })
  expect(left).toBe(true)
})

test('after a long stall, a node boots again with a new incarnation, and keeps its table', () => {
  const it = setUp()
  const { inc } = it.a.plane.core.stamps.origin
  it.a.process.stall()
  it.run(20_000)
  it.b.register('meanwhile')
  it.a.process.resume()
  expect(it.a.plane.core.stamps.origin.inc).toBeGreaterThan(inc)
  expect(it.a.replicator.state).toMatchObject({ ready: false })
  expect(it.a.ids()).toEqual(expect.arrayContaining(['of-a', 'of-b', 'of-c']))
  it.run(2_000)
  expect(it.a.boots).toHaveLength(2)
  expect(it.a.replicator.state.ready).toBe(true)
  expect(it.a.ids()).toEqual(['meanwhile', 'of-a', 'of-b', 'of-c'])
  it.run(2_000)
  expect(rootsOf(it.nodes).size).toBe(1)
})

test('a node takes a later incarnation than the one that a peer knows', () => {
  const it = setUp()
  const core = it.a.plane.core
  const later = core.stamps.origin.inc + 1_000_000_000
  const beat = { node: 'a', inc: later, counter: 1, ageMs: 0 }
  const { b, a } = it
  a.replicator.received('b', {
    kind: 'batch',
    seq: 1_000_000,
    inc: b.plane.core.stamps.origin.inc,
    wallMs: core.options.clock.wallMs(),
    beats: [beat],
    direct: [],
    root: [0, 0],
    records: [],
  })
  expect(core.stamps.origin.inc).toBeGreaterThan(later)
  expect(a.ids()).toEqual(['of-a', 'of-b', 'of-c'])
  it.run(3_000)
  expect(a.replicator.state.ready).toBe(true)
  expect(rootsOf(it.nodes).size).toBe(1)
})

test('relays a message to its receiver, but not a message that was already relayed', () => {
  const it = setUp()
  it.links.cut('a', 'c')
  it.run(3_500)
  it.a.register('through-b')
  it.run(500)
  expect(it.c.ids()).toContain('through-b')
  // A relay for another sender than the connected node is ignored.
  const before = it.c.replicator.members.incarnationOf('x')
  it.b.replicator.received('a', {
    kind: 'relay',
    from: 'x',
    to: 'c',
    message: {
      kind: 'batch',
      seq: 1,
      inc: 9,
      wallMs: 0,
      beats: [{ node: 'x', inc: 9, counter: 1, ageMs: 0 }],
      direct: [],
      root: [0, 0],
      records: [],
    },
  })
  it.run(200)
  expect(it.c.replicator.members.incarnationOf('x')).toBe(before)
})

test('a node is not ready when its clock differs from two others, which stay ready', () => {
  const it = testNodes()
  const a = it.start('a', ['b', 'c'])
  const b = it.start('b', ['a', 'c'])
  const wrong = it.start('c', ['a', 'b'], { skewMs: 20 * 60_000 })
  it.run(9_000)
  expect(a.replicator.state.ready).toBe(true)
  expect(b.replicator.state.ready).toBe(true)
  expect(wrong.replicator.state.reasons.join()).toContain('20 minutes ahead of')
})

test('trusts a returning peer only after a sync', () => {
  const it = setUp()
  for (const [from, to] of [
    ['a', 'b'],
    ['b', 'a'],
    ['b', 'c'],
    ['c', 'b'],
  ] as const)
    it.links.cut(from, to)
  it.run(6_000)
  const home = it.b.plane.core.stamps.origin
  expect(it.a.replicator.standing(home)).toBe('lost')
  it.b.register('meanwhile')
  it.links.healAll()
  const seen: string[] = []
  for (let at = 0; at < 200 && seen.at(-1) !== 'trusted'; at += 1) {
    it.run(20)
    const standing = it.a.replicator.standing(home)
    if (seen.at(-1) !== standing) seen.push(standing)
    if (standing === 'trusted') expect(it.a.ids()).toContain('meanwhile')
  }
  expect(seen.filter((standing) => standing !== 'lost')).toEqual(['doubted', 'trusted'])
})

// The transport does not report the end of the channel that `a` closes after the leave message.
test('dials a node again that has left slowly and returns', () => {
  const it = testNodes()
  const a = it.start('a', [])
  const first = it.start('b', ['a'])
  it.run(8_000)
  first.replicator.leave(() => {})
  it.run(1_000)
  first.process.kill()
  it.run(5_000)
  const next = it.start('b', ['a'])
  it.run(5_000)
  a.register('one')
  it.run(1_000)
  expect(next.ids()).toEqual(['one'])
})
