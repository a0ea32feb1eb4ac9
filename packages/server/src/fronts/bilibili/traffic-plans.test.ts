import { describe, expect, test } from 'vitest'
import { setUpApp } from '../../testing/index.ts'
import { LatestTimes } from './latest-times.ts'
import { bodyOf, encoded, type Params } from './testing/calls.ts'
import { parsePlans, TrafficPlans } from './traffic-plans.ts'

const CLIENTS = { sh001: { zones: { sh001: { weight: 10 }, sh002: { weight: 30 } } } }
const PLAN = JSON.stringify({ appid: 'web', env: 'default', clients: CLIENTS })
const NS = 1_700_000_000_000_000_000n

async function setUp() {
  const trafficPlans = new TrafficPlans()
  const t = await setUpApp({ fronts: ['bilibili'], trafficPlans })
  const get = async (path: string, params: Params) => {
    const query = encoded({ env: 'default', hostname: 'c', status: '1', ...params })
    return bodyOf(await t.ask(`GET /discovery/${path}?${query}`))
  }
  const latest = async () =>
    (await get('fetch', { appid: 'web' })).data['latest_timestamp'] as unknown as bigint
  return {
    ...t,
    trafficPlans,
    get,
    latest,
    /** Starts a poll for later changes, and resolves once it waits. */
    async wait() {
      const answer = get('polls', { appid: 'web', latest_timestamp: String(await latest()) })
      await t.untilWaiting(1)
      return { answer }
    },
  }
}

test('returns the plan with the app, in the format of the original', async () => {
  await using s = await setUp()
  s.register()
  s.trafficPlans.replace(parsePlans(PLAN))
  const { data } = await s.get('fetch', { appid: 'web' })
  expect(data['scheduler']).toEqual({ clients: CLIENTS })
  s.register({ service: 'api' })
  expect((await s.get('fetch', { appid: 'api' })).data).not.toHaveProperty('scheduler')
})

test('a change of a plan ends only the polls of its app', async () => {
  await using s = await setUp()
  s.register()
  s.register({ service: 'api' })
  const { answer } = await s.wait()
  const other = parsePlans(PLAN.replace('web', 'api'))
  s.trafficPlans.replace(other)
  s.trafficPlans.replace([...other, ...parsePlans(PLAN.replace('default', 'prod'))])
  expect(s.waiters.count).toBe(1)
  s.trafficPlans.replace(parsePlans(PLAN))
  const { data } = await answer
  expect(data['web']).toMatchObject({ scheduler: { clients: CLIENTS }, latest_timestamp: NS + 1n })
})

test('changes of plans and instances within one millisecond have different times', async () => {
  await using s = await setUp()
  const times: bigint[] = []
  const steps = [
    () => void s.register(),
    () => void s.trafficPlans.replace(parsePlans(PLAN)),
    () => void s.register({ id: 'b' }),
    () => void s.trafficPlans.replace([]),
    () => void s.register({ id: 'c' }),
  ]
  for (const step of steps) {
    step()
    times.push(await s.latest())
  }
  expect(times).toEqual([NS, NS + 1n, NS + 2n, NS + 3n, NS + 4n])
  s.clock.advanceNow(1)
  s.trafficPlans.replace(parsePlans(PLAN))
  expect(await s.latest()).toBe(NS + 1_000_000n)
})

test('identical plans do not count as a change', async () => {
  await using s = await setUp()
  s.register()
  expect(s.trafficPlans.replace(parsePlans(PLAN))).toBe(1)
  const before = await s.latest()
  expect(s.trafficPlans.replace(parsePlans(PLAN))).toBe(0)
  expect(await s.latest()).toBe(before)
})

test('a plan does not create its app', async () => {
  await using s = await setUp()
  s.trafficPlans.replace(parsePlans(PLAN))
  expect((await s.get('fetch', { appid: 'web' })).code).toBe(-404)
  s.clock.advanceNow(5)
  s.register()
  expect(await s.latest()).toBe(NS + 5_000_000n)
})

test('the time of an app with a plan still increases after its service was removed', () => {
  const times = new LatestTimes()
  const key = { env: 'default', service: 'web' }
  const none = { revision: 0, changedAtMs: 0, changedSeq: 0 }
  const one = { revision: 7, changedAtMs: 5, changedSeq: 0 }
  times.raise(key, 5)
  const first = times.of(key, one)
  const second = times.of(key, none)
  const third = times.of(key, { ...one, revision: 9 })
  expect([first, second, third]).toEqual([5_000_001n, 5_000_002n, 5_000_003n])
})

describe('a file', () => {
  test('contains one plan or several, with either name of the field', () => {
    const [one] = parsePlans(PLAN)
    expect(one?.key).toEqual({ env: 'default', service: 'web' })
    expect(parsePlans(`[${PLAN.replace('appid', 'app_id')}]`)).toEqual([one])
    expect(parsePlans('{"appid":"a b","env":"e","clients":{"上海":{"zones":{}}}}')).toEqual([
      { key: { env: 'e', service: 'a:_:00w:b' }, json: '{"clients":{"上海":{"zones":{}}}}' },
    ])
    expect(parsePlans('[]')).toEqual([])
  })

  test.each([
    ['invalid JSON', '{'],
    ['a number instead of an object', '1'],
    ['no appid', '{"env":"default","clients":{}}'],
    ['an invalid appid', '{"appid":"","env":"default","clients":{}}'],
    ['no env', '{"appid":"web","clients":{}}'],
    ['no clients', '{"appid":"web","env":"default"}'],
    ['an invalid zone', '{"appid":"web","env":"e","clients":{"":{"zones":{}}}}'],
    ['no zones', '{"appid":"web","env":"e","clients":{"z":{}}}'],
    [
      'the format of the original documentation',
      '{"appid":"web","env":"e","clients":[{"src":"a","dst":{"b":1}}]}',
    ],
    ['a weight below 0', '{"appid":"web","env":"e","clients":{"z":{"zones":{"z":{"weight":-1}}}}}'],
    ['two plans of an app', `[${PLAN},${PLAN}]`],
  ])('with %s is rejected', (_what, text) => {
    expect(() => parsePlans(text)).toThrow(Error)
  })
})
