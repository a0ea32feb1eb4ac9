import fc from 'fast-check'
import { expect, test } from 'vitest'
import { sentIndexIn } from '../sent-index.ts'
import { place, listStateOf, unrounded, type ListState } from './content-index.ts'

const NOW_MS = Date.UTC(2_027, 0)

test('a client that visits nodes with any clocks waits only with their content, and its index grows', () => {
  const visit = fc.record({
    node: fc.nat(2),
    content: fc.constantFrom('', 'a', 'b', 'ab'),
    wallMs: fc.integer({ min: 0, max: 2 * NOW_MS }),
    restarts: fc.boolean(),
  })
  fc.assert(
    fc.property(fc.array(visit, { maxLength: 50 }), (visits) => {
      const nodes: (ListState | undefined)[] = []
      let client: { index: number; content?: string } = { index: 0 }
      for (const { node, content, wallMs, restarts } of visits) {
        const state = (nodes[node] = listStateOf(
          content,
          wallMs,
          restarts ? undefined : nodes[node],
        ))
        const { since, index } = place(client.index, state)
        expect(since === 'same').toBe(content === client.content)
        expect(Math.sign(index - client.index)).toBe(since === 'same' ? 0 : 1)
        expect(Number.isSafeInteger(index)).toBe(true)
        client = { index, content }
      }
    }),
  )
})

test('the index of one node grows with each change, also within a second', () => {
  const first = listStateOf('a', NOW_MS)
  const second = listStateOf('b', NOW_MS, first)
  expect(place(first.index, second)).toEqual({ since: 'changed', index: second.index })
  expect(listStateOf('b', NOW_MS + 5_000, second)).toBe(second)
})

test('a change during a wait counts although the hashes are equal', () => {
  const state = listStateOf('a', NOW_MS)
  expect(place(state.index, state, true)).toEqual({
    since: 'changed',
    index: state.index + 2 ** 22,
  })
})

test('the greatest index gets the index of the node', () => {
  const state = listStateOf('a', NOW_MS)
  expect(place(Number.MAX_SAFE_INTEGER, state)).toEqual({ since: 'unplaced', index: state.index })
})

test('any node restores an index of 14 digits if it has the same list, and otherwise exceeds it', () => {
  const wallMs = fc.integer({ min: NOW_MS, max: Date.UTC(2_080, 0) })
  fc.assert(
    fc.property(wallMs, wallMs, (firstMs, secondMs) => {
      const { index } = listStateOf('a', firstMs)
      const sent = sentIndexIn(index.toExponential(13))
      expect(unrounded(sent, listStateOf('a', secondMs))).toBe(index)
      const other = listStateOf('b', secondMs)
      expect(place(unrounded(sent, other), other).index).toBeGreaterThan(index)
    }),
  )
})

test('an index is restored up to its tolerance, also across the end of a tick', () => {
  const index = 1_000 * 2 ** 22
  const restored = (by: number) =>
    unrounded({ index, tolerance: 5 }, { digest: '', index: index + by })
  expect([-6, -5, 0, 5, 6].map((by) => restored(by) - index)).toEqual([5, -5, 0, 5, 5])
})
