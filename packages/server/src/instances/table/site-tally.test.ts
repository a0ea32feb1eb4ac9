import type { TrafficFacts } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { NO_FALLBACK, SiteTally } from './site-tally.ts'

const UNMARKED = { tags: [], metadata: {} }
const OWN: TrafficFacts = { status: 'up', weight: 1 }
const EAST = { ...OWN, homeZone: 'east' }
const WEST = { ...OWN, homeZone: 'west' }

function tallyOf(...instances: TrafficFacts[]): SiteTally {
  const tally = new SiteTally('all')
  for (const instance of instances) tally.count(instance, UNMARKED, 1)
  return tally
}

test('callers stay at their site until its last healthy instance is gone', () => {
  const tally = tallyOf(EAST, OWN, OWN)

  tally.count(OWN, UNMARKED, -1)
  expect(tally.betterSite()).toBeUndefined()

  tally.count(OWN, UNMARKED, -1)
  expect(tally.betterSite()).toBe('east')
})

test('chooses among other sites by rank, and then by name', () => {
  expect(tallyOf(WEST, EAST).betterSite()).toBe('east')
  expect(tallyOf(WEST, { ...EAST, heldSince: 1 }).betterSite()).toBe('west')
})

test('falls back to a worse rank when the best rank has no instances left', () => {
  const tally = tallyOf(OWN, { ...EAST, heldSince: 1 })

  tally.count(OWN, UNMARKED, -1)

  expect(tally.betterSite()).toBe('east')
})

test('never chooses a site whose instances are down', () => {
  expect(tallyOf({ ...EAST, status: 'down' }).betterSite()).toBeUndefined()
})

test.each([
  [{ tags: [NO_FALLBACK] }, true],
  [{ metadata: { [NO_FALLBACK]: 'true' } }, true],
  [{ metadata: { [NO_FALLBACK]: 'false' } }, false],
])('a failed instance with %j forbids the fallback until it is removed: %s', (mark, isMarked) => {
  const tally = tallyOf(OWN)
  const facts = { ...UNMARKED, ...mark }

  tally.count({ ...OWN, status: 'down' }, facts, 1)
  expect(tally.isMarked).toBe(isMarked)

  tally.count({ ...OWN, status: 'down' }, facts, -1)
  expect(tally.isMarked).toBe(false)
})
