import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { checksOf as checkStatesOf } from '../instances/index.ts'
import { GONE_AFTER_MS, REMOVED_AFTER_MS } from './liveness.ts'
import { A, NODES, ORDERS, setUp } from './testing/set-up.ts'

const EXT = { Node: 'ext', Address: '10.8.0.1', NodeMeta: { rack: '4' } }

let t: Awaited<ReturnType<typeof setUp>>
let a: ReturnType<typeof t.by>

beforeEach(async () => {
  t = await setUp()
  a = t.a
})
afterEach(() => t[Symbol.asyncDispose]())

const checksOf = async (path: string) =>
  ((await a.read(path)) as { CheckID: string; Status: string; ServiceID: string }[]).map(
    ({ CheckID, Status, ServiceID }) => `${CheckID} ${Status} ${ServiceID}`.trim(),
  )
const passing = async () => ((await a.read('health/service/orders?passing')) as unknown[]).length
const sessions = async () =>
  ((await a.read('session/list')) as { Name: string }[]).map(({ Name }) => Name).sort()

test('all that agent/self names exists, also without a service', async () => {
  const self = (await a.read('agent/self')) as { Config: { NodeName: string; Version: string } }
  expect(self.Config).toMatchObject({ NodeName: A, Version: '1.8.0' })
  expect(await a.read(`catalog/node/${A}?dc=dc1`)).toMatchObject({
    Node: { Node: A, Address: A, Datacenter: 'dc1' },
    Services: {},
  })
  expect(await checksOf(`health/node/${A}`)).toEqual(['serfHealth passing'])
  await a.put('session/create', { Name: 'mine' })
  expect(await a.read(`session/node/${A}`)).toMatchObject([{ Name: 'mine', Node: A }])
  expect(await t.by('all', '10.1.0.2').read(`catalog/node/${A}`)).toBeNull()
})

describe('a node of catalog/register', () => {
  const register = (Service: string, more: object = {}, caller = a) =>
    caller.put('catalog/register', { ...EXT, Service: { Service, Port: 80 }, ...more })
  const addressOf = (service: string) =>
    [...t.plane.snapshot({ env: 'default', service }).own][0]?.record.content.addresses[0]

  test('exists before its first service and after its last, until it is deregistered', async () => {
    await a.put('catalog/register', EXT)
    const node = { Node: 'ext', Address: '10.8.0.1', Meta: { rack: '4' } }
    expect(await a.read('catalog/nodes?node-meta=rack:4')).toMatchObject([node])
    expect([await a.read('catalog/services'), await a.read(`health/service/${NODES}`)]).toEqual([
      {},
      [],
    ])
    await register('orders', { Node: 'other' })
    await a.put('catalog/deregister', { Node: 'other', ServiceID: 'orders' })
    expect(await a.read('catalog/node/OTHER')).toEqual({
      Node: expect.objectContaining({ ...node, Node: 'other' }) as unknown,
      Services: {},
    })
    for (const Node of ['EXT', 'other']) await a.put('catalog/deregister', { Node })
    expect(await a.read('catalog/nodes')).toEqual([])
  })

  test.each([
    ['a service', { Service: { Service: 'third' } }],
    ['no service', {}],
  ])('moves with all its services, by a call with %s', async (_what, more) => {
    const Check = { Name: 'c', ServiceID: 'orders', Definition: { TCP: `${A}:81` } }
    await register('orders', { Check })
    await register('pay')
    const moved = { Node: 'ext', Address: '10.8.0.2', NodeMeta: { rack: '5' }, ...more }
    const elsewhere = t.by('all', '10.2.0.1')
    expect((await elsewhere.put('catalog/register', moved)).text).toBe('true')
    await register('late', { SkipNodeUpdate: true })
    await t.pass(2_000)
    for (const name of ['orders', 'pay', 'late']) {
      expect(await a.read(`catalog/service/${name}`)).toMatchObject([
        { Address: '10.8.0.2', NodeMeta: { rack: '5' }, ServiceAddress: '' },
      ])
      expect([addressOf(name), t.stored(name)]).toEqual(['http://10.8.0.2:80', [`${name}:ext up`]])
    }
  })

  test('has checks that count for its services in every protocol', async () => {
    const ping = (Status: string) => ({ Name: 'ping', Notes: 'n', Status, Output: 'o' })
    await register('orders', { Check: ping('critical') })
    await t.pass(100)
    await register('pay')
    expect([t.stored(), t.stored('pay')]).toEqual([['orders:ext down'], ['pay:ext down']])
    const shown = { ...ping('critical'), Node: 'ext', CheckID: 'ping', ServiceID: '' }
    expect(await a.read('health/service/orders')).toMatchObject([{ Checks: [shown] }])
    expect(await a.read('health/state/any')).toMatchObject([shown])
    const { content } = t.plane.instance({ env: 'default', service: 'orders', id: 'orders:ext' })
      .instance.record
    expect(content.statusReason).toBe('the check "ping" of its node "ext" fails (o)')
    expect(checkStatesOf(content.persistence)).toMatchObject([{ id: 'ping', ofNode: 'ext' }])
    await a.put('catalog/register', { Node: 'ext', Check: ping('passing') })
    await t.pass(100)
    expect(await passing()).toBe(1)
    await a.put('catalog/register', { Node: 'ext', Check: ping('critical') })
    await a.put('catalog/deregister', { Node: 'ext', CheckID: 'ping' })
    await t.pass(100)
    expect([await checksOf('health/node/ext'), await passing()]).toEqual([[], 1])
  })

  test('stays as it is when any part of a call is refused', async () => {
    const Check = { Name: 'ping', Definition: { TCP: '10.7.0.1:1' } }
    expect((await register('orders', { Check })).text).toContain('--call-networks')
    const Service = { Service: 'orders', Tags: ['t'.repeat(100_000)] }
    expect((await register('orders', { Service, Check: { Name: 'ping' } })).status).toBe(413)
    expect(await a.read('catalog/nodes')).toEqual([])
  })

  test('is changed only with the right for nodes, and each team moves only its services', async () => {
    const [pay, ops] = [t.by('pay'), t.by('ops')]
    expect((await pay.put('catalog/register', EXT)).status).toBe(403)
    expect((await register('pay', { Check: { Name: 'ping' } }, pay)).status).toBe(403)
    await ops.put('catalog/register', EXT)
    expect((await register('pay', { Address: '10.6.6.6' }, pay)).status).toBe(403)
    expect(t.stored('pay')).toEqual([])
    await register('pay', { NodeMeta: null }, pay)
    expect(await pay.read('catalog/service/pay')).toMatchObject([{ NodeMeta: { rack: '4' } }])
    await ops.put('catalog/register', { ...EXT, Address: '10.8.0.2' })
    expect(addressOf('pay')).toBe('http://10.8.0.1:80')
  })

  test('is refused while a node of an earlier release runs', async () => {
    t.plane.registerSelf({ addresses: ['http://n1:1'], version: '0.3.0' })
    expect((await a.put('catalog/register', EXT)).text).toContain('finish the upgrade')
    await register('orders')
    expect((await a.put('catalog/deregister', { Node: 'ext', ServiceID: 'orders' })).text).toBe(
      'true',
    )
    expect(t.stored(NODES)).toEqual([])
  })
})

describe('the node of an agent', () => {
  test('has checks, which only its own machine reports, and leaves nothing behind', async () => {
    await a.put('agent/check/register', { Name: 'disk', TTL: '10s', Notes: 'n' })
    await a.register(ORDERS)
    expect(await a.read('agent/checks')).toMatchObject({ disk: { Notes: 'n', ServiceID: '' } })
    expect(Object.keys((await a.read('agent/services')) as object)).toEqual(['orders'])
    expect((await t.by('all', '10.1.0.2').put('agent/check/pass/disk')).status).toBe(500)
    expect(await passing()).toBe(0)
    await a.put('agent/check/pass/disk')
    await t.pass(2_000)
    expect(await checksOf(`health/node/${A}`)).toEqual(['disk passing', 'serfHealth passing'])
    expect(t.stored()).toEqual([`orders:${A} up`])
    await t.pass(12_000)
    expect(t.stored()).toEqual([`orders:${A} down`])
    await a.put('agent/check/deregister/disk')
    await t.pass(100)
    expect([t.stored(), t.stored(NODES)]).toEqual([[`orders:${A} up`], []])
  })

  test('is in maintenance before its first service', async () => {
    await a.put('agent/maintenance?enable=true&reason=why')
    expect(await a.read('agent/checks')).toMatchObject({ _node_maintenance: { Notes: 'why' } })
    await a.register(ORDERS)
    expect(t.stored()).toEqual([`orders:${A} out_of_service`])
    await a.put('agent/maintenance?enable=false')
    expect([t.stored(), t.stored(NODES)]).toEqual([[`orders:${A} up`], []])
  })

  test.each([
    [true, ['leader']],
    [false, ['own']],
  ])(
    'keeps what a tool writes back through the catalog, EnableTagOverride %s',
    async (EnableTagOverride, Tags) => {
      const Check = { TCP: `${A}:81`, Interval: '1s' }
      await a.register({ ...ORDERS, Tags: ['own'], Meta: { a: 'b' }, EnableTagOverride, Check })
      await t.by('all', '10.2.0.1').put('catalog/register', {
        Node: A,
        Address: '10.6.6.6',
        Service: { Service: 'orders', Tags: ['leader'] },
        Check: { CheckID: 'service:orders', ServiceID: 'orders', Status: 'passing' },
      })
      await t.pass(2_000)
      expect(await a.read('health/service/orders?passing')).toMatchObject([
        { Node: { Address: A }, Service: { Tags, Port: 80, Meta: { a: 'b' } } },
      ])
      t.targets.failing.add(81)
      await t.pass(2_000)
      expect(await passing()).toBe(0)
    },
  )

  test("follows the machine of Rollcall's agent, but not through a restart of that agent", async () => {
    await a.register(ORDERS)
    await a.put('session/create', { Name: 'default' })
    await a.put('session/create', { Name: 'untied', Checks: [] })
    t.machine('web-1')()
    const stop = t.machine('web-1')
    await t.pass(4_000)
    expect((await t.consul.endlessSessions()).map(({ name }) => name)).toEqual(['untied'])
    stop()
    await t.pass(GONE_AFTER_MS - 2_000)
    t.machine('web-1')
    await t.pass(4_000)
    expect([await passing(), await sessions()]).toEqual([1, ['default', 'untied']])
    stop()
    await t.pass(GONE_AFTER_MS + 4_000)
    expect([await passing(), t.stored(), await sessions()]).toEqual([
      0,
      [`orders:${A} down`],
      ['untied'],
    ])
    expect(await checksOf('health/state/any')).toEqual(['serfHealth critical'])
    expect((await a.put('session/create')).text).toContain('"web-1" is gone')
    t.machine('web-1')
    await t.pass(2_000)
    expect([await passing(), await checksOf('health/state/any')]).toEqual([
      1,
      ['serfHealth passing'],
    ])
  })

  test('ends with its services three days after its machine, and not while the node is deaf', async () => {
    await a.register(ORDERS)
    const stop = t.machine('web-1')
    await t.pass(4_000)
    t.readiness.block('test', 'starting')
    stop()
    await t.pass(GONE_AFTER_MS + 4_000)
    expect(t.stored()).toEqual([`orders:${A} up`])
    t.readiness.allow('test')
    await t.pass(90_000 + GONE_AFTER_MS + 4_000)
    expect(t.stored()).toEqual([`orders:${A} down`])
    t.clock.bendWall(REMOVED_AFTER_MS)
    await t.pass(2_000)
    expect([t.stored(), t.stored(NODES)]).toEqual([[], []])
  })

  test("follows no address that two machines have, and no report of lodastack's agent", async () => {
    await a.register(ORDERS)
    await t.by('all', '10.1.0.2').register({ Name: 'pay' })
    t.machine('web-1', `10.1.0.8,${A}`)
    t.machine('web-2', `10.1.0.9,${A}`)
    t.machine('web-3', '10.1.0.2', { tags: ['lodastack'] })
    await t.pass(4_000)
    expect(t.stored(NODES)).toEqual([])
  })
})

describe('a session', () => {
  const Check = { TTL: '10s', Status: 'passing' }
  const tied = { Name: 'tied', ServiceChecks: [{ ID: 'service:orders' }], LockDelay: '0s' }

  test.each([
    ['fails', 'agent/check/fail/service:orders', 0],
    ['lapses', 'agent/check/warn/service:orders', 11_000],
    ['is removed', 'agent/check/deregister/service:orders', 0],
    ['ends with its service', 'agent/service/deregister/orders', 0],
  ])('frees its lock when its check %s', async (_what, path, ms) => {
    await a.register({ ...ORDERS, Check })
    const { ID } = JSON.parse((await a.put('session/create', tied)).text) as { ID: string }
    await a.put('session/create', { Name: 'other' })
    await a.put(`kv/lock?acquire=${ID}`)
    await a.register({ ...ORDERS, Check, Tags: ['v2'] })
    await t.pass(3_000)
    expect(await a.read('kv/lock')).toMatchObject([{ Session: ID }])
    await a.put(path)
    await t.pass(ms + 2_000)
    expect(await sessions()).toEqual(['other'])
    expect(((await a.read('kv/lock')) as object[])[0]).not.toHaveProperty('Session')
  })

  test('needs a check that passes, and that its caller may read', async () => {
    await a.register({ ...ORDERS, Check: { TTL: '10s' } })
    expect((await a.put('session/create', tied)).text).toContain('is in critical state')
    await a.put('agent/check/pass/service:orders')
    expect((await t.by('pay').put('session/create', tied)).text).toContain('Missing check')
    expect((await a.put('session/create', { Checks: ['service:orders'] })).status).toBe(200)
  })

  test('ends with its node, by a caller that may end it', async () => {
    await a.put('session/create', { Name: 'on ext', Node: 'ext' })
    await t.by('pay').put('catalog/deregister', { Node: 'ext' })
    expect(await sessions()).toEqual(['on ext'])
    await a.put('catalog/deregister', { Node: 'ext' })
    expect(await sessions()).toEqual([])
  })
})
