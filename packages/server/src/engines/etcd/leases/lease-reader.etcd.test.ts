import { status as STATUS } from '@grpc/grpc-js'
import { expect, onTestFinished, test } from 'vitest'
import { etcdOfFile, runEtcdEngine } from '../../../testing/etcd/etcd-engines.ts'
import { EtcdProxy, type ProxiedCall } from '../../../testing/etcd/etcd-proxy.ts'
import { askEtcd } from '../../../testing/etcd/etcd-members.ts'
import { METHODS } from '../client/methods.ts'

const NO_ANSWER = { code: STATUS.UNAVAILABLE, details: 'etcdserver: request timed out' }
const etcd = etcdOfFile('look')

async function setUp() {
  const { url } = etcd
  const prefix = etcd.newPrefix()
  const proxy = await EtcdProxy.before(url)
  onTestFinished(() => proxy[Symbol.asyncDispose]())
  const engine = await runEtcdEngine({ url: proxy.url, prefix })
  onTestFinished(() => {
    proxy.decide = () => 'pass'
  })
  const lease = await engine.leases.grant({ ttlMs: 60_000 })
  const record = `${prefix}/!lease/1/${lease.id}`
  const isRead = ({ path, bytes }: ProxiedCall) =>
    path === METHODS.txn.path && bytes.includes(record)
  return { engine, proxy, lease, record, url, isRead }
}

test('does not confirm a renewal without a majority', async () => {
  const { engine, proxy, lease, isRead } = await setUp()
  proxy.decide = (call) => (isRead(call) ? NO_ANSWER : 'pass')
  await expect(engine.leases.keepAlive([lease.id])).rejects.toMatchObject({ code: 'unavailable' })
  proxy.decide = () => 'pass'
  expect(await engine.leases.keepAlive([lease.id])).toEqual([lease])
})

test('confirms a renewal whose read has failed at three members during an election', async () => {
  const { engine, proxy, lease, isRead } = await setUp()
  let failures = 0
  proxy.decide = (call) => (isRead(call) && (failures += 1) <= 3 ? NO_ANSWER : 'pass')
  expect(await engine.leases.keepAlive([lease.id])).toEqual([lease])
})

test('reports a lease as ended even if a member that lags behind has renewed it', async () => {
  const { engine, lease, record, url } = await setUp()
  await askEtcd(url, 'kv/deleterange', { key: Buffer.from(record).toString('base64') })
  expect(await engine.leases.keepAlive([lease.id])).toEqual([undefined])
})

test('repeats a renewal after a change of the leader', async () => {
  const { engine, proxy, lease, isRead } = await setUp()
  let looks = 0
  const laterTerm = (answer: Buffer) => {
    // The header is the first field, and the term is its last byte.
    const at = 1 + (answer[1] ?? 0)
    answer[at] = (answer[at] ?? 0) + 1
    return answer
  }
  proxy.decide = (call) => {
    if (!isRead(call)) return 'pass'
    looks += 1
    return looks === 1 ? { alter: laterTerm } : 'pass'
  }
  expect(await engine.leases.keepAlive([lease.id])).toEqual([lease])
  expect(looks).toBe(2)
})

test('concurrent renewals share one read', async () => {
  const { engine, proxy, lease } = await setUp()
  const leases = [lease]
  for (let more = 0; more < 9; more += 1) leases.push(await engine.leases.grant({ ttlMs: 9_000 }))
  let looks = 0
  proxy.decide = ({ path, bytes }) => {
    if (path === METHODS.txn.path && bytes.includes('!lease/')) looks += 1
    return 'pass'
  }
  expect(await engine.leases.keepAlive(leases.map(({ id }) => id))).toEqual(leases)
  expect(looks).toBeLessThan(leases.length)
})
