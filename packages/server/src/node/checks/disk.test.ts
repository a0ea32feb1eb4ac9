import { expect, test } from 'vitest'
import { diskNotes } from './disk.ts'

const DISK = { folder: '/data', freeBytes: 1, sizeBytes: 2 }

test.each([
  ['tmpfs', 0x01021994],
  ['ramfs', 0x858458f6],
  ['ramfs', 0x858458f6 - 2 ** 32],
])('notes that a reboot deletes a data folder on %s', (name, type) => {
  expect(diskNotes({ ...DISK, type })).toEqual([expect.stringContaining(`(${name}), so a reboot`)])
})

test('has no note for a disk, or for a folder that cannot be read', () => {
  expect(diskNotes({ ...DISK, type: 0xef53 })).toEqual([])
  expect(diskNotes({ folder: '/data', problem: 'EACCES' })).toEqual([])
})
