import { expect, test } from 'vitest'
import { testNodes, type TestNode } from '../../testing/instances/replication-harness.ts'
import { DiskCache } from '../loading/disk-cache.ts'

test('a new node copies and follows a deployment over 20 Mbit/s', () => {
  const { start, run, throttle } = testNodes()
  throttle('n1', 'n2', 2_500)
  const first = start('n1', [])
  const facts = { addresses: ['http://10.0.0.1:80'], ttlMs: 3_600_000 }
  const metadata = { note: 'x'.repeat(10_000) }
  const deploy = (prefix: string) => {
    for (let n = 0; n < 400; n += 1) {
      const ref = { env: 'default', service: 'web', id: `${prefix}${n}` }
      first.plane.register({ ref, facts: { ...facts, metadata } })
    }
  }
  deploy('a')
  const second = start('n2', ['n1'])
  run(30_000)
  expect([second.boots.length, second.ids().length]).toEqual([1, 400])
  deploy('b')
  run(30_000)
  expect(second.ids()).toHaveLength(800)
})

/** A first node whose table takes more than a minute and a half to reach a second one. */
function setUpLongSync(bytesPerMs = 450) {
  const nodes = testNodes()
  nodes.throttle('n1', 'n2', bytesPerMs)
  const first = nodes.start('n1', [])
  const metadata = { note: 'x'.repeat(40_000) }
  const facts = { addresses: ['http://10.0.0.1:80'], ttlMs: 3_600_000, metadata }
  for (let n = 0; n < 1_200; n += 1)
    first.plane.register({ ref: { env: 'default', service: 'web', id: `i${n}` }, facts })
  return { ...nodes, first, second: nodes.start('n2', ['n1']) }
}

test.for([400, 450, 500])(
  'a new node is not ready before it has all instances, however long its sync takes: %i kB/s',
  (rate) => {
    const { second, run, queue, sent } = setUpLongSync(rate)
    while (second.boots.length === 0 && queue.nowMs < 600_000) run(1_000)
    expect(queue.nowMs).toBeGreaterThan(100_000)
    expect([second.boots, second.ids().length]).toEqual([['peers'], 1_200])
    const copies = sent.flatMap(({ from, message }) =>
      from === 'n1' && message.kind === 'buckets-answer' ? message.records : [],
    )
    expect(copies.length).toBeLessThan(1.2 * 1_200)
  },
)

test('a copy over a slow link repeats few pages, and keeps the node waiting', () => {
  const { second, run, queue, sent } = setUpLongSync()
  Object.assign(second.plane.core.memory, { isLoading: true, diskCache: new DiskCache() })
  while (second.boots.length === 0 && queue.nowMs < 600_000) run(1_000)
  expect([second.boots, second.ids().length]).toEqual([['peers'], 1_200])
  const items = sent.flatMap(({ message }) => (message.kind === 'copy-page' ? message.items : []))
  const { length } = items.filter((item) => 'record' in item)
  expect(length).toBeGreaterThanOrEqual(1_200)
  expect(length).toBeLessThan(1.2 * 1_200)
})

test('a node whose only peer fails during a long sync marks its lists as incomplete', () => {
  const { first, second, run } = setUpLongSync()
  run(95_000)
  first.process.kill()
  run(40_000)
  expect(second.boots).toEqual(['alone'])
  expect(second.ids().length).toBeLessThan(1_200)
  expect(second.plane.gapToPeers).toBe('starting')
})

test('a node hides no instance whose claim waits behind other records, and a dead one afterwards', () => {
  const { start, run, throttle } = testNodes()
  const names = ['n1', 'n2', 'n3']
  const [heir, observer, home] = names.map((name) => start(name, names)) as [
    TestNode,
    TestNode,
    TestNode,
  ]
  const refOf = (id: string, service = 'web') => ({ env: 'default', service, id })
  const facts = { addresses: ['http://10.0.0.1:80'], ttlMs: 9_000 }
  run(3_000)
  for (const id of ['alive', 'dead']) home.plane.register({ ref: refOf(id), facts })
  run(1_000)
  home.process.kill()
  run(6_000)

  throttle('n1', 'n2', 100)
  for (let n = 0; n < 9_000; n += 1)
    heir.plane.register({ ref: refOf(`i${n}`, 'other'), facts: { ...facts, ttlMs: 3_600_000 } })
  const seen = new Set<string>()
  for (let second = 0; second < 90; second += 1) {
    heir.plane.renew(refOf('alive'))
    run(1_000)
    seen.add(observer.ids().join())
  }
  expect([...seen]).toEqual(['alive,dead', 'alive'])
  expect(observer.replicator.isCatchingUp).toBe(false)
})

test.for([
  { route: 'a direct link', bytesPerMs: 200, isCut: false },
  { route: 'a relay', bytesPerMs: 400, isCut: true },
])('a home keeps an instance that renews behind a backlog on $route', ({ bytesPerMs, isCut }) => {
  const { start, run, throttle, links } = testNodes()
  const names = ['n1', 'n2', 'n3']
  const nodes = names.map((name) => start(name, names))
  const [busy, home] = nodes as [TestNode, TestNode]
  const refOf = (id: string, service = 'web') => ({ env: 'default', service, id })
  const facts = { addresses: ['http://10.0.0.1:80'], ttlMs: 9_000 }
  const seen = new Set<string>()
  const renewFor = (seconds: number) => {
    for (let step = 1; step <= 10 * seconds; step += 1) {
      run(100)
      if (step % 30 === 0) busy.plane.renew(refOf('alive'))
      for (const node of nodes) seen.add(node.ids().join())
    }
  }
  run(3_000)
  home.plane.register({ ref: refOf('alive'), facts })
  renewFor(3)
  if (isCut) {
    links.cut('n1', 'n2')
    links.cut('n2', 'n1')
  }
  renewFor(9)

  for (const from of names) for (const to of names) throttle(from, to, bytesPerMs)
  const bulky = { ...facts, ttlMs: 3_600_000, metadata: { note: 'x'.repeat(200) } }
  for (let n = 0; n < 9_000; n += 1)
    busy.plane.register({ ref: refOf(`i${n}`, 'other'), facts: bulky })
  renewFor(45)
  expect([...seen]).toEqual(['alive'])
  expect(home.plane.core.liveCount).toBeGreaterThan(9_000)
})

test.for([100, 150, 200, 300])(
  'a burst delays renewals through a relay by less than three seconds: %i kB/s',
  (bytesPerMs) => {
    const { start, run, throttle, links } = testNodes()
    const names = ['n1', 'n2', 'n3']
    const nodes = names.map((name) => start(name, names))
    const [busy, home] = nodes as [TestNode, TestNode]
    const refOf = (id: string, service = 'web') => ({ env: 'default', service, id })
    const facts = { addresses: ['http://10.0.0.1:80'], ttlMs: 12_000 }
    run(10_000)
    for (const [node, other] of [
      [busy, 'n2'],
      [home, 'n1'],
    ] as const) {
      links.cut(node.plane.core.options.node, other)
      node.replicator.disconnected(`${other}.test:7400`, other)
    }
    run(6_000)
    home.plane.register({ ref: refOf('alive'), facts })
    run(100)

    for (const from of names) for (const to of names) throttle(from, to, bytesPerMs)
    const bulky = { ...facts, ttlMs: 3_600_000, metadata: { note: 'x'.repeat(200) } }
    for (let n = 0; n < 9_000; n += 1)
      busy.plane.register({ ref: refOf(`i${n}`, 'other'), facts: bulky })
    const seen = new Set<string>()
    let delayMs = 0
    for (let step = 0; step < 900; step += 1) {
      if (step % 40 === 0) busy.plane.renew(refOf('alive'))
      run(100)
      delayMs = Math.max(delayMs, links.lagMs('n1', 'n3'))
      for (const node of nodes) seen.add(node.ids().join())
    }
    expect(delayMs).toBeLessThan(3_000)
    expect([...seen]).toEqual(['alive'])
    expect(home.plane.core.liveCount).toBeGreaterThan(9_000)
    expect(nodes.flatMap(({ logged }) => logged).join()).not.toContain('a node is lost')
  },
)

test('the claims of a node that hears no peer reach the home before it evicts their instances', () => {
  const { start, run, links } = testNodes()
  const names = ['n1', 'n2', 'n3']
  const [deaf, home] = names.map((name) => start(name, names)) as [TestNode, TestNode]
  const refs = Array.from({ length: 9_000 }, (_, n) => ({
    env: 'default',
    service: 'web',
    id: `i${n}`,
  }))
  run(10_000)
  for (const ref of refs)
    home.plane.register({ ref, facts: { addresses: ['http://10.0.0.1:80'], ttlMs: 15_000 } })
  run(1_000)
  const counts = new Set<number>()
  for (let second = 0; second < 40; second += 1) {
    if (second === 5) for (const from of names) links.cut(from, 'n1')
    for (const [at, ref] of refs.entries()) if (at % 5 === second % 5) deaf.plane.renew(ref)
    run(1_000)
    counts.add(home.ids().length)
  }
  expect([...counts]).toEqual([9_000])
})

test('the repeated records of a node that hears no peer keep no dead instance visible', () => {
  const { start, run, links } = testNodes()
  const names = ['n1', 'n2', 'n3']
  const [deaf, observer, home] = names.map((name) => start(name, names)) as [
    TestNode,
    TestNode,
    TestNode,
  ]
  const facts = { addresses: ['http://10.0.0.1:80'], ttlMs: 9_000 }
  run(10_000)
  home.plane.register({ ref: { env: 'default', service: 'web', id: 'dead' }, facts })
  run(100)
  home.process.kill()
  links.cut('n2', 'n1')
  const bulky = { ...facts, ttlMs: 3_600_000, metadata: { note: 'x'.repeat(2_000) } }
  for (let n = 0; n < 400; n += 1)
    deaf.plane.register({ ref: { env: 'default', service: 'other', id: `i${n}` }, facts: bulky })
  run(15_000)
  expect(observer.plane.core.liveCount).toBeGreaterThan(400)
  expect(observer.ids()).toEqual([])
})

test('a deployment behind a backlog reaches the peers in its order', () => {
  const { start, run, throttle } = testNodes()
  const names = ['n1', 'n2', 'n3']
  const nodes = names.map((name) => start(name, names))
  const [busy, home] = nodes as [TestNode, TestNode]
  run(10_000)
  home.register('old')
  run(100)
  for (const to of names) throttle('n1', to, 200)
  const facts = { addresses: ['http://10.0.0.1:80'], metadata: { note: 'x'.repeat(200) } }
  for (let n = 0; n < 5_000; n += 1)
    busy.plane.register({ ref: { env: 'default', service: 'other', id: `i${n}` }, facts })
  busy.register('new')
  busy.register('old', 'stopping')
  busy.plane.cancel({ env: 'default', service: 'web', id: 'old' })
  const seen = new Set<string>()
  for (let step = 0; step < 300; step += 1) {
    run(100)
    for (const node of nodes) seen.add(node.ids().join())
  }
  expect([...seen].toSorted()).toEqual(['new', 'old'])
})
