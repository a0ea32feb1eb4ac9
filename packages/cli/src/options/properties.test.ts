import { expect, test } from 'vitest'
import { pathOf, pathText, splitPath } from './namespace-path.ts'
import { propertiesOf, propertiesText } from './properties.ts'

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

test('accepts a path with or without a leading slash, and "/" for the root', () => {
  expect(['/', '', '/shop/db', 'shop/db/'].map(pathOf)).toEqual(['', '', 'shop/db', 'shop/db'])
  expect(['', 'shop'].map(pathText)).toEqual(['/', 'shop'])
  expect(splitPath('/shop/db')).toEqual({ parent: 'shop', name: 'db' })
  expect(splitPath('shop')).toEqual({ parent: '', name: 'shop' })
  expect(() => splitPath('/')).toThrow(/root/)
})
