import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { InstancePlane } from '../../instances/index.ts'
import { instanceKeyOf } from '../../instances/table/entry.ts'
import { testNodes, type Machine } from '../../testing/instances/replication-harness.ts'
import { ConnectedInstances } from './connected-instances.ts'
import { TestConnection, WEB } from './testing/connection.ts'

const NAMES = ['n1', 'n2', 'n3']
const REF = { ...WEB, id: 'a' }
const DAY_MS = 86_400_000

/** `gaps` names each node that has stopped to show an instance of `web`. */
async function setUp(machines: Record<string, Machine> = {}) {
  const cluster = testNodes()
  const gaps: string[] = []
  const start = (name: string, machine = machines[name]) => {
    const seeds = NAMES.filter((other) => other !== name)
    const node = cluster.start(name, seeds, machine)
    const connected = new ConnectedInstances({ instances: node.plane, clock: node.process.clock })
    node.plane.subscribeAll(({ service }, entry) => {
      if (service === WEB.service && !entry.isShown()) gaps.push(name)
    })
    const explain = () => node.plane.explain(REF).sentence
    return { ...node, explain, connect: () => new TestConnection(connected) }
  }
  const run = async (ms: number) => {
    for (let left = ms; left > 0; left -= 100) {
      cluster.run(100)
      await Promise.resolve()
    }
  }
  const isolate = (name: string) => {
    for (const other of NAMES) {
      cluster.links.cut(name, other)
      cluster.links.cut(other, name)
    }
  }
  const [n1, n2, n3] = [start('n1'), start('n2'), start('n3')]
  await run(4_000)
  const shown = () => [n1, n2, n3].map((node) => node.ids().join())
  return { ...cluster, n1, n2, n3, gaps, start, run, isolate, shown }
}

function diskOf({ core }: InstancePlane) {
  return Array.from(core.table.entries(), (entry) => ({
    key: instanceKeyOf(entry),
    record: entry.record,
  }))
}

test('every node removes an instance at the close, and says why', async () => {
  const { n1, n2, run, shown } = await setUp()
  const connection = n1.connect().register(['a'])
  await run(60_000)
  expect(n2.explain()).toContain(`It is tied to its client's connection to node "n1"`)
  connection.close()
  await run(200)
  expect(shown()).toEqual(['', '', ''])
  expect(n2.explain()).toContain('because its connection to node "n1" closed')
  expect(n2.plane.explain(REF).history.at(-1)?.detail).toBe(
    'because its connection to node "n1" closed',
  )
})

test('a deregistration is answered when another node has it', async () => {
  const { n1, n2, n3, run } = await setUp()
  const connection = n1.connect().register(['a'])
  await run(500)
  const answered = Promise.resolve(connection.cancel()).then(() => [n2.ids(), n3.ids()])
  // An answer that did not wait comes now, before the network has moved.
  await setImmediate()
  await run(500)
  expect(await answered).toContainEqual([])
})

test.each([0, -30_000])(
  'an old connection closes before its node knows of the new one, whose clock differs by %d ms',
  async (skewMs) => {
    const { n1, n2, run, shown, gaps, isolate, links } = await setUp({ n2: { skewMs } })
    const old = n1.connect().register(['a'])
    await run(500)
    isolate('n1')
    n2.connect().register(['a'])
    await run(500)
    old.close()
    links.healAll()
    await run(60_000)
    expect([shown(), gaps]).toEqual([['a', 'a', 'a'], ['n1']])
  },
)

test('a node registers again when the end of an unknown, older connection wins by its clock', async () => {
  const { n1, n2, run, shown, isolate, links } = await setUp({ n2: { skewMs: -30_000 } })
  await run(60_000)
  isolate('n1')
  await run(1_000)
  n1.connect().register(['a']).close()
  n2.connect().register(['a'])
  links.healAll()
  await run(5_000)
  expect(shown()).toEqual(['a', 'a', 'a'])
  expect(n2.plane.explain(REF).history.map(({ event }) => event)).toContain('cancelled')
})

test.each([
  { isHalfOpen: false, left: 'a' },
  { isHalfOpen: true, left: '' },
])(
  'a connection at another node takes over only if it answers: %j',
  async ({ isHalfOpen, left }) => {
    const { n1, n2, run, shown } = await setUp()
    n1.connect().register(['a']).isHalfOpen = isHalfOpen
    await run(500)
    const later = n2.connect().register(['a'])
    await run(20_000)
    expect(n1.plane.instance(REF).instance.record.life.home.node).toBe('n2')
    later.close()
    await run(1_000)
    expect(shown()).toEqual([left, left, left])
  },
)

test('a cancel of an operator at any node holds against every connection', async () => {
  const { n1, n2, n3, run, shown } = await setUp()
  n1.connect().register(['a'])
  n2.connect().register(['a'])
  await run(500)
  n3.plane.cancel(REF)
  await run(60_000)
  expect(shown()).toEqual(['', '', ''])
})

test('after a kill of its node, a client has 30 s to reconnect, and keeps its drain and its patch', async () => {
  const { n1, n2, n3, run, gaps } = await setUp()
  n1.connect().register(['a', 'dead'])
  await run(500)
  n3.plane.set(REF, { statusOverride: 'out_of_service', weight: 9 })
  await run(500)
  n1.process.kill()
  await run(30_000)
  expect(n3.explain()).toContain('It was tied to a connection to node "n1", which is unreachable')
  n2.connect().register(['a'])
  expect(gaps).toEqual([])
  await run(60_000)
  expect([n2.ids(), n3.ids(), gaps.length]).toEqual([['a'], ['a'], 2])
  expect(n3.plane.instance(REF).instance.record).toMatchObject({
    override: { value: 'out_of_service' },
    content: { weight: 9 },
  })
  expect(n3.plane.explain({ ...WEB, id: 'dead' }).sentence).toContain(
    'node "n1", which had the connection of its client, became unreachable',
  )
})

test('an earlier connection takes over when the node of the later one is lost', async () => {
  const { n1, n2, n3, run, gaps } = await setUp()
  n1.connect().register(['a'])
  await run(500)
  n2.connect().register(['a'])
  await run(500)
  n2.process.kill()
  await run(60_000)
  expect([n3.ids(), gaps]).toEqual([['a'], []])
})

test.each([0, 3 * DAY_MS])(
  'after all nodes were down for %d ms, the disks of late nodes remove no new registration',
  async (skewMs) => {
    const { n1, n2, n3, run, start, gaps } = await setUp()
    n1.connect().register(['slow'])
    n1.connect().register(['a'])
    await run(500)
    n1.process.kill()
    // Only the other two disks know of this registration and its end.
    n2.connect().register(['a']).close()
    await run(500)
    for (const { process } of [n2, n3]) process.kill()
    gaps.length = 0
    const restart = ({ plane }: typeof n1) => {
      const node = start(plane.place.node, { skewMs })
      node.plane.load(diskOf(plane), skewMs)
      return node
    }
    const first = restart(n1)
    await run(6_000)
    first.connect().register(['a'])
    expect(first.plane.gapToPeers).toBe('starting')
    const nodes = [first, restart(n2), restart(n3)]
    await run(15_000)
    nodes[2]?.connect().register(['slow'])
    await run(60_000)
    expect(nodes.map((node) => node.ids().join())).toEqual(['a,slow', 'a,slow', 'a,slow'])
    expect(gaps).toEqual([])
  },
)

test('another zone shows an instance as long as its connection is open', () => {
  const { start, run } = testNodes()
  const [east, west] = [start('e1', ['w1'], { zone: 'east' }), start('w1', [], { zone: 'west' })]
  run(100_000)
  const connected = new ConnectedInstances({ instances: east.plane, clock: east.process.clock })
  const connection = new TestConnection(connected).register(['a'])
  run(60_000)
  expect(west.ids()).toEqual(['a'])
  connection.close()
  run(500)
  expect(west.ids()).toEqual([])
  expect(west.plane.explain(REF).history.at(-1)?.detail).toBe(
    'because its connection to node "e1" closed',
  )
})
