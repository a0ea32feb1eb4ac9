import { expect, test } from 'vitest'
import { thrownBy } from '../../testing/thrown.ts'
import { decodeJson, encodeJson } from '../engine/json-value.ts'
import { GROUP_PUBLICATION, GROUP_SPEC } from '../key-schema.ts'
import { GROUP_LIMITS } from '../limits.ts'
import { checkMember, encodeSpec, isGroupRecord, isPayload } from './group-checks.ts'
import type { GroupSpec } from './group-records.ts'

const ELASTIC = { shardsPerMember: 1, min: 2, max: 2, cooldownMs: 0 }
const SPEC: GroupSpec = {
  source: { count: GROUP_LIMITS.shards },
  debounceMs: GROUP_LIMITS.debounceMs,
  graceMs: GROUP_LIMITS.waitMs,
  elastic: ELASTIC,
}

test('accepts settings that are exactly at their limits', () => {
  expect(decodeJson(encodeSpec(SPEC))).toEqual(SPEC)
  expect(isGroupRecord(GROUP_SPEC, encodeSpec(SPEC))).toBe(true)
})

test.each<[Partial<GroupSpec>, string]>([
  [{ source: { count: GROUP_LIMITS.shards + 1 } }, 'limit_exceeded'],
  [{ debounceMs: SPEC.debounceMs + 1 }, 'limit_exceeded'],
  [{ graceMs: SPEC.graceMs + 1 }, 'limit_exceeded'],
  [{ source: { shards: [{ id: 'a' }, { id: 'a' }] } }, 'invalid_argument'],
  [{ source: { shards: [{ id: '' }] } }, 'invalid_argument'],
  [{ affinity: '' }, 'invalid_argument'],
  [{ elastic: { ...ELASTIC, min: 3 } }, 'invalid_argument'],
  [{ elastic: { ...ELASTIC, shardsPerMember: 0 } }, 'invalid_argument'],
])('rejects %j both from a user and from a backup', (settings, code) => {
  const spec = { ...SPEC, ...settings }

  expect(thrownBy(() => encodeSpec(spec))?.code).toBe(code)
  expect(isGroupRecord(GROUP_SPEC, encodeJson(spec))).toBe(false)
})

test('a publication in a backup must be complete', () => {
  expect(isGroupRecord(GROUP_PUBLICATION, encodeJson({ generation: 1, recent: [] }))).toBe(true)
  expect(isGroupRecord(GROUP_PUBLICATION, encodeJson({ generation: 1 }))).toBe(false)
})

test('the size of a payload includes its JSON escapes', () => {
  const quotes = '"'.repeat(GROUP_LIMITS.payloadBytes / 2)

  expect(isPayload(quotes)).toBe(true)
  expect(isPayload(`${quotes}a`)).toBe(false)
})

test('a member needs a weight of at least 1', () => {
  expect(() => checkMember({ weight: 1, capacity: 1, labels: {} })).not.toThrow()
  expect(() => checkMember({ weight: 0, capacity: 1, labels: {} })).toThrow('at least 1')
})
