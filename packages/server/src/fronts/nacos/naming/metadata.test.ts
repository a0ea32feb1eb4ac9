import { LIMITS, NACOS_BEAT_KEYS, NACOS_WEIGHT_MAX } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { beatsOf, metadataIn, weightIn } from './metadata.ts'

const { interval, timeout, delete: deletion } = NACOS_BEAT_KEYS

test.each(['a=1,b=x=y', ' {"a":"1","b":"x=y"}', { a: 1, b: 'x=y', c: null }])(
  'reads the metadata %j as strings',
  (value) => {
    expect(metadataIn(value)).toEqual({ a: '1', b: 'x=y' })
  },
)

test.each(['a', '=1', '{', '{"a":{}}', '__proto__=1'])('rejects the metadata %j', (value) => {
  expect(() => metadataIn(value)).toThrow('metadata must')
})

test('tells a weight of 0 from an absent weight', () => {
  expect(weightIn('0')).toBe(0)
  expect(weightIn('')).toBeUndefined()
})

test.each([-0.1, NACOS_WEIGHT_MAX + 1, ' ', 'heavy'])('rejects the weight %j', (value) => {
  expect(() => weightIn(value)).toThrow('weight must')
})

test('an instance expires at the earlier of its two timeouts', () => {
  expect(beatsOf({ [timeout]: '40000', [deletion]: '60000' }).ttlMs).toBe(40_000)
  expect(beatsOf({ [timeout]: '40000', [deletion]: '30000' }).ttlMs).toBe(30_000)
})

test('the ttl always covers two heartbeats', () => {
  expect(beatsOf({ [interval]: '20000' })).toEqual({ intervalMs: 20_000, ttlMs: 40_000 })
  expect(beatsOf({ [interval]: String(LIMITS.ttlMaxMs) })).toEqual({
    intervalMs: LIMITS.ttlMaxMs / 2,
    ttlMs: LIMITS.ttlMaxMs,
  })
})

test("invalid times give way to Nacos' defaults", () => {
  expect(beatsOf({ [interval]: '0', [timeout]: '9s' })).toEqual({
    intervalMs: 5_000,
    ttlMs: 15_000,
  })
})
