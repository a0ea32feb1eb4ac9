import { expect, test } from 'vitest'
import { instanceOf, until, type Seen } from '@rollcall/runtime/testing'
import { begin, run } from '../../testing/run.ts'
import { events, refusal, standIn } from '../../testing/stand-in.ts'

const snapshot = {
  service: 'orders',
  env: 'prod',
  known: true,
  revision: 1,
  token: 't',
  protected: null,
  instances: [instanceOf()],
}
const change = {
  service: 'orders',
  env: 'prod',
  revision: 2,
  token: 'u',
  upserted: [instanceOf({ id: 'b', status: 'starting', heldSince: 1 })],
  removed: [{ zone: 'z1', id: 'a', reason: 'cancelled' }],
}
const stream = [
  { event: 'snapshot', data: snapshot },
  { event: 'snapshot', data: { ...snapshot, service: 'new', known: false, instances: [] } },
  { event: 'change', data: change },
  { event: 'resync', data: { reason: 'slow' } },
]

/** The command also asks for names like that of the unknown service. */
const watched = ({ path }: Seen) =>
  path.endsWith('/watch') ? events(...stream) : refusal(404, 'service_not_found')

test('watch prints existing instances, then changes, until it is stopped', async () => {
  await using registry = await standIn(watched)
  const filters = ['--status', 'up', '--meta', 'a=b', '--env', 'prod']

  const running = begin(['watch', 'orders', 'new', '--server', registry.url, ...filters])
  await until('all events came', () => running.out[5])
  running.stop()

  expect(await running.code).toBe(0)
  expect(running.out).toEqual([
    '* orders in prod: 1 instance',
    '= orders a z1 up http://h:80',
    '* new in prod: never seen here',
    '+ orders b z1 starting http://h:80 kept-by-protection',
    '- orders a z1 cancelled',
    '* starting over (slow)',
  ])
  expect(running.lifetimes).toEqual({ opened: 1, disposed: 1 })
  expect(registry.seen[0]).toMatchObject({
    path: '/registry/v1/watch',
    query: { service: 'new', status: 'up', 'metadata.a': 'b', env: 'prod' },
  })
})

test('watch --json prints one event per line', async () => {
  await using registry = await standIn(watched)

  const running = begin(['watch', 'orders', 'new', '--json', '--server', registry.url])
  await until('all events came', () => running.out[3])
  running.stop()
  await running.code

  expect(running.out.map((line) => JSON.parse(line) as unknown)).toEqual(
    stream.map(({ event, data }) => ({ kind: event, data })),
  )
})

test('fails if the registry rejects the watch permanently', async () => {
  await using registry = await standIn(() => refusal(401, 'unauthenticated'))
  expect(await run(['watch', 'orders', '--server', registry.url])).toMatchObject({
    code: 1,
    out: [],
    err: ['No: unauthenticated.'],
  })
})
