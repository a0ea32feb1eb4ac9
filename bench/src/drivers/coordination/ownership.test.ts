import { expect, test } from 'vitest'
import { Ownership } from './ownership.ts'

test('is balanced when each member has its share of all shards', () => {
  const ownership = new Ownership(3)
  ownership.assign('a', ['0', '1', '2'])
  expect(ownership.isBalanced).toBe(true)
  ownership.assign('b', [])
  expect(ownership.isBalanced).toBe(false)
  ownership.assign('a', ['0', '1'])
  expect(ownership.isBalanced).toBe(false)
  ownership.assign('b', ['2'])
  expect(ownership.isBalanced).toBe(true)
  ownership.remove('a')
  expect(ownership.isBalanced).toBe(false)
})

test('rejects a shard that another member still has', () => {
  const ownership = new Ownership(2)
  ownership.assign('a', ['0', '1'])
  expect(() => {
    ownership.assign('b', ['1'])
  }).toThrow('b received shard 1, which a still has.')
})
