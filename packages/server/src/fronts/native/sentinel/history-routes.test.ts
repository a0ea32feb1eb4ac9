import { SentinelHistory, type SentinelRule, type SentinelRuleKind } from '@rollcall/protocol'
import { Value } from 'typebox/value'
import { expect, test } from 'vitest'
import { accessText, as, DayFolder, setUpApp } from '../../../testing/index.ts'

const HISTORY = 'GET /sentinel/apps/shop/metrics/history'

test('returns the stored calls only to a caller that may read the application', async () => {
  using folder = new DayFolder()
  const access = accessText({ shop: [{ area: 'sentinel', prefix: 'shop', may: 'read' }] })
  await using t = await setUpApp({ access, sentinelHistory: { store: folder.path } })
  folder.add(t.catalog.clock.wallMs() - 7_200_000, { resource: 'a_b' })
  const { body } = await t.api(`${HISTORY}?since=24h&resource=a|b&search=|`, as('shop'))
  expect(Value.Check(SentinelHistory, body)).toBe(true)
  expect(body).toMatchObject({
    source: 'folder',
    stepMs: 300_000,
    resources: [{ resource: 'a_b' }],
  })
  expect((await t.api(HISTORY, as('shop'))).body).toMatchObject({ stepMs: 10_000, total: 0 })
  expect((await t.api(HISTORY.replace('shop', 'db'), as('shop'))).status).toBe(403)
})

test('says that it has no source, and checks the range and the limit', async () => {
  await using t = await setUpApp()
  await t.catalog.catalog.sentinelRules.put({ app: 'shop', kind: 'system' }, [])
  const none = { app: 'shop', source: 'none', points: [], resources: [], changes: [] }
  expect((await t.api(HISTORY)).body).toMatchObject(none)
  const queries = ['since=1m', 'since=31d', 'since=59s', 'since=745h', 'since=x', 'limit=201']
  const answers = await Promise.all(queries.map((query) => t.api(`${HISTORY}?${query}`)))
  expect(answers.map(({ status }) => status)).toEqual([200, 200, 400, 400, 400, 413])
})

test('marks the changes of rules in the range, with the resources that they concern', async () => {
  using folder = new DayFolder()
  await using t = await setUpApp({ sentinelHistory: { store: folder.path } })
  const { clock, catalog } = t.catalog
  const put = async (kind: SentinelRuleKind, ...rules: SentinelRule[]) => {
    clock.bendWall(1_000)
    return catalog.sentinelRules.put({ app: 'shop', kind }, rules, { principal: 'ann' })
  }
  const changes = async (query = '') =>
    ((await t.api(HISTORY + query)).body as SentinelHistory).changes
  const names = async (query = '') =>
    (await changes(query)).map(({ kind, resources }) => [kind, ...resources].join(' '))
  const a = { resource: 'a', count: 1 }
  await put('flow', a, { resource: 'b|c', count: 1 })
  clock.bendWall(7_200_000)
  const { revision } = await put('flow', { resource: 'b|c', count: 2 }, { count: 1, resource: 'a' })
  const first = { at: clock.wallMs(), kind: 'flow', revision, principal: 'ann', resources: ['b_c'] }
  await put('system', { qps: 5 })
  await put('api', { apiName: 'v1', predicateItems: [{ pattern: '/v1' }] })
  await catalog.sentinelRules.remove({ app: 'shop', kind: 'flow' })
  await put('flow', a, { resource: 'x.*', regex: true, count: 1 })
  expect((await changes())[0]).toEqual(first)
  expect(await names()).toEqual(['flow b_c', 'system', 'api v1', 'flow a b_c', 'flow'])
  expect(await names('?resource=v1')).toEqual(['system', 'api v1', 'flow'])
  for (let count = 2; count <= 22; count++) await put('flow', { ...a, count })
  expect((await names()).slice(0, 4)).toEqual(['system', 'api v1', 'flow', 'flow a'])
  clock.bendWall(-3_600_000)
  expect(await names()).toEqual([])
})
