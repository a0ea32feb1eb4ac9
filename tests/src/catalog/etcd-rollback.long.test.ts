/**
 * An external etcd restarts from an older copy of its folder, while two nodes run.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client'
import { API_BASE } from '@rollcall/protocol'
import { untilAborted } from '@rollcall/runtime'
import { TcpProxy, until } from '@rollcall/runtime/testing'
import { EtcdMembers, startGrpcProxy } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { CatalogClient } from '../support/catalog-client.ts'
import { call, callJson } from '../support/http.ts'
import { ShardWorkers } from '../support/shard-workers.ts'
import { startServer } from '../support/spawn-server.ts'
import { EventStream } from '../support/sse.ts'

const write = (client: CatalogClient, key: string) =>
  until(`${key} is written`, async () => {
    const outcome = await client.put(key, 'v')
    return outcome.kind === 'done' ? outcome.answer.modRevision : undefined
  })

const statusOf = (client: CatalogClient, key: string) =>
  until(`${key} is read`, async () => {
    const { status } = await client.ask(`/kv/${key}?consistency=linearizable`)
    return status === 503 ? undefined : status
  })

test.each(['directly', 'through grpc-proxy'])(
  'nodes that reach etcd %s reload, and tell their watchers',
  async (way) => {
    await using etcd = await EtcdMembers.start({ members: 1 })
    await using proxy = way === 'directly' ? undefined : await startGrpcProxy(etcd.endpoints)
    const args = ['--etcd', proxy?.url ?? etcd.endpoints.join()]
    await using first = await startServer({ args: [...args, '--id', 'n1'] })
    await using second = await startServer({ args: [...args, '--id', 'n2'] })
    await using writer = new CatalogClient(first.url)
    await using reader = new CatalogClient(second.url)
    await using watch = await EventStream.open(`${second.url}${API_BASE}/watch?kv=`, {})
    await write(writer, 'kept')
    etcd.copyFolders()
    for (let at = 0; at < 30; at += 1) await write(writer, 'lost')
    const lost = await write(writer, 'lost')
    expect(await statusOf(reader, 'lost')).toBe(200)

    await etcd.restartFromCopy()

    expect(await write(writer, 'new')).toBeGreaterThan(lost)
    for (const client of [writer, reader]) {
      const statuses = ['new', 'kept', 'lost'].map((key) => statusOf(client, key))
      expect(await Promise.all(statuses)).toEqual([200, 200, 404])
    }
    await watch.next('a resync', ({ event }) => event === 'resync')
    await write(reader, 'later')
    await watch.next('the later key', (event) => JSON.stringify(event).includes('later'))
  },
)

test('a lock from before the copy gets no second holder', async () => {
  await using etcd = await EtcdMembers.start({ members: 1 })
  await using node = await startServer({ args: ['--etcd', etcd.endpoints.join()] })
  await using writer = new CatalogClient(node.url)
  await using client = new RollcallClient({ servers: [node.url] })
  const events: string[] = []
  const holder = client.withLock('x', async ({ signal }) => {
    events.push('first starts')
    await untilAborted(signal)
    events.push('first stops')
  })
  const ended = Promise.allSettled([holder])
  await until('the lock is held', () => events[0])
  const waiter = client.withLock('x', () => events.push('second starts'), { ttlMs: 300_000 })
  const session = await callJson<{ ID: string }>(`${node.url}/v1/session/create`, { method: 'PUT' })
  await call(`${node.url}/v1/kv/leader?acquire=${session.ID}`, { method: 'PUT' })
  await until(
    'the second waits',
    async () => (await client.locks.get('x')).waiting > 0 || undefined,
  )
  etcd.copyFolders()
  await write(writer, 'lost')

  await etcd.restartFromCopy()

  await Promise.all([ended, waiter])
  expect(events).toEqual(['first starts', 'first stops', 'second starts'])
  expect(await callJson(`${node.url}/v1/kv/leader`)).toMatchObject([{ Session: session.ID }])
})

test('a shard waits for a worker that joined after the copy, and that is told late', async () => {
  await using etcd = await EtcdMembers.start({ members: 1 })
  await using node = await startServer({ args: ['--etcd', etcd.endpoints.join()] })
  await using client = new RollcallClient({ servers: [node.url] })
  await client.groups.put('g', { source: { count: 4 }, debounceMs: 0 })
  await using workers = new ShardWorkers([])
  workers.start('w1', '--server', node.url)
  await workers.untilLoads(4)
  etcd.copyFolders()
  await using cable = await TcpProxy.open(new URL(node.url).host)
  workers.start('w2', '--server', cable.url, '--ttl', '15s')
  await workers.untilLoads(2, 2)

  cable.cut()
  await etcd.restartFromCopy()

  await until(
    'the second worker has stopped',
    () => workers.owned()['w2']?.length === 0 || undefined,
  )
  await workers.untilLoads(0, 4)
  expect(workers.overlaps()).toEqual([])
})
