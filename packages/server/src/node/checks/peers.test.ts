import { expect, test } from 'vitest'
import { possiblyRunning } from './peers.ts'

const MEMBERS = [
  { id: 'n2', address: '' },
  { id: 'n3', address: 'n3:7070' },
]

test('a misconfigured node without an id may be any member whose address is unknown', () => {
  expect(possiblyRunning([{ id: undefined }], MEMBERS)).toEqual(['n2'])
  expect(possiblyRunning([{ id: 'n3' }], MEMBERS)).toEqual(['n3'])
  expect(possiblyRunning([], MEMBERS)).toEqual([])
})
