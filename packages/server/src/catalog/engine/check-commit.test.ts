import { expect, test } from 'vitest'
import { thrownBy } from '../../testing/thrown.ts'
import type { Compare, Operation } from '../engine.ts'
import { checkCommit, operationBytes, prefixesOf } from './check-commit.ts'
import { COMMIT_LIMITS } from './limits.ts'

function put(key: string, bytes = 0): Operation {
  return { kind: 'put', key, value: new Uint8Array(bytes) }
}

function refusalOf(then: Operation[], otherwise: Operation[] = []) {
  return thrownBy(() => checkCommit({ compares: [], then, otherwise }))?.code
}

test.each<Operation>([
  put('a/1'),
  { kind: 'delete', key: 'a/1' },
  { kind: 'delete_prefix', prefix: 'a/' },
])('a put and a $kind of the same key must be in different branches', (other) => {
  expect(refusalOf([put('a/1'), other])).toBe('invalid_argument')
  expect(refusalOf([], [other, put('a/1')])).toBe('invalid_argument')
  expect(refusalOf([put('a/1')], [other])).toBeUndefined()
})

test('a branch may read a key that it writes, and delete a key below a deleted prefix', () => {
  expect(refusalOf([put('a'), { kind: 'get', key: 'a' }])).toBeUndefined()
  expect(
    refusalOf([
      { kind: 'delete', key: 'a/1' },
      { kind: 'delete_prefix', prefix: 'a/' },
    ]),
  ).toBeUndefined()
})

test('the size limit covers both branches together', () => {
  const room = COMMIT_LIMITS.bytes - 2 * operationBytes(put('a'))

  expect(refusalOf([put('a', room)], [put('b')])).toBeUndefined()
  expect(refusalOf([put('a', room)], [put('b', 1)])).toBe('limit_exceeded')
})

test('the limit on operations covers both branches together', () => {
  const most = Array.from({ length: COMMIT_LIMITS.operations }, (_, at) => put(`k${at}`))

  expect(refusalOf(most)).toBeUndefined()
  expect(refusalOf(most, [put('a')])).toBe('limit_exceeded')
})

test('lists the prefixes that a commit scans completely', () => {
  const compares: Compare[] = [
    { kind: 'empty', prefix: 'a/' },
    { kind: 'unchanged_since', prefix: 'b/', revision: 1 },
  ]
  const otherwise: Operation[] = [{ kind: 'delete_prefix', prefix: 'd/' }]

  expect(prefixesOf({ compares, then: [put('c')], otherwise })).toEqual(['b/', 'd/'])
})
