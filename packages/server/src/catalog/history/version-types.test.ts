import { expect, test } from 'vitest'
import { setUpCatalog, type CatalogHarness } from '../../testing/catalog/catalog-harness.ts'
import type { Catalog } from '../catalog.ts'
import { kvKey, versionKey } from '../key-schema.ts'
import { writeFlags } from '../sessions/records.ts'
import { unpackValue } from '../view/packed-value.ts'
import { encodeHistoryRecord } from './history-record.ts'

const KEY = 'nacos/public/G/orders'

const put = ({ marked }: Catalog, text: string, flags?: string) =>
  marked.put(KEY, { value: Buffer.from(text), flags })

/** Each version as `value:flags`, the newest first. */
function story({ kvHistory }: Catalog, key = KEY): string[] {
  return kvHistory
    .of(key)
    .versions.map(({ value, flags = '-' }) =>
      value === undefined
        ? `deleted:${flags}`
        : `${Buffer.from(unpackValue(value)).toString()}:${flags}`,
    )
}

/** Writes as release 0.5.0 does: the record of the version has no flags. */
async function putAsOldNode({ engine, clock }: CatalogHarness, text: string, flags: string) {
  const value = Buffer.from(text)
  const record = encodeHistoryRecord({ atMs: clock.wallMs(), bytes: value.length }, value)
  const id = String(await engine.revision())
  const version = { kind: 'put', key: versionKey(kvKey(KEY), id), value: record } as const
  const then = [{ kind: 'put', key: kvKey(KEY), value } as const, writeFlags(KEY, flags), version]
  await engine.commit({ compares: [], then })
  await clock.advance(0)
}

test('each version has its type, also on a node that starts later', async () => {
  await using t = await setUpCatalog()
  const { catalog } = t
  await put(catalog, 'a', '3')
  await catalog.kv.put(KEY, Buffer.from('b'))
  await put(catalog, 'b', '4')
  await catalog.kv.put(KEY, Buffer.from('b'))
  const branch = (flags: string) => [{ put: { key: KEY, value: Buffer.from('c'), flags } }]
  await catalog.txn({
    compares: [{ key: KEY, exists: false }],
    then: branch('5'),
    otherwise: branch('6'),
  })
  await catalog.kv.deletePrefix('nacos/')
  await put(catalog, 'd')
  await using later = await t.another('n2')
  for (const node of [catalog, later.catalog]) {
    expect(story(node)).toEqual(['d:0', 'deleted:-', 'c:6', 'b:4', 'b:3', 'a:3'])
  }
})

test('flags that are no type make no version', async () => {
  await using t = await setUpCatalog()
  await t.catalog.kvHistory.keep('', 5)
  const value = Buffer.from('a')
  for (const flags of ['3', '4']) await t.catalog.marked.put('app', { value, flags })
  for (const flags of ['8', '9']) await put(t.catalog, 'a', flags)
  expect([story(t.catalog, 'app'), story(t.catalog)]).toEqual([['a:-'], ['a:0']])
})

test('the last version of an old node gets its type before it is replaced', async () => {
  await using t = await setUpCatalog()
  await putAsOldNode(t, 'a', '3')
  await putAsOldNode(t, 'b', '3')
  const { versions } = t.catalog.kvHistory.of(KEY)
  await t.catalog.kv.delete(KEY)
  expect(story(t.catalog)).toEqual(['deleted:-', 'b:3', 'a:-'])
  const [, saved] = t.catalog.kvHistory.of(KEY).versions
  expect([saved?.revision, saved?.atMs]).toEqual([versions[0]?.revision, versions[0]?.atMs])
})

test('a change of the type at an old node does not change the type of the version before', async () => {
  await using t = await setUpCatalog()
  await put(t.catalog, 'a', '3')
  await putAsOldNode(t, 'a', '4')
  expect(story(t.catalog)).toEqual(['a:4', 'a:3'])
  await put(t.catalog, 'b')
  expect(story(t.catalog)).toEqual(['b:4', 'a:4', 'a:3'])
})

test.each([
  ['a put without flags', (catalog: Catalog) => put(catalog, 'c')],
  ['a publish without a type', (catalog: Catalog) => catalog.keyTexts.put(KEY, Buffer.from('c'))],
])('%s keeps a type that the view of its node does not have yet', async (_, write) => {
  await using t = await setUpCatalog()
  await using other = await t.another('n2')
  await put(t.catalog, 'a', '3')
  await t.clock.advance(0)
  t.engine.pauseWatches()
  const writes: Promise<unknown>[] = [put(t.catalog, 'b', '4')]
  await t.clock.advance(0)
  writes.push(write(other.catalog))
  await t.clock.advance(0)
  t.engine.resumeWatches()
  await t.clock.advance(1_000)
  await Promise.all(writes)
  expect(story(t.catalog)).toEqual(['c:4', 'b:4', 'a:3'])
  await t.catalog.kv.delete(KEY)
  expect(story(t.catalog)).toEqual(['deleted:-', 'c:4', 'b:4', 'a:3'])
})

test('an equal value and type from an old node make no version', async () => {
  await using t = await setUpCatalog()
  await put(t.catalog, 'a', '3')
  await putAsOldNode(t, 'a', '3')
  await putAsOldNode(t, 'b', '3')
  await putAsOldNode(t, 'b', '3')
  expect(story(t.catalog)).toEqual(['b:3', 'a:3'])
})
