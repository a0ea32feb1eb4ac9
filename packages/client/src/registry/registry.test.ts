import { hasCode, type RegisterBody } from '@rollcall/protocol'
import { seededRandom, silentLog } from '@rollcall/runtime'
import { FakeClock, instanceOf, StandIn, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { RollcallClient } from '../client.ts'
import { json, pathOf, problem, send } from '../testing/stand-in.ts'
import type { UpdateOptions } from './registered-instances.ts'
import { Registry } from './registry.ts'

const SERVICE = '/registry/v1/services/orders/instances/o-1'

/** A registry that lists one instance of each service, and refuses instances with the tag `bad`. */
async function setUp(listening: readonly string[] = ['http://10.0.0.1:80']) {
  const far = await StandIn.open((seen, response) => {
    const body = seen.body as RegisterBody
    if (pathOf(seen) === '/registry/v1/watch') {
      const service = new URL(seen.target, far.url).searchParams.get('service') ?? ''
      const data = {
        service,
        env: 'prod',
        instances: [instanceOf({ service, addresses: [far.url] })],
      }
      send(response, { event: 'snapshot', id: '1', data })
    } else if (pathOf(seen) === '/ping') response.end()
    else if (seen.method === 'DELETE') response.writeHead(204).end()
    else if (body.tags?.includes('bad')) problem(response, 400, { code: 'invalid_argument' })
    else json(response, 200, instanceOf({ ...body, id: 'o-1' }))
  })
  const clock = new FakeClock()
  const random = seededRandom(1)
  const client = new RollcallClient({ servers: [far.url], clock, random })
  const registry = new Registry({
    client,
    clock,
    random,
    log: silentLog,
    timeoutMs: 1_000,
    host: async () => ({
      hostname: 'h',
      address: '10.0.0.1',
      hasRemoteRegistry: false,
      probe: async (url) => listening.includes(url),
    }),
    signOffWith: () => ({ [Symbol.dispose]: () => {}, settled: async () => {} }),
  })
  return {
    far,
    clock,
    registry,
    sent: () => far.asked('PUT', SERVICE).map(({ body }) => body as RegisterBody),
    async [Symbol.asyncDispose]() {
      await registry.close()
      await far[Symbol.asyncDispose]()
    },
  }
}

test('changes only the named options of an instance', async () => {
  await using at = await setUp()
  const orders = await at.registry.register('orders', { port: 80, id: 'o-1', tags: ['blue'] })
  await orders.update({ status: 'down' })
  expect(at.sent().at(-1)).toMatchObject({
    addresses: ['http://10.0.0.1:80'],
    tags: ['blue'],
    status: 'down',
  })
})

test('register and update send every option that their type has', async () => {
  await using at = await setUp()
  const options: Required<UpdateOptions> = {
    hostname: 'other',
    version: '2',
    weight: 3,
    tags: ['blue'],
    metadata: { team: 'shop' },
    status: 'down',
    statusReason: 'no disk',
    ttlMs: 30_000,
  }
  const orders = await at.registry.register('orders', { port: 80, id: 'o-1', ...options })
  await orders.update({ ...options, weight: 4 })
  expect(at.sent()).toMatchObject([options, { ...options, weight: 4 }])
})

test('drops the reason for a status with the next status', async () => {
  await using at = await setUp()
  const orders = await at.registry.register('orders', { port: 80, id: 'o-1' })
  await orders.update({ status: 'down', statusReason: 'no disk' })
  await orders.update({ weight: 2 })
  await orders.update({ status: 'up' })
  const reasons = at.sent().map(({ statusReason }) => statusReason)
  expect(reasons).toEqual([undefined, 'no disk', 'no disk', undefined])
})

test('corrects the address of a service that listens on loopback after it has registered', async () => {
  const listening: string[] = []
  await using at = await setUp(listening)
  const orders = await at.registry.register('orders', { port: 80, id: 'o-1' })
  await orders.update({ version: '2' })
  await at.clock.advance(5_000)
  listening.push('http://[::1]:80')
  await at.clock.advance(2_000)
  await until('it is corrected', () => at.sent()[2])
  expect(at.sent()).toMatchObject([
    { addresses: ['http://10.0.0.1:80'] },
    { addresses: ['http://10.0.0.1:80'] },
    { addresses: ['http://[::1]:80'], version: '2', metadata: { 'rollcall.machine': 'h' } },
  ])
})

test('keeps an instance registered as it was when the registry refuses a change', async () => {
  await using at = await setUp()
  const orders = await at.registry.register('orders', { port: 80, id: 'o-1', tags: ['blue'] })
  const refused = await orders.update({ tags: ['bad'] }).catch((error: unknown) => error)
  expect(hasCode(refused, 'invalid_argument')).toBe(true)
  await until('the former content was sent again', () => at.sent().length === 3 || undefined)
  expect(at.sent().map(({ tags }) => tags)).toEqual([['blue'], ['bad'], ['blue']])
})

test('does not register a cancelled instance again when it is updated', async () => {
  await using at = await setUp()
  const orders = await at.registry.register('orders', { port: 80, id: 'o-1' })
  await orders.cancel()
  await expect(orders.update({ status: 'up' })).rejects.toMatchObject({
    code: 'instance_not_found',
  })
  expect(at.sent()).toHaveLength(1)
})

test('closes after the work in a group has ended', async () => {
  await using at = await setUp()
  const events: string[] = []
  const working = at.registry
    .work('g', { run: () => {} })
    .then(() => events.push('the work has ended'))
  await at.registry.close()
  events.push('closed')
  await working
  expect(events).toEqual(['the work has ended', 'closed'])
  await expect(at.registry.work('g', { run: () => {} })).rejects.toThrow('closed')
})

test('uses the last list after the end, so that requests in progress can finish', async () => {
  await using at = await setUp()
  const { address } = await at.registry.service('billing').pick()
  await at.registry.close()
  expect((await at.registry.service('billing').pick()).address).toBe(address)
  const closed = { code: 'unavailable', message: 'This client was closed.' }
  await expect(at.registry.service('other').pick()).rejects.toMatchObject(closed)
  await expect(at.registry.register('orders', { port: 80 })).rejects.toMatchObject(closed)
})

test('calls a listener with the current list, also if another one throws', async () => {
  await using at = await setUp()
  const billing = at.registry.service('billing')
  billing.on('change', () => {
    throw new Error('a bug of the program')
  })
  await billing.pick()
  const lists: number[] = []
  billing.on('change', (instances) => lists.push(instances.length))
  await until('it has the list', () => lists.length === 1 || undefined)
  expect(lists).toEqual([1])
})

test.each(['/ping', 'ping'])('sends a request to %j of an instance', async (path) => {
  await using at = await setUp()
  expect((await at.registry.service('billing').fetch(path)).status).toBe(200)
  expect(at.far.asked('GET', '/ping')).toHaveLength(1)
})

test.each([
  ['or ders', { port: 80 }, '"or ders" is not a valid service name.'],
  ['orders', { port: 80, id: '../x' }, '"../x" is not a valid id.'],
  ['orders', { address: 'localhost:80' }, '"localhost:80" is not a valid address.'],
  ['orders', { address: 'http://h:99999' }, 'has the port 99999'],
  ['orders', { port: 0 }, '"port" must be a number from 1 to 65535, not 0.'],
  ['orders', {}, 'register("orders") needs a "port" or an "address".'],
])('rejects register(%j, %j) without a request', async (service, options, message) => {
  await using at = await setUp()
  await expect(at.registry.register(service, options)).rejects.toMatchObject({
    code: 'invalid_argument',
    message: expect.stringContaining(message),
  })
  expect(at.far.seen).toEqual([])
})
