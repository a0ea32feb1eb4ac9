import { expect, test } from 'vitest'
import { weightKeyIn, wholeWeight, withOperatorWeight, withRegisteredWeight } from './weight-key.ts'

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
