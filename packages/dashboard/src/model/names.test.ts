import { escapeName } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { matcher } from './filter.ts'
import { withOriginalNames } from './names.ts'

test.each(['pay-订单', '订单 v2', 'a+b@c', 'plain.name'])('a sentence shows %s', (name) => {
  const sentence = (one: string) => `"${one}" has left. Cancel ${one}. ${one}: down, like ${one}`
  expect(withOriginalNames(sentence(escapeName(name)))).toBe(sentence(name))
})

test('a filter finds an escaped name in both forms', () => {
  const stored = escapeName('pay-订单 v2')
  const finds = (typed: string) => matcher<string>(typed, (row) => [row, 7, undefined])(stored)
  expect(['单 V2', stored, '订货'].map(finds)).toEqual([true, true, false])
})
