import { escapeName } from '@rollcall/protocol'
import { deferred } from '@rollcall/runtime'
import { FakeClock, StandIn, until } from '@rollcall/runtime/testing'
import { SeriesStore } from '@rollcall/sentinel'
import { expect, test } from 'vitest'
import { WAIT_MS, type ChartQuery } from './chart.ts'
import { growthOf, labelsOf, patternsOf } from './promql.ts'
import { QueryCharts } from './query-charts.ts'

const [HOUR, DAY] = [3_600_000, 86_400_000]
const NOON = Date.parse('2026-12-24T12:00:00Z')
const S = NOON / 1_000

type Form = Readonly<Record<string, string>> & { readonly query: string }
type Reply = readonly [status: number, body: unknown]

const found = (...result: unknown[]): Reply => [200, { data: { result } }]
const total = (resource: string, calls: number) => ({
  metric: { resource },
  value: [S, `${calls}`],
})
const steps = (shown: string | undefined, ...values: [number, string][]) => ({
  metric: { shown },
  values,
})

async function setUp(reply: (form: Form) => Reply | Promise<Reply>) {
  const forms: Form[] = []
  const server = await StandIn.open(({ body, path }, response) => {
    const form = { query: '', path, ...Object.fromEntries(new URLSearchParams(String(body))) }
    forms.push(form)
    void Promise.resolve(reply(form)).then(([status, answer]) =>
      response.writeHead(status).end(JSON.stringify(answer)),
    )
  })
  const clock = new FakeClock(NOON + 65_000)
  const url = `${server.url.replace('//', '//ann:hidden@')}/prom?key=hidden`
  const charts = new QueryCharts(await SeriesStore.open({ url }, { option: '', clock }), clock)
  return {
    server,
    forms,
    clock,
    read: (query: Partial<ChartQuery> = {}, app = 'shop') =>
      charts.read(app, { sinceMs: HOUR, limit: 20, ...query }),
    /** Runs the slices that follow a jump of the clock. */
    async withTurns<T>(work: Promise<T>): Promise<T> {
      const turn = () => Promise.race([work, clock.advance(0).then(() => undefined)])
      return until('the work has ended', turn, { everyMs: 1 })
    },
    async [Symbol.asyncDispose]() {
      charts[Symbol.dispose]()
      await server[Symbol.asyncDispose]()
    },
  }
}

test('ranks the resources, and joins the coarse steps of a day with the newest fine ones', async () => {
  const answers: Readonly<Record<string, Reply>> = {
    'query passed_5m': found(total('/pay', 5), total('cart', 6), total('idle', 0)),
    'query blocked': found(total('/pay', 2)),
    'query lost_seconds': found({ metric: {}, value: [S, '36'] }),
    'query_range passed_5m': found(
      steps('/pay', [S - 300, '5'], [S, '99']),
      steps(undefined, [S - DAY / 1_000 + 300, '6'], [S - 600, 'NaN'], [S - 300, '1']),
    ),
    'query_range completed_5m': found(steps('/pay', [S - 300, '4'])),
    'query_range failed_5m': found(steps('/pay', [S - 300, '3'])),
    'query_range response_seconds_5m': found(steps('/pay', [S - 300, '0.05'])),
    'query_range blocked': found(steps('/pay', [S - 300, '99'], [S + 300, '2'], [S + 600, '99'])),
  }
  await using t = await setUp(({ path = '', query }) => {
    const name = /sentinel_(\w+)_total/.exec(query)?.[1]
    return answers[`${path.replace('/prom/api/v1/', '')} ${name}`] ?? found()
  })
  const busy = {
    at: NOON - 600_000,
    passed: 5,
    blocked: 0,
    failed: 3,
    completed: 4,
    responseMs: 12.5,
  }
  const running = { at: NOON, passed: 0, blocked: 2, failed: 0, completed: 0, responseMs: 0 }
  const oldest = { at: NOON - DAY, passed: 6, blocked: 0, failed: 0, completed: 0, responseMs: 0 }
  expect(await t.read({ sinceMs: DAY, limit: 1 })).toEqual({
    from: NOON - DAY,
    to: NOON + 300_000,
    stepMs: 300_000,
    points: [oldest, { ...busy, passed: 6 }, running],
    resources: [{ resource: '/pay', points: [busy, running] }],
    total: 2,
    lostSeconds: 36,
  })
  const exact = { nocache: '1', latency_offset: '1ms' }
  const ranking = expect.stringMatching(/^sum by \(resource\).*\{app="shop"\}\[86100s\]/)
  expect(t.forms[0]).toMatchObject({ ...exact, query: ranking, time: `${S - 300}` })
  const shown = expect.stringMatching(/^sum by \(shown\).*\[300s\].*"resource", "\(\/pay\)"\)\)$/)
  const newest = { start: `${S}`, end: `${S + 900}`, step: '300' }
  expect(t.forms.at(-2)).toMatchObject({ ...exact, ...newest, query: shown })
  const lost = expect.stringContaining('[86700s]')
  expect(t.forms.at(-1)).toMatchObject({ query: lost, time: `${S + 300}` })
})

test('ranks by the calls of each day, since counters may restart in a week', async () => {
  await using t = await setUp(() => found())
  await t.read({ sinceMs: 2 * DAY + HOUR / 2 })
  const ranges = t.forms
    .filter(({ query }) => query.startsWith('sum by (resource)') && query.includes('passed'))
    .map(({ query, time }) => [Number(time) - S, /\[(\d+)s/.exec(query)?.[1]])
  expect(ranges).toEqual([
    [-88_200, '86400'],
    [-1_800, '86400'],
    [1_800, '3600'],
  ])
})

test('subtracts the last value before a range, or its least value if that is lower', () => {
  const series = { stepMs: 10_000, idleMs: 60_000 } as Parameters<typeof growthOf>[2]
  expect(growthOf('m', 10_000, series)).toBe(
    '(last_over_time(m[10s]) - ((last_over_time(m[61s] offset 10s) <= min_over_time(m[10s])) or min_over_time(m[10s])))',
  )
})

test('keeps names as text, and queries short', () => {
  const query = { resource: 'a"}\\\n\uFFFD\uD800', search: ' .* (x .*' }
  expect(labelsOf(escapeName('my "shop"'), query)).toBe(
    String.raw`{app="my \"shop\"",resource="a\"}\\\n\ufffd\ufffd",resource=~"(?is).*\\.\\*.*",resource=~"(?is).*\\(x.*"}`,
  )
  expect(patternsOf(['a.b', '[c]'])).toEqual([String.raw`(a\.b|\[c\])`])
  expect(patternsOf([])).toEqual(['()'])
  expect(patternsOf(Array.from({ length: 20 }, () => 'r'.repeat(1_000)))).toHaveLength(3)
})

test('counts each call once if the names need several queries', async () => {
  const [a, b] = ['a'.repeat(6_000), 'b'.repeat(6_000)]
  await using t = await setUp(({ query, step }) => {
    if (!query.includes('passed')) return found()
    if (!step) return found(total(a, 1), total(b, 2))
    const nameOf = (name: string) => (query.includes(name) ? name : undefined)
    return found(steps(nameOf(a), [S, '1']), steps(nameOf(b), [S, '2']))
  })
  expect(await t.read()).toMatchObject({
    points: [{ passed: 3 }],
    resources: [{ points: [{ passed: 2 }] }, { points: [{ passed: 1 }] }],
  })
})

test('shares a result between equal requests, and returns the last one while the store is slow', async () => {
  let gate = deferred()
  await using t = await setUp(() => gate.promise.then(() => found(total('/pay', 1))))
  const late = async () => {
    const reading = t.read()
    await t.clock.advance(WAIT_MS)
    return reading
  }
  expect(await late()).toMatchObject({ total: 0, incomplete: expect.any(String) })
  await t.clock.advance(10_000)
  gate.resolve()
  const [first] = await t.withTurns(Promise.all([t.read(), t.read()]))
  await t.clock.advance(3_000 + 4 * 12_500 - 1)
  expect([await t.read(), t.forms.length]).toEqual([first, 8])
  gate = deferred()
  await t.clock.advance(1)
  expect(await late()).toEqual({ ...first, incomplete: expect.any(String) })
  gate.resolve()
  expect([(await t.withTurns(t.read())).incomplete, t.forms.length]).toEqual([undefined, 16])
  for (const other of [{ limit: 1 }, { search: 'p' }, { resource: 'p' }]) await t.read(other)
  expect(t.forms).toHaveLength(40)
})

test('runs four queries at a time, and gives up the oldest of too many charts', async () => {
  const gate = deferred()
  await using t = await setUp(() => gate.promise.then(() => found()))
  const reads = Array.from({ length: 64 }, (_, at) => t.read({}, `app${at}`))
  await until('four queries run', () => t.forms[3])
  void t.read()
  expect(await reads[0]).toHaveProperty('incomplete')
  await until('the next query runs', () => t.forms[4])
  const apps = t.forms.map(({ query }) => /app\d+/.exec(query)?.[0])
  expect(new Set(apps)).toEqual(new Set(['app0', 'app1', 'app2', 'app3', 'app4']))
})

test.each<[Reply | undefined, RegExp]>([
  [[401, ''], /401\. Check the credentials/],
  [[403, ''], /403\. Check the credentials/],
  [[422, { error: `${'q'.repeat(999)} too many samples` }], /422 \(q{283} too many samples\)/],
  [[200, '<html>'], /200, and without a result.*before \/api\/v1\/query/],
  [[500, { data: { result: [] } }], /500, and without a result/],
  [undefined, /\/prom failed \(.*ECONNREFUSED.*Check that the store runs/],
])('says what to do after the answer %#, without a secret', async (reply, advice) => {
  let next = reply
  await using t = await setUp(() => next ?? found())
  if (!reply) await t.server[Symbol.asyncDispose]()
  const failure = { code: 'store_failed', message: expect.stringMatching(advice) }
  await expect(t.read()).rejects.toMatchObject(failure)
  await expect(t.read()).rejects.not.toThrow('hidden')
  next = undefined
  await t.clock.advance(3_000)
  if (reply) expect(await t.read()).toMatchObject({ total: 0 })
})
