import fc from 'fast-check'
import { expect, test } from 'vitest'
import { SmallMap } from './small-map.ts'

const keys = fc.constantFrom('a', 'b', 'c')
const steps = fc.array(fc.tuple(keys, fc.option(fc.nat(2))), { maxLength: 20 })

test('behaves like a Map, including the order of its keys', () => {
  fc.assert(
    fc.property(steps, keys, (all, asked) => {
      const small = new SmallMap<string, number>()
      const model = new Map<string, number>()
      for (const [key, value] of all) {
        for (const map of [small, model]) {
          if (value === null) map.delete(key)
          else map.set(key, value)
        }
        expect([...small]).toEqual([...model])
        expect(small.size).toBe(model.size)
        expect(small.get(asked)).toBe(model.get(asked))
        expect(small.only()).toBe(model.size === 1 ? [...model.values()][0] : undefined)
      }
    }),
  )
})

test('an iteration sees the keys that are added during it, and skips those that are deleted', () => {
  const map = new SmallMap<string, number>()
  map.set('a', 1)
  const seen: string[] = []
  for (const key of map.keys()) {
    seen.push(key)
    if (key !== 'a') continue
    map.set('b', 2)
    map.set('c', 3)
    map.delete('b')
  }
  expect(seen).toEqual(['a', 'c'])
})
