import { expect, test } from 'vitest'
import { resourceOf } from '../testing/resources.ts'
import { newNameDoubt, propertyNamesOf, propertyOf, withWrites } from './rows.ts'

const at = (ns: string, revision: number) => resourceOf('a', {}, { ns, revision })

test('a stale list shows the writes of the tab, and a newer list overrides them', () => {
  const written = [
    { before: at('shop/db', 1), after: at('shop/web', 2) },
    { before: at('shop/web', 2), after: at('shop/web', 3) },
  ]
  for (const ns of ['', 'shop'])
    expect(withWrites([at('shop/db', 1)], written, ns)).toEqual([at('shop/web', 3)])
  expect(withWrites([at('shop/web', 2)], written, 'shop/web')).toEqual([at('shop/web', 3)])
  expect(withWrites([at('shop/web', 4)], written, '')).toEqual([at('shop/web', 4)])
  expect(withWrites([], written, '')).toEqual([])
})

test('a row that was deleted or moved away leaves the list, and its copy stays', () => {
  const [before, copy] = [at('shop/db', 1), at('shop/web', 1)]
  for (const after of [undefined, at('shop-2', 2)])
    expect(withWrites([before, copy], [{ before, after }], 'shop')).toEqual([copy])
})

test('lists frequent properties first, and finds no inherited one', () => {
  const rows = [resourceOf('a', { os: '', ip: '', rack: '' }), resourceOf('b', { rack: '' })]
  expect(propertyNamesOf(rows)).toEqual(['rack', 'ip', 'os'])
  expect(propertyOf(resourceOf('a'), 'constructor')).toBeUndefined()
})

test.each([
  ['Owner', 'owner'],
  ['cost center', 'cost_center'],
  ['owner', undefined],
  ['OS', undefined],
  ['owners', undefined],
])('for the property %j, a form suggests %j', (name, suggestion) => {
  expect(newNameDoubt(name, ['owner', 'cost_center', 'os', 'OS'])?.suggestion).toBe(suggestion)
})
