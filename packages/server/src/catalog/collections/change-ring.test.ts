import { expect, test } from 'vitest'
import { ChangeRing, feedLimitsFor } from './change-ring.ts'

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
  for (const revision of [1, 2, 3]) ring.append({ revision, changes: [put('a', 300)] })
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

test('releases the oldest revisions, and counts what is left', () => {
  const ring = ringOf()
  for (const revision of [1, 2, 3]) ring.append({ revision, changes: [put('a', 999)] })
  const eachBytes = ring.heldBytes / 3
  expect(eachBytes).toBeGreaterThan(1_000)
  ring.release(eachBytes)
  expect([revisions(ring, 0), revisions(ring, 1)]).toEqual([undefined, [2, 3]])
  expect(ring.heldBytes).toBe(2 * eachBytes)
  ring.release(Infinity)
  expect([ring.heldBytes, revisions(ring, 3)]).toEqual([0, []])
})

test('the recent changes get shares of a small memory, and at most 64 MiB of a large one', () => {
  expect(feedLimitsFor(200_000_000)).toEqual({
    keys: { changes: 100_000, bytes: 5_000_000 },
    namespaces: { changes: 100_000, bytes: 2_000_000 },
    deletes: { changes: 100_000, bytes: 1_000_000 },
  })
  expect(feedLimitsFor(4 * 1_024 ** 3).keys.bytes).toBe(64 * 1_024 ** 2)
})
