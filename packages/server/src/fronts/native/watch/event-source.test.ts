import { HEADERS } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { openWatch, setUpApp, soon, type AppSetUp } from '../../../testing/index.ts'

const BROWSER = { accept: 'text/event-stream', 'sec-fetch-site': 'same-origin' }
const SDK = { ...BROWSER, [HEADERS.client]: 'sdk' }

async function setUp({ isStarting = true, ...options }: AppSetUp & { isStarting?: boolean } = {}) {
  const t = await setUpApp(options)
  const { port } = await t.listen()
  if (isStarting) t.readiness.block('instances', 'they are being loaded')
  return Object.assign(t, {
    watch: (query: string, headers: Record<string, string> = BROWSER) =>
      openWatch(port, query, headers),
  })
}

test('keeps the stream of an EventSource open until the node is ready', async () => {
  await using t = await setUp()
  await using watch = await t.watch('service=web')
  expect([watch.status, t.waiters.count]).toEqual([200, 1])
  const comments = () =>
    watch
      .text()
      .split('\n')
      .filter((line) => line.startsWith(':')).length
  await soon('the first comment comes', () => comments() === 1)
  await t.clock.advance(15_000)
  await soon('the second comment comes', () => comments() === 2)

  t.register()
  t.readiness.allow('instances')
  expect(await watch.next()).toMatchObject({ event: 'snapshot', data: { service: 'web' } })
  t.register({ id: 'b' })
  await t.clock.advance(1_000)
  expect(await watch.next()).toMatchObject({ event: 'change' })
  expect(t.waiters.count).toBe(1)
})

test('releases a waiting stream when the client disconnects or the node stops', async () => {
  await using t = await setUp()
  const gone = await t.watch('service=web')
  await gone[Symbol.asyncDispose]()
  await soon('the client is forgotten', () => t.waiters.count === 0)

  await using watch = await t.watch('service=web')
  t.waiters.drain()
  expect(await watch.next()).toEqual({ event: 'bye', data: { reason: 'shutting_down' } })
  await watch.ended
  expect(t.waiters.count).toBe(0)
})

test.each([true, false])(
  'ends the stream with a retry delay after a temporary error (starting: %s)',
  async (isStarting) => {
    await using t = await setUp({ isStarting, limits: { watchersMax: 1 } })
    await using first = await t.watch('service=web')
    await using second = await t.watch('service=web')
    await second.ended
    expect([first.status, second.status, second.text()]).toEqual([200, 200, 'retry: 5000\n\n'])

    t.waiters.drain()
    await using third = await t.watch('service=web')
    await third.ended
    expect([third.status, third.text()]).toEqual([200, 'retry: 1000\n\n'])
  },
)

test('rejects a permanent error with its status, after a start with the next request', async () => {
  await using t = await setUp({ isStarting: false })
  const status = async (query: string) => {
    await using watch = await t.watch(query)
    return watch.status
  }
  expect([await status('service=web&x=1'), await status(''), await status('ns=none')]).toEqual([
    400, 400, 404,
  ])

  t.readiness.block('instances', 'they are being loaded')
  await using early = await t.watch('ns=none')
  expect(early.status).toBe(200)
  t.readiness.allow('instances')
  await early.ended
  expect(early.text()).toMatch(/retry: 1000\n\n$/)
})

test('the SDK and clients other than browsers get 503, to try another node', async () => {
  await using t = await setUp()
  for (const headers of [SDK, { accept: 'text/event-stream' }, {}]) {
    await using watch = await t.watch('service=web', headers)
    expect([watch.status, watch.headers['retry-after']]).toEqual([503, '1'])
  }
  expect(t.waiters.count).toBe(0)
})
