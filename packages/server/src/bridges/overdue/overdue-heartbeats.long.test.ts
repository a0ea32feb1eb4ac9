import { expect, test } from 'vitest'
import { LinkedShares } from '../../testing/instances/linked-shares.ts'
import { testNodes, type Machine } from '../../testing/instances/replication-harness.ts'
import { OverdueHeartbeats } from './overdue-heartbeats.ts'

const WEB = { env: 'default', service: 'web' }

/** Three nodes of one zone, and one of another. */
function setUp() {
  const it = testNodes()
  const shares = new LinkedShares()
  const start = (name: string, seeds: string[], machine?: Machine) => {
    const node = it.start(name, seeds, machine)
    const { plane, process } = node
    const parts = { instances: plane, shares: shares.add(name), clock: process.clock }
    const overdue = new OverdueHeartbeats(parts)
    return {
      ...node,
      overdue,
      renew: (id: string) => plane.renew({ ...WEB, id }),
      late: async () => (await overdue.of(WEB)).instances.map(({ id }) => id).toSorted(),
      explain: async (id?: string) =>
        plane.explain({ ...WEB, id, overdue: await overdue.of({ ...WEB, id }) }),
    }
  }
  const [n1, n2] = [start('n1', ['n2', 'w1']), start('n2', ['n1'], { skewMs: 20_000 })]
  const [n3, w1] = [start('n3', ['n1']), start('w1', [], { zone: 'west' })]
  it.run(20_000)
  return { ...it, shares, n1, n2, n3, w1 }
}

test('every node of the zone names the dead instance, and watchers see no change', async () => {
  const { run, n1, n2, n3, w1 } = setUp()
  n1.register('dead')
  n1.register('alive')
  run(1_000)
  const revision = n2.plane.revisionOf(WEB)
  // Each node has seen only one of these renewals.
  for (const node of [n2, n3, n1]) {
    node.renew('alive')
    run(26_000)
  }
  run(1_000)
  for (const node of [n1, n2, n3]) {
    expect(await node.late()).toEqual(['dead'])
    expect((await node.explain('dead')).sentence).toBe(
      'Instance "dead" of "web" is still listed as up, but its heartbeats are overdue. ' +
        'No heartbeat of "dead" has been accepted for 80 s, and its ttl ends in 10 s. Check whether its process still runs, and whether its log shows refused requests. It has a share of 50% by weight.',
    )
    expect(await node.explain()).toMatchObject({
      instance: { id: 'alive' },
      overdue: undefined,
      sentence: expect.stringMatching(
        /is registered and up.* No heartbeat of "dead" has been accepted/,
      ),
    })
  }
  expect(await n3.overdue.all()).toMatchObject([{ ...WEB, count: 1 }])
  expect([w1.ids(), await w1.late()]).toEqual([['alive', 'dead'], []])
  n3.renew('dead')
  run(1_000)
  expect([await n2.late(), n2.plane.revisionOf(WEB)]).toEqual([[], revision])
})

test('waits for half the ttl, and longer for a client that renews slowly', async () => {
  const { run, n1 } = setUp()
  n1.register('slow')
  run(60_000)
  n1.renew('slow')
  n1.register('usual')
  run(45_000)
  expect(await n1.late()).toEqual([])
  run(20_000)
  expect(await n1.late()).toEqual(['usual'])
  run(15_000)
  expect(await n1.late()).toEqual(['slow', 'usual'])
})

test('says so if the home gives no answer', async () => {
  const { run, shares, n1, n2 } = setUp()
  n1.register('a')
  run(80_000)
  shares.silent.add('n1')
  expect(await n2.overdue.of(WEB)).toEqual({ count: 0, instances: [], unanswered: ['n1'] })
  expect((await n2.explain('a')).sentence).toContain('node "n1", which gave no answer')
})

test('counts an instance of a lost home once, and a node that is cut off accuses none', async () => {
  const { run, links, n1, n2, n3 } = setUp()
  for (const id of ['dead', 'moved']) n1.register(id)
  n3.register('other')
  run(1_000)
  for (const other of ['n2', 'n3']) {
    links.cut('n1', other)
    links.cut(other, 'n1')
  }
  for (let round = 0; round < 3; round += 1) {
    run(25_000)
    for (const id of ['moved', 'other']) n3.renew(id)
  }
  run(1_000)
  const { count, instances } = await n2.overdue.of(WEB)
  expect([count, instances]).toEqual([
    1,
    [{ zone: 'z1', id: 'dead', expiresAt: expect.any(Number) }],
  ])
  expect(await n1.late()).toEqual([])
})

test('explains that a backlog keeps an instance of a lost home visible beyond its ttl', async () => {
  const { run, throttle, n1, n2, n3 } = setUp()
  const facts = { addresses: ['http://10.0.0.1:80'], ttlMs: 9_000 }
  n3.plane.register({ ref: { ...WEB, id: 'dead' }, facts })
  run(100)
  n3.process.kill()
  throttle('n1', 'n2', 100)
  const bulky = { ...facts, ttlMs: 3_600_000, metadata: { note: 'x'.repeat(7_000) } }
  for (let n = 0; n < 400; n += 1)
    n1.plane.register({ ref: { ...WEB, service: 'other', id: `i${n}` }, facts: bulky })
  run(13_000)
  expect((await n1.explain('dead')).sentence).toMatch(/ttl ends in \d s\. Check whether/)
  run(7_000)
  expect([n1.ids(), n2.ids()]).toEqual([[], ['dead']])
  expect((await n2.explain('dead')).sentence).toMatch(
    /its ttl has ended\. This node is still receiving a backlog .* up to ten minutes/,
  )
  run(20_000)
  expect(n2.ids()).toEqual([])
})
