import { TcpProxy, until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { etcdOfFile, runEtcdEngine } from '../../../testing/etcd/etcd-engines.ts'
import { EtcdProxy } from '../../../testing/etcd/etcd-proxy.ts'
import { METHODS } from '../client/methods.ts'
import type { EtcdEngine } from '../index.ts'
import { etcdLease } from '../keyspace.ts'

const etcd = etcdOfFile('distant')

async function grantMany(engine: EtcdEngine, count: number, ttlMs: number) {
  const leases = []
  while (leases.length < count) {
    const grants = Array.from({ length: 50 }, () => engine.leases.grant({ ttlMs }))
    leases.push(...(await Promise.all(grants)))
  }
  return leases
}

test('a node that is 400 ms from etcd renews a thousand leases at once', async () => {
  await using cable = await TcpProxy.open(new URL(etcd.url).host)
  const engine = await runEtcdEngine({ url: cable.url, prefix: etcd.newPrefix() })
  const leases = await grantMany(engine, 1_000, 600_000)

  cable.delayMs = 200

  expect(await engine.leases.keepAlive(leases.map(({ id }) => id))).toEqual(leases)
})

test('a node reports a lag for as long as it cannot end an overdue lease', async () => {
  const proxy = await EtcdProxy.before(etcd.url)
  onTestFinished(() => proxy[Symbol.asyncDispose]())
  const engine = await runEtcdEngine({ url: proxy.url, prefix: etcd.newPrefix() })
  const lagMs = () => engine.status().cluster?.expiryLagMs ?? 0
  const ofLease = METHODS.revoke.serialize({ ID: etcdLease(1, 7) })
  proxy.decide = ({ path, bytes }) =>
    path === METHODS.revoke.path && bytes.equals(ofLease) ? 'keep' : 'pass'
  await engine.leases.grant({ ttlMs: 2_000, id: 7 })

  await until('the lag grows', () => lagMs() > 3_000 || undefined)
  proxy.decide = () => 'pass'

  await until('the lease ends', async () => !(await engine.leases.timeToLive(7)) || undefined)
  await until('the lag is over', () => lagMs() === 0 || undefined)
  expect((await engine.snapshot()).leases).toEqual([])
})
