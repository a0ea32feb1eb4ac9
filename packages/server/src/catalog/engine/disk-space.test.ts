import { tmpdir } from 'node:os'
import { expect, test } from 'vitest'
import { diskSpace, reservedOf } from './disk-space.ts'

const MIB = 1_024 * 1_024

test.each([
  [8, 4],
  [200, 20],
  [1_000_000, 64],
])('on a disk of %d MiB, a restore leaves %d MiB free', (diskMib, reservedMib) => {
  expect(reservedOf(diskMib * MIB)).toBe(reservedMib * MIB)
})

test('does not block a restore if the free space is unknown', () => {
  expect(diskSpace(tmpdir()).freeBytes).toBeLessThan(Number.POSITIVE_INFINITY)
  expect(diskSpace('/nowhere')).toEqual({ freeBytes: Number.POSITIVE_INFINITY, reservedBytes: 0 })
})
