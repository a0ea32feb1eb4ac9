import { start } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { accessText, withLimits } from '../../../testing/security/access.ts'
import { setUpApp, soon } from '../../../testing/index.ts'
import { memoryAudit } from '../../../testing/security/memory-audit.ts'
import type { NacosClient } from '../../../testing/protocols/nacos-client.ts'
import { setUpNacosGrpc } from '../../../testing/protocols/nacos-harness.ts'
import type { NacosHost } from './host.ts'
import { setUpNacos } from '../testing/calls.ts'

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
const hostsIn = ({ serviceInfo }: Readonly<Record<string, unknown>>) =>
  (serviceInfo as { hosts: NacosHost[] }).hosts
const portsIn = (body: Readonly<Record<string, unknown>>) => hostsIn(body).map(({ port }) => port)
const query = async (client: NacosClient) => portsIn(await client.ask('ServiceQueryRequest', WEB))
const pushed = async (client: NacosClient) => portsIn((await client.nextPush(NOTIFY)).body)

test('a connection has one instance or one batch of a service, until it closes', async () => {
  await using t = await setUpApp({ fronts: ['nacos'] })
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
  await using t = await setUpApp({ fronts: ['nacos'] })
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

test("an operator's update reaches subscribers, and holds through a reconnect", async () => {
  await using t = await setUpNacos()
  await using grpc = await setUpNacosGrpc(t)
  const [subscriber, old, next] = [await grpc.connect(), await grpc.connect(), await grpc.connect()]
  const hostsAfter = async (change: Promise<unknown>) => {
    await change
    await t.clock.advance(50)
    return hostsIn((await subscriber.nextPush(NOTIFY)).body)
  }
  const update = (fields: object) =>
    t.nacos('PATCH /v1/ns/instance', { ...WEB, ...at(1), ...fields })
  await subscriber.ask('SubscribeServiceRequest', SUBSCRIBE)
  await hostsAfter(old.ask('InstanceRequest', one(1)))
  const updated = [{ weight: 0.5, metadata: { lane: 'blue' } }]
  expect(await hostsAfter(update(updated[0] ?? {}))).toMatchObject(updated)
  expect(await hostsAfter(update({ enabled: false }))).toEqual([])
  await next.ask('InstanceRequest', one(1))
  await old.close()
  expect(await query(next)).toEqual([])
  expect(await hostsAfter(update({ enabled: true }))).toMatchObject(updated)
  expect((await hostsAfter(update({ metadata: {} })))[0]?.metadata).toEqual({})
})

test.each([
  ['InstanceRequest', one(1, 'deregisterInstance')],
  ['BatchInstanceRequest', batch([2])],
])('a deregistration by %s ends an update with enabled=false', async (type, body) => {
  await using t = await setUpNacos({ limits: { instancesMax: 3 } })
  await using grpc = await setUpNacosGrpc(t)
  const client = await grpc.connect()
  await client.ask('BatchInstanceRequest', batch([1, 2, 3]))
  await t.nacos('PUT /v1/ns/instance', { ...WEB, ...at(1), enabled: false })
  await expect(client.ask('BatchInstanceRequest', batch([2, 4]))).rejects.toThrow('instancesMax')
  expect(await query(client)).toEqual([2, 3])
  await client.ask(type, body)
  await client.ask('BatchInstanceRequest', batch([1, 2]))
  expect(await query(client)).toEqual([1, 2])
})

test.each(['PersistentInstanceRequest', 'InstanceRequest'])(
  'a persistent instance of %s outlasts its connection, and any other can deregister it',
  async (type) => {
    await using t = await setUpNacos()
    await using _ = start(t.persistent)
    await using grpc = await setUpNacosGrpc(t)
    const [first, second] = [await grpc.connect(), await grpc.connect()]
    const instance = { ...at(1), ephemeral: false, clusterName: 'east' }
    await first.ask(type, { ...one(1), instance })
    await first.ask('InstanceRequest', one(2))
    first.destroy()
    await until(
      'the ephemeral one is gone',
      async () => {
        await t.clock.advance(1_000)
        return t.ids().length === 1 || undefined
      },
      { everyMs: 1 },
    )
    expect(hostsIn(await second.ask('ServiceQueryRequest', WEB))).toMatchObject([instance])
    const ephemeral = { ...one(1), instance: { ...instance, ephemeral: true } }
    await expect(second.ask('InstanceRequest', ephemeral)).rejects.toThrow('is persistent')
    for (let times = 0; times < 2; times += 1)
      await second.ask(type, { ...one(1, 'deregisterInstance'), instance })
    expect([await query(second), t.persistent.counts().defined]).toEqual([[], 0])
  },
)

test('a subscriber is a watching consumer until its connection closes', async () => {
  await using t = await setUpApp({ fronts: ['nacos'] })
  await using grpc = await setUpNacosGrpc(t)
  const client = await grpc.connect({ labels: { module: 'naming', AppName: 'shop' } })
  const consumers = async () => (await t.api('GET /services/web/consumers')).body['consumers']
  await client.ask('SubscribeServiceRequest', SUBSCRIBE)
  await client.ask('SubscribeServiceRequest', SUBSCRIBE)
  expect(await consumers()).toMatchObject([
    { protocol: 'nacos', watching: true, services: [{ service: 'shop' }] },
  ])
  client.destroy()
  await soon('the subscription has ended', () => t.waiters.count === 0)
  expect(await consumers()).toMatchObject([{ protocol: 'nacos', watching: false }])
})

test('a restore leaves the instances and the subscriptions of connections', async () => {
  await using t = await setUpNacos()
  await using _ = start(t.persistent)
  await using grpc = await setUpNacosGrpc(t)
  const client = await grpc.connect()
  const pushes = (ports: number[]) =>
    until(
      `the list has ${ports.join()}`,
      async () => {
        await t.clock.advance(100)
        await t.catalog.clock.advance(100)
        const last = client.pushes.at(-1)
        return (last && portsIn(last.body).join() === ports.join()) || undefined
      },
      { everyMs: 1 },
    )
  const { bytes } = await t.api('GET /backup')
  await client.ask('InstanceRequest', one(1))
  await client.ask('PersistentInstanceRequest', one(2))
  await client.ask('SubscribeServiceRequest', SUBSCRIBE)
  await pushes([1, 2])
  const restored = t.api('POST /restore', { body: bytes })
  await pushes([1])
  expect((await restored).status).toBe(200)
})

test('a node that may lack instances sends no list, and pushes once it is complete', async () => {
  await using t = await setUpApp({ fronts: ['nacos'] })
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
  await using t = await setUpApp({ fronts: ['nacos'], access, auditLog })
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

test('a client that may not read a service gets no push of it, also if another client subscribes to it', async () => {
  const access = accessText({
    web: [{ area: 'services', prefix: 'web', may: 'write' }],
    db: [{ area: 'services', prefix: 'db', may: 'read' }],
  })
  await using t = await setUpApp({ fronts: ['nacos'], access })
  await using grpc = await setUpNacosGrpc(t)
  const [reader, stranger] = [
    await grpc.connect({ token: 'web' }),
    await grpc.connect({ token: 'db' }),
  ]
  await reader.ask('SubscribeServiceRequest', SUBSCRIBE)
  await expect(stranger.ask('SubscribeServiceRequest', SUBSCRIBE)).rejects.toThrow('403')
  await reader.ask('InstanceRequest', one(1))
  await t.clock.advance(500)
  expect(await pushed(reader)).toEqual([1])

  // Pushes arrive in order, so one of `web` would come before this one.
  await stranger.ask('SubscribeServiceRequest', { ...SUBSCRIBE, serviceName: 'db' })
  await t.clock.advance(500)
  expect((await stranger.nextPush(NOTIFY)).body).toMatchObject({ serviceInfo: { name: 'db' } })
  expect(t.waiters.count).toBe(2)
})
