import { pause, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { runEtcdEngine } from '../../../testing/etcd/etcd-engines.ts'
import { askEtcd, EtcdMembers } from '../../../testing/etcd/etcd-members.ts'
import { startGrpcProxy } from '../../../testing/etcd/grpc-proxy.ts'
import type { EtcdEngine } from '../index.ts'
import { etcdLease } from '../keyspace.ts'

async function setUp(members = 3) {
  const etcd = await EtcdMembers.start({ members })
  onTestFinished(() => etcd[Symbol.asyncDispose]())
  const proxy = await startGrpcProxy(etcd.endpoints)
  onTestFinished(async () => await proxy[Symbol.asyncDispose]())
  const [url = ''] = etcd.endpoints
  return {
    direct: () => runEtcdEngine({ url, prefix: '/p', node: 'direct' }),
    proxied: (node = 'n1') => runEtcdEngine({ url: proxy.url, prefix: '/p', node }),
    secondsInEtcd: async ({ id }: { id: number }) =>
      Number((await askEtcd(url, 'lease/timetolive', { ID: etcdLease(1, id) }))['grantedTTL']),
  }
}

const untilNoLease = (engine: EtcdEngine) =>
  until('all have expired', async () => (await engine.snapshot()).leases.length === 0 || undefined)

test('only a node behind grpc-proxy leaves expiry to etcd, and reports that', async () => {
  const t = await setUp()
  const [direct, proxied] = [await t.direct(), await t.proxied()]

  expect(await t.secondsInEtcd(await proxied.leases.grant({ ttlMs: 60_000 }))).toBe(60)
  expect(await t.secondsInEtcd(await direct.leases.grant({ ttlMs: 60_000 }))).toBe(1_000_060)
  expect(proxied.status().cluster?.isBehindGrpcProxy).toBe(true)
  expect(direct.status().cluster?.isBehindGrpcProxy).toBe(false)
})

test('behind grpc-proxy, leases with and without a margin live while two nodes renew them, and then expire', async () => {
  const t = await setUp()
  const [direct, one, other] = [await t.direct(), await t.proxied(), await t.proxied('n2')]
  const leases = [
    await one.leases.grant({ ttlMs: 6_000 }),
    await direct.leases.grant({ ttlMs: 6_000 }),
  ]
  await direct.close()

  for (const node of [one, one, other, one, other, other, one, other]) {
    expect(await node.leases.keepAlive(leases.map(({ id }) => id))).toEqual(leases)
    await pause(systemClock, 800)
  }

  await untilNoLease(one)
})

test('behind grpc-proxy, a node renews a thousand leases at once', async () => {
  // The proxy has one stream to etcd, whose renewals a follower would forward one by one.
  const engine = await (await setUp(1)).proxied()
  const leases = []
  while (leases.length < 1_000) {
    const grants = Array.from({ length: 50 }, () => engine.leases.grant({ ttlMs: 600_000 }))
    leases.push(...(await Promise.all(grants)))
  }
  const ids = leases.map(({ id }) => id)

  expect(await engine.leases.keepAlive(ids)).toEqual(leases)
  expect(await engine.leases.keepAlive(ids)).toEqual(leases)
})
