import fc from 'fast-check'
import { expect, test } from 'vitest'
import { DEFAULT_FACTS } from '../../testing/instances/default-facts.ts'
import { merge } from './merge.ts'
import { isLive, type Content, type InstanceRecord, type Life, type Override } from './record.ts'
import { compareStamps, type Stamp } from './stamp.ts'

// Few values, so that ties at every level are common.
const origin = fc.record({ node: fc.constantFrom('a', 'b'), inc: fc.integer({ min: 1, max: 2 }) })
const stamp: fc.Arbitrary<Stamp> = fc.record({ at: fc.integer({ min: 1, max: 3 }), by: origin })
const text = ({ at, by }: Stamp) => `${at}/${by.node}/${by.inc}`

// Derived from the stamp, since two writes with one stamp are the same write.
const life: fc.Arbitrary<Life> = fc
  .record({ lifetime: stamp, cancelled: fc.boolean(), lifeVersion: stamp, evicted: fc.boolean() })
  .map((parts) => ({
    ...parts,
    home: parts.lifeVersion.by,
    tombAtMs: parts.cancelled || parts.evicted ? 1_000 + parts.lifeVersion.at : 0,
  }))
const content: fc.Arbitrary<Content> = fc
  .record({ lifetime: stamp, contentVersion: stamp, isWhole: fc.boolean() })
  .map(({ isWhole, ...parts }) => ({
    ...DEFAULT_FACTS,
    ...parts,
    clientVersion: parts.contentVersion,
    // A node of the first release drops them from the same version.
    unknownFacts: isWhole ? ['new'] : [],
    hostname: `h ${text(parts.lifetime)} ${text(parts.contentVersion)}`,
    ttlMs: 90_000,
    registeredAtMs: 1,
    upSinceMs: 1,
  }))
const override: fc.Arbitrary<Override> = stamp.map((over) => ({
  over,
  value: over.at % 2 === 0 ? null : 'down',
}))
const nullable = <T>(part: fc.Arbitrary<T>) => fc.option(part, { freq: 4, nil: null })
const record: fc.Arbitrary<InstanceRecord> = fc.record({
  life: nullable(life),
  content: nullable(content),
  override: nullable(override),
})

test('merge is commutative', () => {
  fc.assert(
    fc.property(record, record, (left, right) => {
      expect(merge(left, right)).toEqual(merge(right, left))
    }),
    { numRuns: 1_000 },
  )
})

test('merge is associative', () => {
  fc.assert(
    fc.property(record, record, record, (one, two, three) => {
      expect(merge(merge(one, two), three)).toEqual(merge(one, merge(two, three)))
    }),
    { numRuns: 1_000 },
  )
})

test('merge is idempotent, and returns the same object when nothing is newer', () => {
  fc.assert(
    fc.property(record, record, (left, right) => {
      const both = merge(left, right)
      expect(merge(both, left)).toBe(both)
      expect(merge(both, right)).toBe(both)
      expect(merge(left, structuredClone(left))).toBe(left)
    }),
  )
})

test('merges each part independently of the others', () => {
  fc.assert(
    fc.property(record, record, (left, right) => {
      const both = merge(left, right)
      const none = { life: null, content: null, override: null }
      const only = (part: keyof InstanceRecord) =>
        merge({ ...none, [part]: left[part] }, { ...none, [part]: right[part] })[part]
      expect(both).toEqual({
        life: only('life'),
        content: only('content'),
        override: only('override'),
      })
    }),
  )
})

test('a cancel wins over everything of its lifetime and of earlier ones, however late it arrives', () => {
  fc.assert(
    fc.property(record, fc.array(record, { maxLength: 6 }), stamp, (one, others, lifetime) => {
      const tomb: Life = {
        lifetime,
        cancelled: true,
        lifeVersion: { at: 1, by: lifetime.by },
        evicted: false,
        home: lifetime.by,
        tombAtMs: 1,
      }
      const late = others.filter(
        (each) => !each.life || compareStamps(each.life.lifetime, lifetime) <= 0,
      )
      const cancelled = merge(one, { life: tomb, content: null, override: null })
      if (one.life && compareStamps(one.life.lifetime, lifetime) > 0) return
      expect(isLive(late.reduce(merge, cancelled))).toBe(false)
    }),
  )
})

test('an eviction wins over the version that it marks, and loses to any later version', () => {
  fc.assert(
    fc.property(life, stamp, (one, lifeVersion) => {
      const none = { content: null, override: null }
      const live: Life = { ...one, cancelled: false, evicted: false }
      const evicted = { life: { ...live, evicted: true, tombAtMs: 5 }, ...none }
      expect(merge({ life: live, ...none }, evicted).life?.evicted).toBe(true)
      const later = { life: { ...live, lifeVersion }, ...none }
      const isLater = compareStamps(lifeVersion, live.lifeVersion) > 0
      expect(merge(evicted, later).life?.evicted).toBe(!isLater)
    }),
  )
})

test('the copy with facts of a newer release wins over the same version without them', () => {
  fc.assert(
    fc.property(content, (one) => {
      const record = { life: null, override: null }
      const whole = { ...record, content: { ...one, unknownFacts: ['new'] } }
      const stripped = { ...record, content: { ...one, unknownFacts: [] } }
      expect(merge(stripped, whole)).toEqual(whole)
      expect(merge(whole, stripped)).toBe(whole)
    }),
  )
})
