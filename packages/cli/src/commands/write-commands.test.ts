import type { Registration } from '@rollcall/client'
import { expect, test } from 'vitest'
import { instanceOf, until, type Seen } from '@rollcall/runtime/testing'
import { begin, run } from '../testing/run.ts'
import { refusal, standIn, type Answer } from '../testing/stand-in.ts'

/** Accepts every register and cancel. */
function acceptAll({ method, body, path }: Seen): Answer {
  if (method !== 'PUT') return { status: 204 }
  const id = decodeURIComponent(path.split('/').at(-1) ?? '')
  return { status: 201, body: instanceOf({ ...(body as object), id }) }
}

test('cancel removes an instance, also if the node does not tell who is affected', async () => {
  await using registry = await standIn(({ method }) =>
    method === 'DELETE' ? { status: 204 } : refusal(403, 'forbidden'),
  )
  const where = ['--server', registry.url, '--env', 'prod', '--zone', 'z1']

  expect(await run(['cancel', 'orders', 'h:80', ...where])).toMatchObject({
    code: 0,
    out: ['Cancelled orders h:80.'],
  })
  expect(registry.seen[0]).toMatchObject({
    method: 'DELETE',
    path: '/registry/v1/services/orders/instances/h%3A80',
    query: { env: 'prod', zone: 'z1' },
  })
  const { text } = await run(['cancel', 'orders', 'h:80', ...where, '--json'])
  expect(JSON.parse(text)).toEqual({ cancelled: { service: 'orders', id: 'h:80' } })
})

test('exits with 3 if the instance to cancel does not exist', async () => {
  await using registry = await standIn(() => refusal(404, 'instance_not_found'))
  expect(await run(['cancel', 'orders', 'a', '--server', registry.url])).toMatchObject({
    code: 3,
    err: ['No: instance_not_found.'],
  })
})

test('protection sends the action and prints the result', async () => {
  await using registry = await standIn(() => ({
    status: 200,
    body: { protected: null, forbidden: true },
  }))

  const { code, out } = await run(['protection', 'orders', 'forbid', '--server', registry.url])

  expect(code).toBe(0)
  expect(out).toEqual(['Protection of orders is forbidden. It keeps no instance now.'])
  expect(registry.seen[0]).toMatchObject({
    method: 'POST',
    path: '/registry/v1/services/orders/protection',
    body: { action: 'forbid' },
  })
})

test('a second process of a machine registers under its port', async () => {
  const addresses = new Map<string, readonly string[]>()
  await using registry = await standIn((seen) => {
    const id = decodeURIComponent(seen.path.split('/').at(-1) ?? '')
    if (seen.method === 'PUT') addresses.set(id, (seen.body as Registration['body']).addresses)
    if (seen.method !== 'GET') return acceptAll(seen)
    const held = addresses.get(id)
    return held
      ? { status: 200, body: instanceOf({ id, addresses: [...held] }) }
      : refusal(404, 'instance_not_found')
  })
  for (const port of [8080, 8081, 8080]) {
    const address = `http://127.0.0.1:${port}`
    const running = begin(['register', 'orders', '--address', address, '--server', registry.url])
    await until('it is registered', () => running.out[0])
    running.stop()
    await running.code
  }
  expect(Object.fromEntries(addresses)).toEqual({
    'this-machine': ['http://127.0.0.1:8080'],
    'this-machine:8081': ['http://127.0.0.1:8081'],
  })
})

test('register sends all options, prints one line, and cancels when it is stopped', async () => {
  await using registry = await standIn(acceptAll)
  const content =
    '--address http://h:80 --address grpc://h:81 --hostname h --version 2 --weight 5 --tag x ' +
    '--tag y --meta a=b --meta c=d=e --status starting --ttl 30s --env prod'

  const running = begin([
    'register',
    'orders',
    'h:80',
    '--server',
    registry.url,
    ...content.split(' '),
  ])
  await until('it was registered', () => running.out[0])
  running.stop()

  expect(await running.code).toBe(0)
  expect(running.out).toEqual(['Registered orders h:80 in prod/z1 at node n1, with a ttl of 30 s.'])
  expect(running.err).toEqual([])
  expect(running.lifetimes).toEqual({ opened: 1, disposed: 1 })
  expect(registry.seen.map(({ method }) => method)).toEqual(['PUT', 'DELETE'])
  expect(registry.seen[0]?.query).toEqual({ env: 'prod' })
  expect(registry.seen[0]?.body).toEqual({
    addresses: ['http://h:80', 'grpc://h:81'],
    hostname: 'h',
    version: '2',
    weight: 5,
    tags: ['x', 'y'],
    metadata: { a: 'b', c: 'd=e' },
    status: 'starting',
    ttlMs: 30_000,
    session: expect.any(Number) as number,
  })
})

test('register uses the hostname as id and omits options that are not given', async () => {
  await using registry = await standIn(acceptAll)

  const running = begin(['register', 'orders', '--json', '--server', registry.url])
  const line = await until('it was registered', () => running.out[0])
  running.stop()

  expect(await running.code).toBe(0)
  expect(JSON.parse(line)).toMatchObject({ service: 'orders', id: 'this-machine', home: 'n1' })
  expect(registry.seen[0]?.path).toBe('/registry/v1/services/orders/instances/this-machine')
  expect(Object.keys(registry.seen[0]?.body as object).sort()).toEqual(['addresses', 'session'])
})

test.each([
  ['invalid_argument', 400, 2],
  ['forbidden', 403, 1],
])('register exits if the registry rejects it with %s', async (code, status, exitCode) => {
  await using registry = await standIn(() => refusal(status, code))

  const ended = await run(['register', 'orders', 'a', '--server', registry.url])

  expect(ended).toMatchObject({ code: exitCode, out: [], err: [`No: ${code}.`] })
})

test('register waits for an unavailable registry and prints a warning', async () => {
  let ready = false
  await using registry = await standIn((seen) =>
    ready ? acceptAll(seen) : refusal(503, 'not_ready', 'Starting.'),
  )

  const running = begin(['register', 'orders', 'a', '--server', registry.url])
  const warning = await until('it printed a warning', () => running.err[0])
  ready = true
  await until('it was registered', () => running.out[0])
  running.stop()

  expect(await running.code).toBe(0)
  expect(warning).toBe('No registry server is available, retrying: Starting.')
})
