/**
 * Why the index of search has a sorted map of its own: the same work on it, and on the B-tree of the
 * library that all other parts use. Both run in this process.
 *
 * @module
 */

import { compareText } from '@rollcall/runtime'
import { OrderedMap } from '../../../packages/server/src/catalog/collections/ordered-map.ts'
import { ChunkedMap } from '../../../packages/server/src/catalog/search/chunked-map.ts'
import { textsBelow } from '../../../packages/server/src/catalog/search/lower-bound.ts'
import { beside, milliseconds, type Bench, type Row, type Scenario } from '../suite/scenario.ts'

const COUNT = { quick: 50_000, full: 500_000 }
const PREFIX = 'web-'

export const sortedMaps: Scenario = {
  name: 'sorted-maps',
  about: 'the sorted map of the search index, beside the B-tree of sorted-btree',
  run: async (bench) => measure(bench),
}

function measure({ quick }: Bench): Row[] {
  const count = quick ? COUNT.quick : COUNT.full
  // The multiplication scatters the values.
  const values = Array.from({ length: count }, (_, at) => PREFIX + Math.imul(at, 0x9e_37_79_b1))
  const chunks = new ChunkedMap<string, number>(textsBelow)
  const tree = new OrderedMap<string, number>(undefined, compareText)
  const row = (what: string, ours: () => number, theirs: () => number): Row => ({
    measure: what,
    ...beside(cpuOf(ours, count), 'sorted-btree', cpuOf(theirs, count).value),
    details: {},
  })
  return [
    row(
      `CPU to add ${count} values`,
      () => values.filter((value, at) => chunks.getOrAdd(value, at) === at).length,
      () => values.filter((value, at) => tree.set(value, at, false)).length,
    ),
    row(
      'CPU to count them by their common prefix',
      () => chunks.countWhile(PREFIX, (value) => value.startsWith(PREFIX)),
      () => tree.forRange(PREFIX, `${PREFIX}~`, false),
    ),
  ]
}

function cpuOf(work: () => number, expected: number): Row['ours'] {
  const before = process.cpuUsage()
  const count = work()
  const { user, system } = process.cpuUsage(before)
  if (count !== expected) throw new Error(`Counted ${count} values instead of ${expected}.`)
  return milliseconds((user + system) / 1000)
}
