import { tmpdir } from 'node:os'
import { expect, test } from 'vitest'
import { networkDiskOf } from './network-disk.ts'

test.each([
  [0x69_69, 'NFS'],
  [0xff_53_4d_42, 'CIFS'],
  [0xff_53_4d_42 - 2 ** 32, 'CIFS'],
  [0xef_53, undefined],
])('recognizes the file system of type %i as %s', (type, name) => {
  expect(networkDiskOf('/data', () => type)).toBe(name)
})

test('returns undefined for a local or missing folder', () => {
  expect(networkDiskOf(tmpdir())).toBeUndefined()
  expect(networkDiskOf('/does/not/exist')).toBeUndefined()
})
