import { expect, test } from 'vitest'
import { keyOfId, testNodes, type TestNode } from '../../testing/instances/replication-harness.ts'
import { BATCH_RECORDS_MAX, BATCHES_IN_FLIGHT_MAX, BEAT_MS } from './constants.ts'
import { ClusterStatusView } from './members/cluster-status.ts'
import { BACKLOG_PEER_VERSION } from './wire/peer-version.ts'

const NAMES = ['n1', 'n2', 'n3']
/** Long enough for nodes that start together to become ready. */
const BOOT_MS = 10_000

function registerWith({ plane }: TestNode, id: string, note: string) {
  const facts = { addresses: ['http://10.0.0.1:80'], metadata: { note } }
  plane.register({ ref: { env: 'default', service: 'web', id }, facts })
}

/** Three nodes. The link between `n1` and `n2` has been broken for six seconds. */
function setUpBrokenLink(older?: string) {
  const nodes = testNodes()
  const { links, run, sent } = nodes
  const [sender, receiver] = NAMES.map((name) =>
    nodes.start(name, NAMES, name === older ? { version: BACKLOG_PEER_VERSION - 1 } : {}),
  ) as [TestNode, TestNode]
  run(BOOT_MS)
  links.cut('n1', 'n2')
  links.cut('n2', 'n1')
  run(6_000)
  sent.length = 0
  /** The number of records in each batch that `n1` has sent for `n2`, by its route. */
  const sizes = () => {
    const own = sent.filter(({ from }) => from === 'n1')
    return {
      direct: own.flatMap(({ to, message }) =>
        to === 'n2' && message.kind === 'batch' ? [message.records.length] : [],
      ),
      relayed: own.flatMap(({ message }) =>
        message.kind === 'relay' && message.to === 'n2' && message.message.kind === 'batch'
          ? [message.message.records.length]
          : [],
      ),
    }
  }
  return { ...nodes, sender, receiver, sizes }
}

test('sends changes only through the relay, and heartbeats on both routes', () => {
  const { sender, receiver, run, sizes } = setUpBrokenLink()
  sender.register('a')
  run(BEAT_MS)
  expect(receiver.ids()).toEqual(['a'])
  expect(sizes()).toEqual({ direct: [0], relayed: [1, 0] })
})

test('sends changes directly as soon as the direct link has acknowledged a heartbeat', () => {
  const { sender, receiver, run, sizes, links, sent } = setUpBrokenLink()
  links.healAll()
  run(BEAT_MS + 50)
  sent.length = 0
  sender.register('a')
  run(BEAT_MS)
  expect(receiver.ids()).toEqual(['a'])
  expect(sizes()).toEqual({ direct: [1, 0], relayed: [] })
})

test('a broken link does not limit the rate of the changes through the relay', () => {
  const { sender, receiver, run } = setUpBrokenLink()
  for (let count = 1; count <= 20; count += 1) {
    sender.register(`i${count}`)
    run(50)
    expect(receiver.ids()).toHaveLength(count)
  }
})

test.for([
  { older: undefined, isMaximal: false },
  { older: 'n2', isMaximal: true },
  { older: 'n3', isMaximal: true },
])(
  'a burst begins with small batches, unless a node of an earlier release gets them: %j',
  (row) => {
    const { sender, run, sizes, links } = setUpBrokenLink(row.older)
    links.slow('n1', 'n3', 200)
    for (let at = 0; at < 5 * BATCH_RECORDS_MAX; at += 1) sender.register(`i${at}`)
    run(100)
    const { relayed } = sizes()
    expect(relayed).toHaveLength(row.isMaximal ? 2 : BATCHES_IN_FLIGHT_MAX)
    expect(relayed.includes(BATCH_RECORDS_MAX)).toBe(row.isMaximal)
  },
)

test.for([
  { count: 9_000, bytes: 1 },
  { count: 300, bytes: 5_000 },
])('during a backlog, both nodes report different instances, and sync no records: %j', (row) => {
  const { start, run, throttle, sent } = testNodes()
  const nodes = NAMES.map((name) => start(name, NAMES))
  const [sender, receiver] = nodes as [TestNode, TestNode]
  const inSync = ({ replicator }: TestNode) =>
    new ClusterStatusView(replicator).members().map(({ digestEqual }) => digestEqual)
  run(BOOT_MS)
  throttle('n1', 'n2', 60)
  throttle('n1', 'n3', 50)
  sent.length = 0
  for (let at = 0; at < row.count; at += 1) registerWith(sender, `i${at}`, 'v'.repeat(row.bytes))
  run(15_000)
  expect(inSync(sender)).toEqual([true, false, false])
  expect(inSync(receiver)).toEqual([false, true, false])
  expect(receiver.replicator.isCatchingUp).toBe(true)
  expect(sent.map(({ message }) => message.kind)).not.toContain('buckets')

  run(45_000)
  expect(nodes.flatMap(inSync)).not.toContain(false)
  expect(receiver.replicator.isCatchingUp).toBe(false)
})

/** Returns what a node reports about `n2`. */
function statusOfSecond({ replicator }: TestNode) {
  return new ClusterStatusView(replicator).members()[1] ?? expect.unreachable()
}

test.for([
  { changes: 'one instance', idOf: () => 'hot' },
  { changes: 'new instances', idOf: (step: number) => `i${step}` },
])('the lag stays near the round trip under steady changes of $changes', ({ idOf }) => {
  const { start, run, links } = testNodes()
  const [sender] = NAMES.map((name) => start(name, NAMES)) as [TestNode]
  run(BOOT_MS)
  links.slow('n1', 'n2', 200)
  for (let step = 0; step < 1_000; step += 1) {
    sender.register(idOf(step), `${step}`)
    run(20)
  }
  expect(statusOfSecond(sender).lag).toBeGreaterThanOrEqual(200)
  expect(statusOfSecond(sender).lag).toBeLessThan(500)
})

test('the lag grows while a burst waits, although batches and heartbeats are acknowledged', () => {
  const { start, run, throttle } = testNodes()
  const [sender] = NAMES.map((name) => start(name, NAMES)) as [TestNode]
  run(BOOT_MS)
  throttle('n1', 'n2', 100)
  for (let at = 0; at < 400; at += 1) registerWith(sender, `i${at}`, 'v'.repeat(5_000))
  run(10_000)
  expect(statusOfSecond(sender).lag).toBe(10_000)
})

test('reports the lag of a peer that receives nothing, and no match until it has the changes', () => {
  const { start, run, links } = testNodes()
  const [sender, deaf] = NAMES.map((name) => start(name, NAMES)) as [TestNode, TestNode]
  run(BOOT_MS)
  expect(statusOfSecond(sender)).toMatchObject({ state: 'alive', digestEqual: true })
  for (const from of NAMES) links.cut(from, 'n2')
  sender.register('a')
  run(2 * BEAT_MS)
  expect(statusOfSecond(sender).digestEqual).toBeUndefined()

  sender.replicator.disconnected('n2.test:7400', 'n2')
  run(28_000)
  expect(statusOfSecond(sender)).toMatchObject({
    state: 'alive',
    outbox: 0,
    lag: 30_000,
    digestEqual: false,
  })

  links.healAll()
  for (let step = 0; step < 1_000; step += 1) {
    run(10)
    expect(statusOfSecond(sender).digestEqual === true && deaf.ids().length === 0).toBe(false)
  }
  expect(statusOfSecond(sender)).toMatchObject({ lag: 0, digestEqual: true })
})

test('neither node reports a match before the last record of a backlog has arrived', () => {
  const { start, run, throttle } = testNodes()
  const [sender, receiver] = NAMES.map((name) => start(name, NAMES)) as [TestNode, TestNode]
  run(BOOT_MS)
  for (const to of NAMES) throttle('n1', to, 60)
  for (let at = 0; at < 100; at += 1) registerWith(sender, `i${at}`, 'v'.repeat(7_500))
  run(5_000)
  const reports = new Set<boolean | undefined>()
  for (; receiver.ids().length < 100; run(100)) {
    reports.add(statusOfSecond(sender).digestEqual)
    reports.add(new ClusterStatusView(receiver.replicator).members()[0]?.digestEqual)
  }
  expect(reports).toEqual(new Set([false, undefined]))
})

test('bursts that a fast link delivers at once are no backlog', () => {
  const { start, run } = testNodes()
  const [sender, receiver] = NAMES.map((name) => start(name, NAMES)) as [TestNode, TestNode]
  run(BOOT_MS)
  for (let burst = 1; burst <= 10; burst += 1) {
    for (let at = 0; at < 300; at += 1) registerWith(sender, `i${at}`, `${burst}`.repeat(200))
    run(700)
    expect(receiver.replicator.isCatchingUp).toBe(false)
  }
})

test('a change that a node has missed is repaired soon after a backlog', () => {
  const { start, run, links, sent } = testNodes()
  const [sender, receiver, doomed] = NAMES.map((name) => start(name, NAMES)) as [
    TestNode,
    TestNode,
    TestNode,
  ]
  run(BOOT_MS)
  links.cut('n3', 'n2')
  doomed.register('missed')
  run(50)
  doomed.process.kill()
  const facts = { addresses: ['http://10.0.0.1:80'] }
  for (let at = 0; at < 4 * BATCH_RECORDS_MAX; at += 1)
    sender.plane.register({ ref: { env: 'default', service: 'other', id: `i${at}` }, facts })
  sent.length = 0
  run(20_000)
  expect(receiver.ids()).toEqual(['missed'])
  expect(sent.some(({ from, message }) => from === 'n2' && message.kind === 'digest')).toBe(true)
})

test('waits until a peer has a change, unless the wait is cancelled or no peer responds', () => {
  const { sender, run, links } = setUpBrokenLink()
  const done: string[] = []
  const registerAndWait = (id: string) => {
    sender.register(id)
    const entry = sender.plane.core.table.find(keyOfId(id)) ?? expect.unreachable()
    return sender.replicator.whenShipped(entry, () => void done.push(id))
  }
  registerAndWait('a')
  registerAndWait('b')()
  expect(done).toEqual([])
  run(100)
  expect(done).toEqual(['a'])
  links.cut('n1', 'n3')
  run(6_000)
  registerAndWait('c')
  expect(done).toEqual(['a', 'c'])
})
