import { status as STATUS } from '@grpc/grpc-js'
import { deferred, pause, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { contentOf, doAll, put } from '../../../testing/engine-contract/storage.ts'
import { etcdOfFile, runEtcdEngine } from '../../../testing/etcd/etcd-engines.ts'
import { askEtcd, EtcdMembers } from '../../../testing/etcd/etcd-members.ts'
import { EtcdProxy } from '../../../testing/etcd/etcd-proxy.ts'
import { METHODS } from '../client/methods.ts'
import type { EtcdEngine } from '../index.ts'
import { etcdLease } from '../keyspace.ts'

const NO_ANSWER = { code: STATUS.UNAVAILABLE, details: 'etcdserver: request timed out' }
const etcd = etcdOfFile('expiry')

async function grantWithKey(engine: EtcdEngine, ttlMs = 2_000) {
  const lease = await engine.leases.grant({ ttlMs })
  await doAll(engine, put('held', '', lease.id))
  return lease
}

const untilExpired = (engine: EtcdEngine) =>
  until('the key has expired', async () => !('held' in (await contentOf(engine))) || undefined)

/** Starts a node that reaches etcd through a proxy, and stalls before the call that contains `text`. */
async function stalledAt(path: string, text = '') {
  const { url } = etcd
  const prefix = etcd.newPrefix()
  const proxy = await EtcdProxy.before(url)
  onTestFinished(() => proxy[Symbol.asyncDispose]())
  const { promise: stalled, resolve } = deferred()
  proxy.decide = (call) => {
    if (call.path !== path || !call.bytes.includes(text)) return 'pass'
    proxy.decide = () => NO_ANSWER
    resolve()
    return 'keep'
  }
  const first = await runEtcdEngine({ url: proxy.url, prefix })
  const lease = await grantWithKey(first)
  await stalled
  const second = await runEtcdEngine({ url, prefix, node: 'n2' })
  return { proxy, first, second, lease }
}

test('a renewal saves an expiring lease, and the late write of a stalled node changes nothing', async () => {
  const { proxy, second, lease } = await stalledAt(METHODS.txn.path, '2000.00')
  expect((await second.snapshot()).leases).toEqual([lease])

  expect(await second.leases.keepAlive([lease.id])).toEqual([lease])
  await proxy.letThrough()
  proxy.decide = () => 'pass'

  const sentMs = systemClock.monotonicMs()
  expect(await second.leases.keepAlive([lease.id])).toEqual([lease])
  await untilExpired(second)
  expect(systemClock.monotonicMs() - sentMs).toBeGreaterThanOrEqual(lease.ttlMs)
})

test('a renewal of an expired lease is refused, and by then its keys are gone', async () => {
  const { second, lease } = await stalledAt(METHODS.revoke.path)

  expect(await second.leases.keepAlive([lease.id])).toEqual([undefined])
  expect(await contentOf(second)).toEqual({})
})

test('another node finishes the expiry that a dead node has begun', async () => {
  const { first, second, lease } = await stalledAt(METHODS.revoke.path)
  await first.close()

  await untilExpired(second)
  expect(await second.leases.timeToLive(lease.id)).toBeUndefined()
})

test('another node takes over from a node whose checks fail, although it still reaches etcd', async () => {
  const { second, lease } = await stalledAt(METHODS.revoke.path)

  await untilExpired(second)
  expect(await second.leases.timeToLive(lease.id)).toBeUndefined()
})

test('etcd ends the leases that are granted or restored beside a node of an earlier release', async () => {
  const { url } = etcd
  let hasOldNode = true
  const engine = await runEtcdEngine({
    url,
    prefix: etcd.newPrefix(),
    needsEtcdExpiry: () => hasOldNode,
  })
  const { id } = await grantWithKey(engine, 60_000)
  const secondsInEtcd = async () => {
    const ID = etcdLease(engine.status().generation, id)
    return Number((await askEtcd(url, 'lease/timetolive', { ID }))['grantedTTL'])
  }
  const restore = async () => engine.restore(await engine.snapshot(), new AbortController().signal)
  expect(await secondsInEtcd()).toBe(60)

  hasOldNode = false
  await restore()
  expect(await secondsInEtcd()).toBe(1_000_060)

  hasOldNode = true
  await restore()
  expect(await secondsInEtcd()).toBe(60)
})

test('a lease expires although the node that granted it is gone, and no node has run since', async () => {
  const place = { url: etcd.url, prefix: etcd.newPrefix() }
  const first = await runEtcdEngine(place)
  const { id } = await grantWithKey(first)
  await first.close()

  const second = await runEtcdEngine({ ...place, node: 'n2' })

  await untilExpired(second)
  expect(await second.leases.timeToLive(id)).toBeUndefined()
})

test('a restored lease expires', async () => {
  const engine = await runEtcdEngine({ url: etcd.url, prefix: etcd.newPrefix() })
  const { id } = await grantWithKey(engine)

  await engine.restore(await engine.snapshot(), new AbortController().signal)

  await untilExpired(engine)
  expect(await engine.leases.keepAlive([id])).toEqual([undefined])
})

test('a lease expires while etcd is full', async () => {
  const full = await EtcdMembers.start({ members: 1 })
  onTestFinished(() => full[Symbol.asyncDispose]())
  const [url = ''] = full.endpoints
  const engine = await runEtcdEngine({ url, prefix: '/full' })
  await grantWithKey(engine)

  await askEtcd(url, 'maintenance/alarm', { action: 'ACTIVATE', alarm: 'NOSPACE', memberID: '1' })

  await expect(doAll(engine, put('more', ''))).rejects.toMatchObject({ code: 'engine_full' })
  await untilExpired(engine)
})

test('after a pause of etcd for longer than the ttl, a client has time to renew', async () => {
  const paused = await EtcdMembers.start({ members: 1 })
  onTestFinished(() => paused[Symbol.asyncDispose]())
  const engine = await runEtcdEngine({ url: paused.endpoints[0] ?? '', prefix: '/paused' })
  const lease = await grantWithKey(engine, 6_000)
  await until('the node checks the leases', async () => {
    const { leases } = await askEtcd(paused.endpoints[0] ?? '', 'lease/leases', {})
    return (leases as unknown[]).length === 2 || undefined
  })

  paused.members[0]?.signal('SIGSTOP')
  await pause(systemClock, lease.ttlMs + 1_000)
  paused.members[0]?.signal('SIGCONT')
  await pause(systemClock, lease.ttlMs / 3)

  expect(await engine.leases.keepAlive([lease.id])).toEqual([lease])
  await untilExpired(engine)
})
