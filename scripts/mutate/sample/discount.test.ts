import { expect, test } from 'vitest'
import { priceOf } from './price.ts'

test('gives a discount on many pieces', () => {
  expect(priceOf(20)).toBe('39 EUR')
})
