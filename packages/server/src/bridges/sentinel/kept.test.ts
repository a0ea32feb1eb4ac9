import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { Kept } from './kept.ts'

test('stops the work that was used longest ago when the sizes exceed the limit', () => {
  const clock = new FakeClock()
  const kept = new Kept<{ size: number; stop: AbortController }>(clock, {
    countMax: 9,
    sizeMax: 6,
    forgetAfterMs: 1,
  })
  const use = (key: string) => kept.use(key, () => ({ size: 2, stop: new AbortController() }))
  const works = ['a', 'b', 'c'].map(use)
  const stopped = () => works.map(({ stop }) => stop.signal.aborted)
  use('a')
  expect([stopped(), clock.pending]).toEqual([[false, false, false], 0])
  use('d')
  expect(stopped()).toEqual([false, true, false])
  kept[Symbol.dispose]()
  expect(stopped()).toEqual([true, true, true])
})

test('counts its work as working memory, and releases the oldest work', () => {
  using kept = new Kept<{ size: number }>(new FakeClock(), { countMax: 9, forgetAfterMs: 1 })
  for (const key of ['a', 'b']) kept.use(key, () => ({ size: 2 }))
  const holder = kept.asHolder(100)
  expect(holder.heldBytes).toBe(400)
  holder.release(200)
  expect([holder.heldBytes, kept.get('a'), kept.get('b')]).toEqual([200, undefined, { size: 2 }])
})
