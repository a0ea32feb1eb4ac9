import { test } from 'vitest'
import { expectEviction } from '../testing/cached-bodies.ts'

test('many short filters cannot exhaust the memory, since the cache drops old entries', () => {
  expectEviction(70_000, 0)
})
