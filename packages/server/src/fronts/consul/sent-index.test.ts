import { expect, test } from 'vitest'
import { setUpApp } from '../../testing/index.ts'
import { UNPLACED_WAIT_MS } from './blocking.ts'
import { sentIndexIn } from './sent-index.ts'
import { indexOf, put } from './testing/key-calls.ts'

const asInLua = (index: number): string => encodeURIComponent(index.toExponential(13))

test.each([
  ['', 0, 0],
  ['926537684661923', 926_537_684_661_923, 0],
  ['18446744073709551615', Number.MAX_SAFE_INTEGER, 0],
  ['9.2653768466192e+14', 926_537_684_661_920, 5],
  ['9.2653768466192e 14', 926_537_684_661_920, 5],
  ['1.798740707963E15', 1_798_740_707_963_000, 50],
  ['1e+15', 1e15, 50],
])('%j is the index %d, give or take %d', (text, index, tolerance) => {
  expect(sentIndexIn(text)).toEqual({ index, tolerance })
})

test.each(['-1', '1.5', '1e3', '-1e+14', '1e+140', '1e-14', 'nil'])('%j is refused', (text) => {
  expect(() => sentIndexIn(text)).toThrow('Invalid index')
})

test('a query with a rounded index waits for a change of its list, and gets exact indexes', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  const line = 'GET /v1/health/state/any?wait=10s'
  t.register({ id: 'a' })
  const index = indexOf(await t.ask(line))
  const quiet = t.ask(`${line}&index=${asInLua(index)}`)
  await t.untilWaiting(1)
  await t.clock.advance(9_000)
  expect(t.waiters.count).toBe(1)
  await t.clock.advance(2_000)
  expect(indexOf(await quiet)).toBe(index)
  const woken = t.ask(`${line}&index=${asInLua(index)}`)
  await t.untilWaiting(1)
  t.register({ id: 'b' })
  await t.clock.advance(1_000)
  expect(indexOf(await woken)).toBeGreaterThan(index)
})

test('a query for a key gets a change that its rounded index hides', async () => {
  await using t = await setUpApp({ fronts: ['consul'], startRevision: 1.8e15 - 3 })
  await put(t, 'k', 'old')
  const index = indexOf(await t.ask('GET /v1/kv/k'))
  await put(t, 'k', 'new')
  for (const key of ['a', 'b', 'c']) await put(t, key)
  const answer = t.ask(`GET /v1/kv/k?raw&index=${asInLua(index)}`)
  await t.untilWaiting(1)
  await t.clock.advance(UNPLACED_WAIT_MS)
  expect((await answer).text).toBe('new')
})
