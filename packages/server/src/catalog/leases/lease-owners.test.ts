import { expect, test } from 'vitest'
import { bearerKey, ownerKey } from '../key-schema.ts'
import { OwnerTable, putOwner } from './lease-owners.ts'

test('stores the owner and its principals in separate records that expire with the lease', () => {
  expect(
    putOwner({ hasPrincipals: true }, 7, { owner: 'ann', principals: ['shop', 'ops'] }),
  ).toEqual([
    { kind: 'put', key: ownerKey(7), value: Buffer.from('ann'), lease: 7 },
    { kind: 'put', key: bearerKey(7), value: Buffer.from('shop\nops'), lease: 7 },
  ])
})

test('stores nothing without an owner, or on a node without principals', () => {
  expect(putOwner({ hasPrincipals: true }, 7, {})).toEqual([])
  expect(putOwner({}, 7, { owner: 'ann' })).toEqual([])
})

test('forgets only the principals of the lease whose record is deleted', () => {
  const table = new OwnerTable()
  const revisions = { createRevision: 1, modRevision: 1 }
  table.put({ key: bearerKey(7), value: Buffer.from('shop\nops'), lease: 7, ...revisions })
  table.put({ key: bearerKey(8), value: Buffer.from('mail'), lease: 8, ...revisions })

  table.delete(bearerKey(8))

  expect(table.listOf(7)).toEqual(['shop', 'ops'])
  expect(table.listOf(8)).toEqual([])
})
