/**
 * The cached bodies of one service, read through different filters.
 *
 * @module
 */

import { expect } from 'vitest'
import { setUpPlane } from '../../../testing/index.ts'
import { AnswerCache } from '../answers/answer-cache.ts'
import { instanceFilter } from '../requests/instance-filter.ts'
import { ServiceBodies } from '../answers/service-bodies.ts'

export function setUp() {
  const t = setUpPlane()
  t.register()
  const bodies = new ServiceBodies(new AnswerCache(t.clock, 64 * 1_024 * 1_024))
  const read = (value: string) =>
    bodies.get(t.plane, { env: 'default', service: 'web' }, instanceFilter({ 'metadata.k': value }))
  return { ...t, read }
}

/** Expects that `count` other filters, padded by `length` characters, evict a cached body. */
export function expectEviction(count: number, length: number): void {
  const { read } = setUp()
  const first = read('first')
  const padding = 'x'.repeat(length)
  for (let n = 0; n < count; n += 1) void read(`${n}${padding}`)
  expect(read('first')).not.toBe(first)
}
