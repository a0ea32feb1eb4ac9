import { silentLog, start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { MARKS, type Level } from '../bridges/memory/marks.ts'
import { WorkingMemory } from '../bridges/memory/working-memory.ts'
import { createMemoryRoom } from '../node/memory.ts'
import { createMetrics } from '../telemetry/index.ts'
import { FakeHeap } from '../testing/fake-heap.ts'
import { setUpApp, type Answer } from '../testing/index.ts'
import { PUTS, settled, WAYS, type Line } from '../testing/ways-to-write.ts'

const LIMIT_BYTES = 10_000_000

async function setUp() {
  const [heap, clock] = [new FakeHeap(), new FakeClock()]
  const metrics = createMetrics({ ofProcess: false })
  const workingMemory = new WorkingMemory(LIMIT_BYTES)
  let running: AsyncDisposable | undefined
  const app = await setUpApp({
    memoryOf: (planes) => {
      const parts = { heap, clock, metrics, cluster: { members: () => [] }, log: silentLog }
      const room = createMemoryRoom({ ...planes, ...parts, workingMemory })
      running = start(room)
      return room
    },
  })
  app.cluster.hidesOthers = true
  const call = (...[line, body]: Line) =>
    settled(app, app.ask(line.replace(' ~', ' /registry/v1'), { body }))
  return {
    heap,
    metrics,
    call,
    async fillTo(level: Level) {
      heap.liveBytes = MARKS[level] * LIMIT_BYTES
      await clock.advance(3_000)
    },
    async accepts(...lines: readonly Line[]) {
      for (const line of lines) {
        const { status, text } = await call(...line)
        expect([line, text, status]).toEqual([line, text, expect.toBeOneOf([200, 201, 204])])
        // Some protocols report a failure, or a lock that is taken, with the status 200.
        expect([line, text]).not.toEqual([line, expect.stringMatching(/^false|memory/)])
      }
    },
    async refuses(...lines: readonly Line[]) {
      for (const line of lines) expectRefusal(await call(...line), line)
    },
    async [Symbol.asyncDispose]() {
      await running?.[Symbol.asyncDispose]()
      await app[Symbol.asyncDispose]()
    },
  }
}

function expectRefusal({ status, text }: Answer, line: Line): void {
  expect([line, text]).toEqual([line, expect.stringMatching(/node n1 has .*memory/)])
  // bilibili, the article and Sentinel have the code of an error only in the body.
  const hasCodeInBody = /\/discovery\/|\/api\/register|\/registry\/machine/.test(line[0])
  expect(status).toBeOneOf(hasCodeInBody ? [200] : [500, 503])
}

test.for(Object.entries(WAYS))(
  '%s: full memory refuses a new instance last, and keeps the others',
  async ([, { register, renew = register, cancel }]) => {
    await using t = await setUp()
    await t.fillTo('leases')
    await t.accepts(register('1'))
    await t.fillTo('instances')
    await t.refuses(register('2'))
    await t.accepts(register('1'), renew('1'), cancel('1'))
  },
)

const nacos = (key: string, value: string): Line => [
  `POST /nacos/v1/cs/configs?dataId=${key}&group=g&content=${value}`,
]

test.for([...Object.entries(PUTS), ['Nacos', [nacos]] as const])(
  '%s: full memory refuses keys that grow, until there is room again',
  async ([name, [put]]) => {
    await using t = await setUp()
    await t.accepts(put('a', '123'))
    await t.fillTo('data')
    await t.refuses(put('b', '1'), put('a', '1234'))
    if (!name.includes('cas')) await t.accepts(put('a', '321'))
    await t.fillTo('high')
    await t.accepts(put('b', '1'))
  },
)

test('a leak of keys stops resources, but neither leases nor locks', async () => {
  await using t = await setUp()
  await t.accepts(['POST ~/namespaces', { name: 'pay', kind: 'leaf' }])
  await t.fillTo('data')
  const { id: lease } = (await t.call('POST ~/leases', { ttlMs: 60_000 })).body
  const { ID } = (await t.call('PUT /v1/session/create', {})).body as { ID: string }
  await t.accepts(
    ['POST ~/locks/job/acquire', { owner: 'a', lease }],
    [`PUT /v1/kv/leader?acquire=${ID}`, 'a'],
    ['POST /lease/grant?ttl=60&name=pay'],
  )
  await t.refuses(
    ['POST ~/namespaces', { name: 'hr', kind: 'leaf' }],
    ['POST ~/resources/thing?ns=pay', { properties: { name: 'a' } }],
    [`PUT /v1/kv/large?acquire=${ID}`, 'x'.repeat(2_000)],
  )
  await t.accepts(['DELETE ~/namespaces/pay'])
  expect((await t.metrics.text()).match(/^rollcall_memory_\S+"(data|leases)".*/gm)).toEqual([
    'rollcall_memory_full{growth="data"} 1',
    'rollcall_memory_full{growth="leases"} 0',
    'rollcall_memory_refusals_total{growth="data"} 3',
    'rollcall_memory_refusals_total{growth="leases"} 0',
  ])
})

test('without room for new leases, those that exist are renewed, and take over locks', async () => {
  await using t = await setUp()
  const session = async () => (await t.call('PUT /v1/session/create', {})).body['ID'] as string
  const [first, second] = [await session(), await session()]
  const { id: lease } = (await t.call('POST ~/leases', { ttlMs: 60_000 })).body as { id: number }
  const lock: Line = ['POST ~/locks/job/acquire', { owner: 'a', lease }]
  const { token } = (await t.call(...lock)).body
  await t.accepts([`PUT /v1/kv/leader?acquire=${first}`, 'a'])
  await t.fillTo('instances')
  await t.refuses(
    ['POST ~/leases', { ttlMs: 60_000 }],
    ['PUT /v1/session/create', {}],
    ['POST ~/locks/new/acquire', { owner: 'a', lease }],
    [`PUT /v1/kv/new?acquire=${first}`, 'a'],
  )
  await t.accepts(
    lock,
    [`POST ~/leases/${lease}/keepalive`],
    [`PUT /v1/session/renew/${second}`],
    [`PUT /v1/kv/leader?release=${first}`, 'a'],
    [`PUT /v1/kv/leader?acquire=${second}`, 'a longer name'],
    ['GET ~/kv/leader'],
    ['POST ~/locks/job/release', { owner: 'a', token }],
    [`PUT /v1/session/destroy/${first}`],
    [`DELETE ~/leases/${lease}`],
  )
})

test('while memory is full, a change adds no version to the history', async () => {
  await using t = await setUp()
  await t.accepts(['PUT ~/kv-retention?prefix=a', { versions: 5 }], ['PUT ~/kv/a', 'one'])
  await t.fillTo('data')
  await t.accepts(['PUT ~/kv/a', '12'], ['PUT ~/kv/a', '1'])
  const { versions } = (await t.call('GET ~/kv-history/a')).body
  expect(versions).toMatchObject([{ bytes: 1 }, { bytes: 3 }])
})

test.for(['', '?ns=pay'])('a restore%s that does not fit changes nothing', async (query) => {
  await using t = await setUp()
  const properties = { name: 'a', note: 'x'.repeat(50_000) }
  await t.accepts(
    ['POST ~/namespaces', { name: 'pay', kind: 'leaf' }],
    ['POST ~/resources/thing?ns=pay', { properties }],
  )
  const restore: Line = [`POST ~/restore${query}`, (await t.call('GET ~/backup')).text]
  await t.accepts(['PUT ~/kv/later', 'x'])
  t.heap.liveBytes = 0.84 * LIMIT_BYTES
  await t.refuses(restore)
  await t.accepts(['GET ~/kv/later'])
  t.heap.liveBytes = 0.8 * LIMIT_BYTES
  await t.accepts(restore)
})
