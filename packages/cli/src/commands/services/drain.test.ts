import { expect, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'

test('an instance stays drained through a restart, until undrain', async () => {
  await using registry = await openRegistry()
  const run = (line: string) => registry.run(`--env lab ${line}`.split(' '))
  const url = '/registry/v1/services/orders/instances/a?env=lab&zone=z'
  const body = { addresses: ['http://127.0.0.1:1'], status: 'starting' }
  const register = () => registry.t.app.inject({ method: 'PUT', url, body })
  await register()

  const drained = await run('drain orders a')
  await run('deregister orders a')
  const gone = await run('undrain orders a')
  const restarted = await register()
  const undrained = await run('undrain orders a')

  expect(drained.out).toEqual(['orders a in lab/z is drained; its status is out_of_service.'])
  expect(gone.code).toBe(3)
  expect(restarted.json()).toMatchObject({ status: 'out_of_service' })
  expect(undrained.out).toEqual(['orders a in lab/z is not drained; its status is starting.'])
})

test('a drain names another registration of the address, while that one gets traffic', async () => {
  await using registry = await openRegistry()
  const body = { addresses: ['http://192.0.2.7:80'] }
  for (const id of ['a', 'b'])
    await registry.t.api(`PUT /services/orders/instances/${id}`, { body })

  expect(await registry.run(['drain', 'orders', 'a'])).toMatchObject({
    code: 0,
    err: [expect.stringContaining('still gets traffic as orders b in default/z1')],
  })
  expect((await registry.run(['drain', 'orders', 'b'])).err).toEqual([])
})

test("a drain names the agent's instance of the port in another service, while that one is up", async () => {
  await using registry = await openRegistry()
  const register = (path: string, body: object) => registry.t.api(`PUT /services/${path}`, { body })
  const ofAgent = { hostname: 'web-1', tags: ['agent'] }
  const addresses = ['http://192.0.2.7:80']
  const machine = { ...ofAgent, addresses: [], metadata: { addresses: '192.0.2.7' } }
  await register('infra.machine/instances/web-1', machine)
  await register('shop/instances/web-1:80', { ...ofAgent, addresses, metadata: { bind: '::' } })
  await register('orders/instances/a', { addresses })

  expect(await registry.run(['drain', 'orders', 'a'])).toMatchObject({
    code: 0,
    err: [expect.stringContaining('also lists this port as shop web-1:80 in default/z1')],
  })
  const { body } = await registry.t.api('GET /explain?service=orders&id=a')
  expect(body).not.toHaveProperty('duplicates')
  expect(body).toHaveProperty('agentCopies', [
    { service: 'shop', zone: 'z1', id: 'web-1:80', status: 'up' },
  ])
  expect((await registry.run(['drain', 'shop', 'web-1:80'])).err).toEqual([])
  expect((await registry.run(['drain', 'orders', 'a'])).err).toEqual([])
})
