/**
 * Worker groups with real processes, on both engines. The workers print which shards they have.
 *
 * @module
 */

import { connect, type Registry } from '@rollcall/client'
import { silentLog } from '@rollcall/runtime'
import { freePort, TcpProxy, temporaryFolder, until } from '@rollcall/runtime/testing'
import { EtcdMembers } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { ShardWorkers } from '../support/shard-workers.ts'
import { startServer } from '../support/spawn-server.ts'

const SHARDS = ['a', 'b', 'c', 'd', 'e', 'f']
const TTL = ['--ttl', '5s']

async function register(registry: Registry): Promise<void> {
  for (const id of SHARDS) {
    await registry.client.register(
      { service: 'task', id },
      { addresses: [`http://127.0.0.1:80/${id}`], ttlMs: 600_000 },
    )
  }
}

/** Moves shards among workers that come and die. */
async function divide(workers: ShardWorkers): Promise<void> {
  workers.start('w1')
  workers.start('w2')
  await workers.untilLoads(3, 3)
  const moved = () => workers.spans().filter(({ toMs }) => toMs !== undefined).length
  const before = moved()
  workers.start('w3')
  await workers.untilLoads(2, 2, 2)
  expect(moved() - before).toBe(2)
  const lost = workers.owned()['w1'] ?? []
  await workers.kill9('w1')
  await workers.untilLoads(0, 3, 3)
  const kept = [workers.owned()['w2'], workers.owned()['w3']].flat()
  expect(kept).toEqual(expect.arrayContaining([...lost]))
}

test('on LMDB, shards move as little as possible, and never have two owners', async () => {
  await using folder = await temporaryFolder()
  const [data, http] = [folder.path, `127.0.0.1:${await freePort()}`]
  const first = await startServer({ data, http })
  const registry = connect({ server: first.url, log: silentLog })
  await using _registry = registry
  await register(registry)
  // With its own instances from the disk, a single node knows that its list is complete.
  await first.stop()
  await using node = await startServer({ data, http })
  await registry.client.groups.put('g', { source: { service: 'task' } })
  await using workers = new ShardWorkers(['--server', node.url, ...TTL])
  await divide(workers)

  await registry.client.cancel({ service: 'task', id: 'a' })
  await workers.untilLoads(0, 2, 3)

  await using cable = await TcpProxy.open(http)
  workers.start('w4', '--server', `http://${cable.address}`)
  await workers.untilLoads(0, 1, 2, 2)
  cable.cut()
  await workers.untilLoads(0, 0, 2, 3)
  // A worker that is cut off stops before the others get its shards.
  expect(workers.overlaps()).toEqual([])
})

test('on etcd, another node continues when the coordinator dies while an instance stops', async () => {
  await using etcd = await EtcdMembers.start({ members: 1 })
  const shared = ['--etcd', etcd.endpoints.join(','), '--id']
  await using first = await startServer({ args: [...shared, 'n1'] })
  await using registry = connect({ server: first.url, log: silentLog })
  // Nodes that meet without any instance mark their lists as incomplete for 90 s.
  await register(registry)
  const peers = ['--peers', first.url.replace('http://', '')]
  await using second = await startServer({ args: [...shared, 'n2', ...peers] })
  const nodes = new Map([
    ['n1', first],
    ['n2', second],
  ])
  await registry.client.groups.put('g', { source: { service: 'task' } })
  await using workers = new ShardWorkers(['--server', `${first.url},${second.url}`, ...TTL])
  await divide(workers)

  const { coordinator } = await registry.client.groups.get('g')
  const survivor = coordinator === 'n1' ? second : first
  await using other = connect({ server: survivor.url, log: silentLog })
  await Promise.all([
    other.client.cancel({ service: 'task', id: 'a' }),
    nodes.get(coordinator ?? '')?.kill9(),
  ])
  await until('the shard is gone', async () => {
    const { shards, coordinator: now } = await other.client.groups.get('g')
    return (shards === 5 && now !== coordinator) || undefined
  })
  await workers.untilLoads(0, 2, 3)
  expect(workers.spans().filter(({ shard, toMs }) => shard === 'a' && toMs === undefined)).toEqual(
    [],
  )
  expect(workers.overlaps()).toEqual([])
})

test('a cancel at a node that does not coordinate deletes the checkpoint', async () => {
  await using etcd = await EtcdMembers.start({ members: 1 })
  const shared = ['--etcd', etcd.endpoints.join(','), '--id']
  await using first = await startServer({ args: [...shared, 'n1'] })
  const peers = ['--peers', first.url.replace('http://', '')]
  await using second = await startServer({ args: [...shared, 'n2', ...peers] })
  await using registry = connect({ server: first.url, log: silentLog })
  const { groups, leases } = registry.client
  await register(registry)
  await groups.put('g', { source: { service: 'task' } })
  const { id: lease } = await leases.grant({ ttlMs: 600_000 })
  const joined = await groups.join({ group: 'g', member: 'w' }, { lease })
  const tokenOf = async (shard: string): Promise<number | undefined> => {
    const assignment = await groups.assignment(joined)
    if (assignment) await groups.acknowledge(joined, assignment.generation)
    return assignment?.shards.find(({ id }) => id === shard)?.token
  }
  for (const shard of ['a', 'b']) {
    const token = await until(`shard ${shard} is granted`, () => tokenOf(shard))
    await groups.saveCheckpoint(joined, { shard, token, data: '42' })
  }

  const { coordinator } = await groups.get('g')
  await using other = connect({
    server: (coordinator === 'n1' ? second : first).url,
    log: silentLog,
  })
  const ref = { service: 'task', id: 'a' }
  await other.client.cancel(ref)
  await until('the shard is revoked', async () => (await tokenOf('a')) === undefined || undefined)
  await other.client.register(ref, { addresses: ['http://127.0.0.2:80'] })
  await until('the successor has an owner', () => tokenOf('a'))
  expect(await groups.checkpoint('g', 'a')).toBeUndefined()

  expect(await groups.checkpoint('g', 'b')).toHaveLength(2)
  await other.client.groups.deleteCheckpoint('g', 'b')
  expect(await other.client.groups.checkpoint('g', 'b')).toBeUndefined()
  await other.client.groups.deleteCheckpoint('g', 'without-checkpoint')
})
