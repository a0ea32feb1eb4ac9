/**
 * Selects the rows of a list, in slices.
 *
 * @module
 */

import type { Steps } from '@rollcall/runtime'
import type { App, RowChange } from './directory.ts'
import type { Row } from './rows.ts'

type Fits = (row: Row) => boolean

export function* rowsOf(apps: readonly App[], fits: Fits): Steps<Row[]> {
  const found: Row[] = []
  for (const { rows } of apps) {
    for (const row of rows.values()) {
      if (fits(row)) found.push(row)
      yield 1
    }
  }
  return found
}

/**
 * Removals come last: for an application that it lacks, the Java client adopts all rows of the delta,
 * and undoes only later removals. But eureka-js-client removes by host and port, so a removal comes
 * before a new instance at the same address.
 */
export function* rowsOfDelta(apps: readonly (readonly RowChange[])[], fits: Fits): Steps<Row[]> {
  const found: Row[] = []
  for (const changes of apps) {
    const [live, removed]: [Row[], Row[]] = [[], []]
    for (const { row } of changes) {
      ;(row.action === 'DELETED' ? removed : live).push(row)
      yield 1
    }
    const used = new Set<string | undefined>()
    for (const row of removed.length > 0 ? live : []) {
      used.add(addressOf(row))
      yield 1
    }
    yield* append(found, removed, (row) => used.has(addressOf(row)) && fits(row))
    yield* append(found, live, fits)
    yield* append(found, removed, (row) => !used.has(addressOf(row)) && fits(row))
  }
  return found
}

function* append(found: Row[], rows: readonly Row[], fits: Fits): Steps {
  for (const row of rows) {
    if (fits(row)) found.push(row)
    yield 1
  }
}

function addressOf({ record }: Row): string | undefined {
  return record.content.addresses[0]
}
