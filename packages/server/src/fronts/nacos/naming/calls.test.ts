import { expect, test } from 'vitest'
import { accessText, withLimits } from '../../../testing/access.ts'
import { setUpApp, soon } from '../../../testing/index.ts'
import { memoryAudit } from '../../../testing/memory-audit.ts'
import type { NacosClient } from '../../../testing/nacos-client.ts'
import { setUpNacosGrpc } from '../../../testing/nacos-harness.ts'

const WEB = { namespace: 'public', groupName: 'DEFAULT_GROUP', serviceName: 'web' }
const SUBSCRIBE = { ...WEB, subscribe: true }
const NOTIFY = 'NotifySubscriberRequest'

const at = (port: number) => ({ ip: '10.0.0.1', port })
const one = (port: number, type = 'registerInstance') => ({ ...WEB, type, instance: at(port) })
const batch = (ports: number[]) => ({
  ...WEB,
  type: 'batchRegisterInstance',
  instances: ports.map(at),
})
const portsIn = ({ serviceInfo }: Readonly<Record<string, unknown>>) =>
  (serviceInfo as { hosts: { port: number }[] }).hosts.map(({ port }) => port)
const query = async (client: NacosClient) => portsIn(await client.ask('ServiceQueryRequest', WEB))
const pushed = async (client: NacosClient) => portsIn((await client.nextPush(NOTIFY)).body)

test('a connection has one instance or one batch of a service, until it closes', async () => {
  await using t = await setUpApp()
  await using grpc = await setUpNacosGrpc(t)
  const client = await grpc.connect()
  await client.ask('InstanceRequest', one(1))
  await client.ask('InstanceRequest', one(2))
  expect(await query(client)).toEqual([2])
  await client.ask('BatchInstanceRequest', batch([3, 4]))
  expect(await query(client)).toEqual([3, 4])
  expect(await client.ask('ServiceListRequest', { pageNo: 0, pageSize: 9 })).toMatchObject({
    count: 1,
    serviceNames: ['web'],
  })
  expect((await client.call('BatchInstanceRequest', batch([5, -1]))).body['errorCode']).toBe(400)
  expect(await query(client)).toEqual([3, 4])
  await client.ask('BatchInstanceRequest', batch([]))
  await client.ask('InstanceRequest', one(9, 'deregisterInstance'))
  expect(await query(client)).toEqual([])
  await client.ask('InstanceRequest', one(1))
  const { body } = await t.api('GET /services/web')
  expect(body['instances']).toMatchObject([{ connected: true, protocol: 'nacos' }])
  client.destroy()
  await soon('the instance is gone', () => t.ids().length === 0)
})

test('a subscriber gets its list after the subscription and after each change, but none for a reconnect', async () => {
  await using t = await setUpApp()
  await using grpc = await setUpNacosGrpc(t)
  const [subscriber, old, next] = [await grpc.connect(), await grpc.connect(), await grpc.connect()]
  await subscriber.ask('SubscribeServiceRequest', SUBSCRIBE)
  await t.clock.advance(500)
  expect(await pushed(subscriber)).toEqual([])
  await old.ask('InstanceRequest', one(1))
  await t.clock.advance(50)
  expect(await pushed(subscriber)).toEqual([1])
  await next.ask('InstanceRequest', one(1))
  await t.clock.advance(50)
  await next.ask('BatchInstanceRequest', batch([1, 2]))
  await t.clock.advance(50)
  expect(await pushed(subscriber)).toEqual([1, 2])
  expect(t.waiters.count).toBe(1)
  await subscriber.ask('SubscribeServiceRequest', { ...WEB, subscribe: false })
  expect(t.waiters.count).toBe(0)
})

test('a node that may lack instances sends no list, and pushes once it is complete', async () => {
  await using t = await setUpApp()
  await using grpc = await setUpNacosGrpc(t)
  const client = await grpc.connect()
  t.plane.core.completeness.startOver(0)
  expect((await client.call('SubscribeServiceRequest', SUBSCRIBE)).body['errorCode']).toBe(500)
  await t.clock.advance(600)
  await client.ask('InstanceRequest', one(1))
  await t.clock.advance(50)
  await expect(query(client)).rejects.toThrow('may lack instances')
  expect(client.pushes).toEqual([])
  t.plane.core.completeness.complete()
  await t.clock.advance(200)
  expect(await pushed(client)).toEqual([1])
})

test('rights, limits and the audit log apply', async () => {
  const rules = accessText({ web: [{ area: 'services', prefix: 'web', may: 'write' }] })
  const auditLog = memoryAudit()
  const access = withLimits(rules, { web: { instances: 2, watchers: 1 } })
  await using t = await setUpApp({ access, auditLog })
  await using grpc = await setUpNacosGrpc(t)
  const [client, other] = [
    await grpc.connect({ token: 'web' }),
    await grpc.connect({ token: 'web' }),
  ]
  const db = { serviceName: 'db' }
  await client.ask('BatchInstanceRequest', batch([1, 2]))
  await client.ask('BatchInstanceRequest', batch([2, 3]))
  expect(auditLog.lines.map(({ id, action }) => [id, action])).toEqual([
    ['10.0.0.1:1', undefined],
    ['10.0.0.1:2', undefined],
    ['10.0.0.1:3', undefined],
    ['10.0.0.1:1', 'cancel'],
  ])
  await expect(client.ask('BatchInstanceRequest', batch([2, 3, 4]))).rejects.toThrow('instances')
  await expect(client.ask('InstanceRequest', { ...one(1), ...db })).rejects.toThrow('403')
  await expect(client.ask('SubscribeServiceRequest', { ...SUBSCRIBE, ...db })).rejects.toThrow(
    '403',
  )
  await client.ask('SubscribeServiceRequest', SUBSCRIBE)
  await expect(other.ask('SubscribeServiceRequest', SUBSCRIBE)).rejects.toThrow('watchers')
  t.accessFile?.write(accessText({ web: [{ area: 'services', prefix: 'db', may: 'read' }] }))
  await t.clock.advance(1_000)
  await client.closed
  await soon('the subscription has ended', () => t.waiters.count === 0)
  t.run(31_000)
  expect(t.ids()).toEqual([])
})
