import fc from 'fast-check'
import { expect, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { KeySelection } from './key-selection.ts'

const unit = fc.constantFrom('a', 'b', '\ud7ff', '\ue000', '\uffff', '\u{10000}', '\u{10ffff}')
const text = (minLength: number) => fc.string({ unit, minLength, maxLength: 3 })

test('a list of a selection has exactly the selected keys of the whole list', async () => {
  await using t = await setUpCatalog()
  const { kv, marked } = t.catalog
  const keys = new Set(fc.sample(text(1), { numRuns: 400, seed: 1 }))
  await Promise.all(Array.from(keys, (key) => kv.put(key, new Uint8Array())))
  const query = fc.record({ prefix: text(0), after: fc.option(text(1), { nil: undefined }) })
  fc.assert(
    fc.property(fc.array(text(0), { maxLength: 5 }), query, (prefixes, { prefix, after }) => {
      const has = (key: string) => prefixes.filter((one) => key.startsWith(one)).length % 2 === 1
      const from = { prefix: Array.from(prefix)[1] ?? '', after }
      const readable = new KeySelection(prefixes, has)
      const all = kv.list({ ...from, limit: 1_000 }).entries.filter(({ key }) => has(key))
      expect(kv.list({ ...from, limit: 20, among: readable })).toMatchObject({
        entries: all.slice(0, 20),
        more: all.length > 20,
      })
      const below = kv.list({ prefix, limit: 1_000 }).entries.map(({ key }) => key)
      expect(marked.names(prefix, '', { readable })).toEqual(below.filter(has))
    }),
    { numRuns: 500 },
  )
})

test('a list skips a range of omitted keys in one step', async () => {
  await using t = await setUpCatalog()
  const { kv } = t.catalog
  const keys = ['z', ...Array.from({ length: 200 }, (_, at) => `a/${at}`)]
  await Promise.all(keys.map((key) => kv.put(key, new Uint8Array())))
  const asked: string[] = []
  const among = new KeySelection(['', 'a/'], (key) => asked.push(key) > 0 && !key.startsWith('a/'))
  expect(kv.list({ prefix: '', limit: 5, among }).entries).toMatchObject([{ key: 'z' }])
  expect(asked.length).toBeLessThan(5)
})
