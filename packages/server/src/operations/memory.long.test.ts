import { silentLog, start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { MARKS, type Level } from '../bridges/memory/marks.ts'
import { WorkingMemory } from '../bridges/memory/working-memory.ts'
import { createMemoryRoom } from '../node/memory.ts'
import { createMetrics } from '../telemetry/index.ts'
import { FakeHeap } from '../testing/fake-heap.ts'
import { accessText, as, setUpApp, type Answer, type AppSetUp } from '../testing/index.ts'
import { base64, PUTS, settled, WAYS, type Line } from '../testing/routes/ways-to-write.ts'

const LIMIT_BYTES = 10_000_000

async function setUp(more: AppSetUp = {}, limitBytes = LIMIT_BYTES) {
  const [heap, clock] = [new FakeHeap(), new FakeClock()]
  const metrics = createMetrics({ ofProcess: false })
  const workingMemory = new WorkingMemory(limitBytes)
  let running: AsyncDisposable | undefined
  const app = await setUpApp({
    fronts: 'all',
    ...more,
    memoryOf: (planes) => {
      const parts = { heap, clock, metrics, cluster: { members: () => [] }, log: silentLog }
      const room = createMemoryRoom({ ...planes, ...parts, workingMemory })
      running = start(room)
      return room
    },
  })
  app.cluster.hidesOthers = true
  let principal: string | undefined
  const call = (...[line, body]: Line) => {
    const who = principal === undefined ? {} : as(principal)
    return settled(app, app.ask(line.replace(' ~', ' /registry/v1'), { ...who, body }))
  }
  return {
    actAs(name: string) {
      principal = name
    },
    session: async () => (await call('PUT /v1/session/create', {})).body['ID'] as string,
    lease: async () => (await call('POST ~/leases', { ttlMs: 60_000 })).body['id'] as number,
    /** Repeats a write until it is refused. */
    async leak(lineOf: (count: number) => Line) {
      let count = 0
      while (count < 200 && (await call(...lineOf(count))).status < 300) count += 1
      expectRefusal(await call(...lineOf(count)), lineOf(count))
    },
    heap,
    metrics,
    call,
    async fillTo(level: Level) {
      heap.liveBytes = MARKS[level] * limitBytes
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
  '%s: full memory refuses new keys and large growth, until there is room again',
  async ([name, [put]]) => {
    await using t = await setUp()
    await t.accepts(put('a', '123'))
    await t.fillTo('data')
    await t.refuses(put('b', '1'), put('a', 'x'.repeat(5_000)))
    if (!name.includes('cas')) await t.accepts(put('a', '321'), put('a', '1234'))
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
    [`PUT /v1/kv/large?acquire=${ID}`, 'x'.repeat(5_000)],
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
  await using t = await setUp({}, 10_000)
  const [first, second] = [await t.session(), await t.session()]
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

test.for(['data', 'instances'] as const)('coordination works at the mark for %s', async (level) => {
  await using t = await setUp()
  await t.accepts(['PUT ~/kv/counter', '9'])
  await t.fillTo(level)
  const [session, other, lease] = [await t.session(), await t.session(), await t.lease()]
  const raftd = (await t.call('POST /lease/grant?ttl=60&name=pay')).text.match(/\d+/)?.[0] ?? ''
  const put = { key: 'workers/b', valueBase64: base64('b'), lease }
  await t.accepts(
    ['PUT ~/kv/counter', '10'],
    [`PUT ~/kv/workers/a?lease=${lease}`, 'a'],
    ['POST ~/txn', { then: [{ put }, { put: { key: 'counter', valueBase64: base64('100') } }] }],
    ['POST ~/locks/job/acquire', { owner: 'a', lease }],
    [`POST /lease/keepalive/${raftd}?key=k&data=v`],
    // The semaphore of Consul.
    [`PUT /v1/kv/slots/${session}?acquire=${session}`, ''],
    ['PUT /v1/kv/slots/.lock?cas=0', session],
    [`PUT /v1/kv/slots/${other}?acquire=${other}`, ''],
    ['PUT /v1/kv/slots/.lock', session + other],
    // The failovers of Patroni and Vault.
    [`PUT /v1/kv/service/db/members/a?acquire=${session}`, '{}'],
    ['PUT /v1/kv/service/db/history', '[]'],
    [`PUT /v1/kv/vault/core/lock?acquire=${session}`, 'id'],
    ['PUT /v1/txn', [{ KV: { Verb: 'set', Key: 'vault/core/leader/id', Value: base64('{}') } }]],
  )
  await t.refuses(
    ['PUT /v1/kv/plain', 'a'],
    ['PUT /v1/kv/service/web/config', 'a'],
    ['PUT /v1/kv/workers/plain', 'a'],
    ['POST ~/txn', { then: [{ put }], otherwise: [{ put: { key: 'plain', valueBase64: '' } }] }],
    [`POST /lease/keepalive/${raftd}?key=large&data=${'x'.repeat(5_000)}`],
  )
})

type Holders = Readonly<{ session: string; lease: number }>

const LEAKS: Readonly<Record<string, (count: number, holders: Holders) => Line>> = {
  'keys with a lease': (n, { lease }) => [`PUT ~/kv/pay/${n}/x?lease=${lease}`, 'x'.repeat(4_000)],
  'keys with a session': (n, { session }) => [`PUT /v1/kv/pay/${n}?acquire=${session}`, 'x'],
  'a value that grows': (n) => ['PUT ~/kv/pay/log', 'x'.repeat(4_000 * (n + 1))],
  sessions: () => ['PUT /v1/session/create', {}],
}

test.for(Object.entries(LEAKS))(
  'a team that leaks %s does not stop the locks of another',
  async ([, lineOf]) => {
    const rulesOf = (prefix: string) =>
      (['keys', 'coordination'] as const).map((area) => ({ area, prefix, may: 'write' as const }))
    const access = accessText({ pay: rulesOf('pay'), hr: rulesOf('hr') })
    await using t = await setUp({ access, token: 'root' }, 1_000_000)
    t.actAs('pay')
    await t.accepts(['PUT ~/kv/pay/log', ''])
    const holders = { session: await t.session(), lease: await t.lease() }
    await t.fillTo('instances')
    await t.leak((count) => lineOf(count, holders))

    t.actAs('hr')
    const [session, lease] = [await t.session(), await t.lease()]
    await t.accepts(
      [`PUT /v1/kv/hr/slots/a?acquire=${session}`, ''],
      ['PUT /v1/kv/hr/slots/.lock?cas=0', session],
      [`PUT ~/kv/hr/worker?lease=${lease}`, 'a'],
      ['POST ~/locks/hr/acquire', { owner: 'a', lease }],
    )
  },
)

test('the refusal says how much the keys take, and names none', async () => {
  await using t = await setUp()
  const large = 'x'.repeat(600_000)
  await t.accepts(...['a', 'b', 'c'].map((key): Line => [`PUT ~/kv/secret/${key}`, large]))
  await t.accepts(['DELETE ~/kv/secret/c'])
  await t.fillTo('data')
  const { text } = await t.call('PUT ~/kv/new', 'x')
  expect(text).toContain('It holds 2 keys with 1 MiB; delete keys')
  expect(text).not.toContain('secret')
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
