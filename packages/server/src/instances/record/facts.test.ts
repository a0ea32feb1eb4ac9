import { LIMITS } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { areFacts, completeFacts, FACT_NAMES, type FactsRequest } from './facts.ts'

const many = (count: number) => Array.from({ length: count }, (_, at) => `x${at}`)
const pairs = (count: number) => Object.fromEntries(many(count).map((key) => [key, '']))
const facts = (request: Partial<FactsRequest>) => () =>
  completeFacts({ addresses: [], ...request }, 90_000)

test.each<[string, Partial<FactsRequest>, Partial<FactsRequest>]>([
  [
    'addresses',
    { addresses: many(LIMITS.addressesMax) },
    { addresses: many(LIMITS.addressesMax + 1) },
  ],
  [
    'address characters',
    { addresses: ['x'.repeat(LIMITS.addressMaxLength)] },
    { addresses: ['x'.repeat(LIMITS.addressMaxLength + 1)] },
  ],
  ['tags', { tags: many(LIMITS.tagsMax) }, { tags: many(LIMITS.tagsMax + 1) }],
  [
    'tag characters',
    { tags: ['x'.repeat(LIMITS.tagMaxLength)] },
    { tags: ['x'.repeat(LIMITS.tagMaxLength + 1)] },
  ],
  [
    'characters of all tags',
    { tags: Array.from({ length: 12 }, () => 'x'.repeat(4_096)) },
    { tags: [...Array.from({ length: 12 }, () => 'x'.repeat(4_096)), 'x'] },
  ],
  [
    'characters of other fields',
    { foreign: 'x'.repeat(LIMITS.foreignMaxLength) },
    { foreign: 'x'.repeat(LIMITS.foreignMaxLength + 1) },
  ],
  [
    'metadata pairs',
    { metadata: pairs(LIMITS.metadataMaxPairs) },
    { metadata: pairs(LIMITS.metadataMaxPairs + 1) },
  ],
  [
    'metadata bytes',
    { metadata: { k: 'é'.repeat((LIMITS.metadataMaxBytes - 2) / 2) } },
    { metadata: { k: 'é'.repeat(LIMITS.metadataMaxBytes / 2) } },
  ],
])('enforces the limit of %s exactly', (what, most, more) => {
  expect(facts(most)).not.toThrow()
  expect(facts(more)).toThrow(
    expect.objectContaining({
      code: 'limit_exceeded',
      details: expect.objectContaining({ what }),
    }),
  )
})

test.each([LIMITS.ttlMinMs - 1, LIMITS.ttlMaxMs + 1, 0, -1, Number.NaN])(
  'rejects a ttl of %d ms',
  (ttlMs) => {
    expect(facts({ ttlMs })).toThrow(expect.objectContaining({ code: 'invalid_argument' }))
  },
)

test.each([LIMITS.ttlMinMs, LIMITS.ttlMaxMs])('accepts a ttl of %d ms', (ttlMs) => {
  expect(facts({ ttlMs })().ttlMs).toBe(ttlMs)
})

test('a rejected registration has no effect', () => {
  const it = setUpPlane()
  expect(() => it.register({}, { tags: many(LIMITS.tagsMax + 1) })).toThrow('tags')
  expect([...it.plane.core.table.services()]).toEqual([])
  it.register()
  const before = it.record()
  expect(() => it.register({}, { ttlMs: 1 })).toThrow('ttlMs')
  expect(it.record()).toBe(before)
})

test('rejects new instances beyond the limit, but accepts known ones', () => {
  const it = setUpPlane({ limits: { instancesMax: 2 } })
  const full = expect.objectContaining({ code: 'limit_exceeded' })
  it.registerMany(2)
  expect(() => it.register({ service: 'new', id: 'c' })).toThrow(full)
  expect(it.entry({ service: 'new', id: 'c' })).toBeUndefined()
  expect([...it.plane.core.table.services()]).toHaveLength(1)
  it.register({ id: 'i0' }, { version: '2' })
  it.renew({ id: 'i1' })
  it.plane.cancel(it.ref({ id: 'i0' }))
  it.register({ id: 'c' })
  expect(() => it.register({ id: 'i0' })).toThrow(full)
})

test.each(FACT_NAMES)('the check of stored facts covers %s', (name) => {
  const valid = facts({})()

  expect(areFacts(valid)).toBe(true)
  expect(areFacts({ ...valid, [name]: Symbol('no fact') })).toBe(false)
})
