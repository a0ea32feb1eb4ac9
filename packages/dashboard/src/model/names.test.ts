import { escapeName } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { matcher } from './filter.ts'
import { nameOf, withOriginalNames } from './names.ts'
import { resourceOf } from './testing/resources.ts'

test.each(['pay-订单', '订单 v2', 'a+b@c', 'plain.name'])('a sentence shows %s', (name) => {
  const sentence = (one: string) => `"${one}" has left. Cancel ${one}. ${one}: down, like ${one}`
  expect(withOriginalNames(sentence(escapeName(name)))).toBe(sentence(name))
})

test('a filter finds an escaped name in both forms', () => {
  const stored = escapeName('pay-订单 v2')
  const finds = (typed: string) => matcher<string>(typed, (row) => [row, 7, undefined])(stored)
  expect(['单 V2', stored, '订货'].map(finds)).toEqual([true, true, false])
})

test('a resource is shown by its hostname, else by its name, else by its id', () => {
  const properties = [{ hostname: 'h', name: 'n' }, { hostname: '', name: 'n' }, {}]
  expect(properties.map((one) => nameOf(resourceOf('id', one)))).toEqual(['h', 'n', 'id'])
})
