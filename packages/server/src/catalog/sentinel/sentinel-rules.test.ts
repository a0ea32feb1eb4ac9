import { expect, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { lastingContent } from '../backup/lasting-content.ts'
import type { Catalog } from '../catalog.ts'
import { SENTINEL_RULE_LIMITS } from '../limits.ts'

const FLOW = { app: 'team/shop', kind: 'flow' } as const
const limit = (count: number) => [{ resource: 'a', count }]
/** About 16 KB for each rule. */
const large = (count: number, length: number) =>
  Array.from({ length }, (_, at) => ({ resource: String(at).padEnd(16_000, 'x'), count }))

/** The first limit of each version, the newest first. */
const story = ({ sentinelRules }: Catalog): unknown[] =>
  sentinelRules.history(FLOW).map(({ rules }) => rules?.[0]?.['count'] ?? 'removed')

test('equal rules keep their revision, and a compare names the actual one', async () => {
  await using t = await setUpCatalog()
  const rules = t.catalog.sentinelRules
  const { revision, stored } = await rules.put(FLOW, limit(1), { ifRevision: 0 })
  expect(await rules.put(FLOW, [{ count: '1', id: null, resource: 'a' }])).toMatchObject({
    stored,
    hasChanged: false,
  })
  await expect(rules.put(FLOW, limit(2), { ifRevision: 0 })).rejects.toMatchObject({
    code: 'revision_conflict',
    details: { expected: 0, actual: revision },
  })
  await rules.put(FLOW, [], { ifRevision: revision })
  expect([rules.apps(), rules.get(FLOW.app, 'flow')?.rules]).toEqual([[FLOW.app], []])
  await rules.remove(FLOW)
  expect([rules.apps(), rules.of(FLOW.app).size]).toEqual([[], 0])
})

test('of the nodes that write rules at one revision, only one succeeds', async () => {
  await using t = await setUpCatalog()
  await using other = await t.another('n2')
  const writes = [t, other, t, other].map(({ catalog }, at) =>
    catalog.sentinelRules.put(FLOW, limit(at), { ifRevision: 0 }),
  )
  const results = Promise.allSettled(writes)
  await t.clock.advance(100)
  expect((await results).filter(({ status }) => status === 'fulfilled')).toHaveLength(1)
  expect(story(other.catalog)).toHaveLength(1)
})

test('a node with an old view does not take replaced rules for the current ones', async () => {
  await using t = await setUpCatalog()
  const rules = t.catalog.sentinelRules
  await rules.put(FLOW, limit(1))
  t.engine.pauseWatches()
  const value = Buffer.from(JSON.stringify(limit(2)))
  await t.engine.commit({ compares: [], then: [{ kind: 'put', key: 's/team%2Fshop/flow', value }] })
  const written = rules.put(FLOW, limit(1))
  await t.clock.advance(10)
  t.engine.resumeWatches()
  await written
  expect(story(t.catalog)).toEqual([1, 2, 1])
})

test('a rollback returns to rules and to removals, once for each idempotency key', async () => {
  await using t = await setUpCatalog()
  const rules = t.catalog.sentinelRules
  const { revision } = await rules.put(FLOW, limit(1))
  await expect(rules.rollback(FLOW)).rejects.toMatchObject({ code: 'key_not_found' })
  await rules.put(FLOW, limit(2))
  await rules.remove(FLOW)
  const idempotency = { key: 'once', request: 'r' }
  const first = await rules.rollback(FLOW, { idempotency })
  await t.clock.advance(0)
  expect(await rules.rollback(FLOW, { idempotency })).toEqual(first)
  await rules.rollback(FLOW)
  await rules.rollback(FLOW, { revision })
  expect(story(t.catalog)).toEqual([1, 'removed', 2, 'removed', 2, 1])
})

test('keeps 20 earlier versions, also of the largest rules', async () => {
  await using t = await setUpCatalog()
  const rules = t.catalog.sentinelRules
  for (let count = 0; count < 22; count += 1) await rules.put(FLOW, limit(count))
  for (const count of [22, 23]) await rules.put(FLOW, large(count, 65))
  await expect(rules.put(FLOW, large(0, 66))).rejects.toMatchObject({
    details: { what: 'Sentinel rule bytes', limit: SENTINEL_RULE_LIMITS.bytes },
  })
  await rules.remove(FLOW)
  await t.clock.advance(0)
  expect(story(t.catalog)).toEqual(['removed', ...Array.from({ length: 20 }, (_, at) => 23 - at)])
  expect((await t.engine.range({ prefix: 'v/', limit: 100 })).entries).toHaveLength(21)
})

test('a restore brings back rules and their history, and listeners hear of both sides', async () => {
  await using t = await setUpCatalog()
  const rules = t.catalog.sentinelRules
  for (const count of [1, 2]) await rules.put(FLOW, limit(count))
  await using snapshot = await t.engine.snapshot()
  const heard: unknown[] = []
  rules.onChange((app) => heard.push([app, rules.get(app, 'flow')?.rules[0]?.['count']]))
  const later = await rules.put({ ...FLOW, app: 'new' }, limit(3))
  await t.engine.restore(lastingContent(snapshot), new AbortController().signal)
  await t.clock.advance(1_000)
  expect(heard).toEqual([
    ['new', 3],
    [FLOW.app, 2],
    ['new', undefined],
  ])
  const { revision = 0 } = rules.get(FLOW.app, 'flow') ?? {}
  expect(revision).toBeGreaterThan(later.revision)
  expect(await rules.rollback(FLOW, { revision })).toMatchObject({ hasChanged: false })
  await rules.rollback(FLOW, { ifRevision: revision })
  expect(story(t.catalog)).toEqual([1, 2, 1])
})

test('a damaged record counts as none, and can be replaced', async () => {
  await using t = await setUpCatalog()
  const value = Buffer.from('{')
  await t.engine.commit({ compares: [], then: [{ kind: 'put', key: 's/team%2Fshop/flow', value }] })
  await t.clock.advance(0)
  expect(t.catalog.sentinelRules.apps()).toEqual([])
  await t.catalog.sentinelRules.put(FLOW, limit(1), { ifRevision: 0 })
  expect(story(t.catalog)).toEqual([1])
})
