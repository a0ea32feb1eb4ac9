import { expect, test } from 'vitest'
import { priceOf } from './price.ts'

test('adds up the pieces', () => {
  expect(priceOf(3)).toBe('6 EUR')
})
