import { expect, test } from 'vitest'
import { ChunkSize } from './chunk-size.ts'

const KIB = 1_024

/** Receives chunks of entries with this size, and returns the limit after each. */
function receive(size: ChunkSize, entryBytes: number, chunks: number): number[] {
  return Array.from({ length: chunks }, () => {
    size.received({ entries: size.limit, bytes: size.limit * entryBytes })
    return size.limit
  })
}

test.for([
  [10, 5_000],
  [400 * KIB, 10],
  [5_000 * KIB, 1],
] as const)('entries of %d bytes are read %d at a time', ([entryBytes, limit]) => {
  expect(receive(new ChunkSize(), entryBytes, 1)).toEqual([limit])
})

test('after each failure, chunks grow from one entry to a quarter of their size, but at least 256 KiB', () => {
  const size = new ChunkSize()
  const rounds = Array.from({ length: 3 }, () => size.shrink() && receive(size, 64 * KIB, 5))
  expect(rounds).toEqual([
    [2, 4, 8, 16, 16],
    [2, 4, 4, 4, 4],
    [2, 4, 4, 4, 4],
  ])
})

test('a read fails if a single entry does not arrive', () => {
  const size = new ChunkSize()
  expect([size.shrink(), size.shrink()]).toEqual([true, false])
})
