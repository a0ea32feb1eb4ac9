import { expect, test } from 'vitest'
import { pathOf, pathText, splitPath } from './namespace-path.ts'
import { contentText, propertiesOf, propertiesText } from './properties.ts'

test('splits a property at the first "="', () => {
  expect(propertiesOf(['a=1', 'url=http://h/?x=y', 'empty='])).toEqual({
    a: '1',
    url: 'http://h/?x=y',
    empty: '',
  })
  for (const pair of ['a', '=b']) expect(() => propertiesOf([pair])).toThrow(/name=value/)
})

test('sorts properties by name and quotes ambiguous values', () => {
  expect(propertiesText({ b: '1', a: 'x y', c: '', d: 'p=q' })).toBe('a="x y" b=1 c="" d="p=q"')
  expect(propertiesText({})).toBe('-')
})

test("adds the date to a machine's times, and keeps the stored value", () => {
  const properties = { deadSince: '1799083682', status: 'dead' }
  expect(contentText({ type: 'machine', id: 'a', ns: 'pool', revision: 1, properties })).toBe(
    'deadSince=1799083682 status=dead (deadSince: 2027-01-04T17:28:02Z)',
  )
})

test('accepts a path with or without a leading slash, and "/" for the root', () => {
  expect(['/', '', '/shop/db', 'shop/db/'].map(pathOf)).toEqual(['', '', 'shop/db', 'shop/db'])
  expect(['', 'shop'].map(pathText)).toEqual(['/', 'shop'])
  expect(splitPath('/shop/db')).toEqual({ parent: 'shop', name: 'db' })
  expect(splitPath('shop')).toEqual({ parent: '', name: 'shop' })
  expect(() => splitPath('/')).toThrow(/root/)
})
