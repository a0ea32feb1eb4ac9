import { expect, test } from 'vitest'
import {
  needsDefaultKey,
  weightKeyIn,
  weightKeySource,
  wholeWeight,
  withDefaultKey,
  withOperatorWeight,
  withRegisteredWeight,
} from './weight-key.ts'

test('only the weight 0 is rounded to 0', () => {
  expect([0, 0.1, 1.4, 1.5].map(wholeWeight)).toEqual([0, 1, 1, 2])
})

test("only an operator's weight replaces the instance's own key", () => {
  expect(withOperatorWeight({ weight: '7', a: 'b' }, 1)).toEqual({ weight: '1', a: 'b' })
  expect(withRegisteredWeight({ weight: '7' }, 3)).toEqual({ weight: '7' })
  expect(withRegisteredWeight({ a: 'b' }, 3)).toEqual({ weight: '3', a: 'b' })
  expect(withRegisteredWeight({}, 1)).toEqual({})
})

test.each(['0', '+5', '007', '2147483647'])('reads the key %j', (weight) => {
  expect(weightKeyIn({ weight })).toBe(Number(weight))
})

test.each(['', '0.5', '-1', ' 1', '1e3', 'heavy', '2147483648'])('ignores the key %j', (weight) => {
  expect(weightKeyIn({ weight })).toBeUndefined()
})

test('a service needs the default key if it has a weight, and no application sets the key', () => {
  const plain = weightKeySource({ metadata: {}, weight: 1 }, undefined)
  const registered = weightKeySource({ metadata: {}, weight: 0 }, {})
  const edited = weightKeySource({ metadata: {}, weight: 1 }, { weight: 5 })
  const own = weightKeySource({ metadata: { weight: '9' }, weight: 2 }, { weight: 1 })
  expect(needsDefaultKey(new Set([plain]))).toBe(false)
  expect(needsDefaultKey(new Set([plain, registered]))).toBe(true)
  expect(needsDefaultKey(new Set([plain, edited]))).toBe(true)
  expect(needsDefaultKey(new Set([plain, edited, own]))).toBe(false)
  expect(withDefaultKey({ a: 'b' })).toEqual({ weight: '1', a: 'b' })
  expect(withDefaultKey({ weight: '0' })).toEqual({ weight: '0' })
})
