/**
 * Finds collects by their measurements. Agents derive the names of measurements from those of the
 * collects.
 *
 * @module
 */

import { COLLECT, withDerived } from '@rollcall/protocol'
import type { Resource, Resources } from '../../../operations/index.ts'

const SEPARATOR = '.'
const PAGE = 1_000

/** The parts of a measurement that name its collect, by the first part. `min`: the least number of parts. */
const PARTS: Readonly<
  Record<string, { readonly from: number; readonly to: number; readonly min: number }>
> = {
  PROC: { from: 0, to: 2, min: 2 },
  PLUGIN: { from: 0, to: 2, min: 2 },
  PORT: { from: 0, to: Infinity, min: 2 },
  RUN: { from: 1, to: 3, min: 4 },
}

/**
 * Returns the collects of measurements without duplicates: `PROC.bin` for `PROC.bin.cpu.idle`,
 * `API.ping` for `RUN.API.ping.ms`. Ignores system measurements, whose collects cannot be deleted.
 */
export function collectsOf(measurements: readonly string[]): readonly string[] {
  const names = measurements.flatMap((measurement) => {
    const parts = measurement.split(SEPARATOR)
    const which = PARTS[parts[0] ?? '']
    if (!which || parts.length < which.min) return []
    return parts.slice(which.from, which.to).join(SEPARATOR)
  })
  return [...new Set(names)]
}

/** Returns the collects of a leaf that agents receive under these names. The stored name may be shorter. */
export function* collectsNamed(
  resources: Resources,
  ns: string,
  names: ReadonlySet<string>,
): Iterable<Resource> {
  let after: string | undefined
  do {
    const page = resources.list({ type: COLLECT, ns, after, limit: PAGE })
    for (const collect of page.resources) {
      // An inner namespace lists the collects of its leaves, and has none itself.
      if (collect.ns !== ns) return
      if (names.has(withDerived(COLLECT, collect.properties)['name'] ?? '')) yield collect
    }
    after = page.next
  } while (after !== undefined)
}
