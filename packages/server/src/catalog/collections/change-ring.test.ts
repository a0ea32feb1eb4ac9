import { expect, test } from 'vitest'
import { ChangeRing, ringLimitsFor } from './change-ring.ts'

const put = (key: string, bytes = 1) => key.padEnd(key.length + bytes, '.')

const ringOf = (limits?: { changes: number; bytes: number }) =>
  new ChangeRing<string>((change) => change.length, limits)

const revisions = (ring: ChangeRing<string>, since: number) =>
  ring.since(since)?.map(({ revision }) => revision)

test('returns all changes after any known revision, in order', () => {
  const ring = ringOf()
  ring.restart(10)
  for (const revision of [11, 13, 17]) ring.append({ revision, changes: [put('a')] })
  expect(revisions(ring, 10)).toEqual([11, 13, 17])
  expect(revisions(ring, 12)).toEqual([13, 17])
  expect(revisions(ring, 13)).toEqual([17])
  expect(revisions(ring, 17)).toEqual([])
  expect(revisions(ring, 9)).toBeUndefined()
})

test('drops the oldest revisions when there are too many changes', () => {
  const ring = ringOf({ changes: 4, bytes: 1_000_000 })
  ring.append({ revision: 1, changes: [put('a'), put('b')] })
  ring.append({ revision: 2, changes: [put('a'), put('b')] })
  ring.append({ revision: 3, changes: [put('a')] })
  expect(revisions(ring, 0)).toBeUndefined()
  expect(revisions(ring, 1)).toEqual([2, 3])
  for (let revision = 4; revision <= 1_000; revision += 1) {
    ring.append({ revision, changes: [put('a')] })
    if (revision < 6) continue
    expect(revisions(ring, revision - 4)).toHaveLength(4)
    expect(ring.since(revision - 5)).toBeUndefined()
  }
})

test('drops the oldest revisions when there are too many bytes, even the newest one', () => {
  const ring = ringOf({ changes: 100, bytes: 1_000 })
  for (const revision of [1, 2, 3]) ring.append({ revision, changes: [put('a', 400)] })
  expect(revisions(ring, 0)).toBeUndefined()
  expect(revisions(ring, 1)).toEqual([2, 3])
  ring.append({ revision: 4, changes: [put('a', 2_000)] })
  expect(ring.since(3)).toBeUndefined()
  expect(revisions(ring, 4)).toEqual([])
})

test('knows no earlier revisions after a restart', () => {
  const ring = ringOf()
  ring.append({ revision: 1, changes: [put('a')] })
  ring.restart(5)
  expect(ring.since(1)).toBeUndefined()
  expect(ring.since(5)).toEqual([])
})

test('a ring takes at most a sixteenth of a small memory', () => {
  expect(ringLimitsFor(256 * 1_024 ** 2)).toEqual({ changes: 25_000, bytes: 16 * 1_024 ** 2 })
  expect(ringLimitsFor(4 * 1_024 ** 3)).toEqual({ changes: 100_000, bytes: 64 * 1_024 ** 2 })
})
