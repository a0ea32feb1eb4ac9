import { expect, test } from 'vitest'
import type { Restorable } from '../engine.ts'
import { RestoreCheck, type RestoredEntry } from './restore-check.ts'

const LEASE = { id: 7, ttlMs: 2_500 }

async function* pages(): AsyncGenerator<RestoredEntry[]> {}

function checkOf(source: Partial<Restorable> = {}): RestoreCheck {
  return new RestoreCheck({ revision: 50, leases: [LEASE], pages, ...source })
}

function entry(key: string, lease = 0): RestoredEntry {
  return { key, value: Buffer.from('v'), lease }
}

test('the new revision is far above the revisions of both the source and the engine', () => {
  expect(checkOf().revisionAfter(10)).toBe(1_000_050)
  expect(checkOf().revisionAfter(90)).toBe(1_000_090)
})

test.each([-1, 1.5, Number.MAX_SAFE_INTEGER])('rejects a source at revision %d', (revision) => {
  expect(() => checkOf({ revision }).revisionAfter(1)).toThrow('The revision of the source')
})

test.each(['a', 'b'])('rejects the key %j after the key "b"', (key) => {
  const check = checkOf()
  check.entry(entry('b'))

  expect(() => check.entry(entry(key))).toThrow('not sorted')
})

test('the key order starts again in the last part', () => {
  const check = checkOf({ last: { prefix: 'a/', pages } })
  const parts = check.parts()
  parts.next()
  check.entry(entry('z'))

  expect(parts.next().value).toMatchObject({ prefix: 'a/' })
  expect(() => check.entry(entry('a/1'))).not.toThrow()
})

test('the lease of a key must be listed exactly once', () => {
  expect(() => checkOf().entry(entry('a', 7))).not.toThrow()
  expect(() => checkOf().entry(entry('a', 8))).toThrow('not listed')
  expect(() => checkOf({ leases: [LEASE, LEASE] })).toThrow('a lease twice')
})

test('rounds the ttl of a lease up to whole seconds', () => {
  expect(checkOf().leases).toEqual([{ id: 7, ttlMs: 3_000 }])
})
