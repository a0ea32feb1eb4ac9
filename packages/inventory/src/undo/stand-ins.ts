/**
 * Finds the rows that the node has added in place of deleted ones. An undo replaces such a row, unless
 * somebody has edited it. Pure.
 *
 * @module
 */

import type { Resource, ResourceEdit } from '@rollcall/protocol'
import { groupBy } from '../import/match.ts'
import type { Properties } from '../import/plan.ts'
import { MAINTAINED, OBSERVED, POOL, propertyOf } from '../import/properties.ts'
import type { PresentRows, Reversal } from './reversal.ts'

/** The properties with which an agent registers its machine. */
const REGISTERED: ReadonlySet<string> = new Set(['hostname', 'ip', 'sn', ...MAINTAINED])

type Restored = Reversal & { wanted: NonNullable<Reversal['wanted']> }

/** Returns the hostname of a row in lowercase. */
export function hostOf({ properties }: Pick<Resource, 'properties'>): string | undefined {
  return propertyOf(properties, 'hostname')?.toLowerCase()
}

/**
 * Finds the rows that a running agent has registered for a deleted machine, in the pool or in the
 * leaves whose hostname pattern matches. Sets `replaced` of the machine's reversal to those rows,
 * and `twins` to the machine's other rows that may be newer than the delete.
 */
export function replaceRegistered(
  reversals: readonly Reversal[],
  edits: readonly ResourceEdit[],
  { rows, placements }: PresentRows,
): void {
  const edited = new Set(reversals.map(({ stored }) => stored))
  const others = groupBy(rows, (row) => (edited.has(row) ? undefined : hostOf(row)))
  const deletes = groupBy(edits, ({ action, key }) =>
    action === 'delete' ? key?.toLowerCase() : undefined,
  )
  const restored = reversals.filter((one): one is Restored => !!one.deletion && !!one.wanted)
  for (const [host, own] of groupBy(restored, ({ wanted }) => hostOf(wanted))) {
    const earlier = remainingPlaces(deletes.get(host) ?? [])
    const [first] = own
    for (const row of others.get(host) ?? []) {
      const here = own.find(({ wanted }) => wanted.ns === row.ns)
      if (!here && earlier?.has(row.ns)) continue
      // Without `earlier`, a row in a matching leaf may be older than the delete.
      const isPlaced = earlier !== undefined && placements?.get(host)?.includes(row.ns) === true
      const reversal = here ?? first
      if (isAsRegistered(row) && (here || isPlaced || row.ns === POOL)) replace(reversal, row)
      else if (!here) reversal.twins = [...(reversal.twins ?? []), row]
    }
  }
}

/** Returns the namespaces that still had the machine after all its deletes, if the history knows. */
function remainingPlaces(deletes: readonly ResourceEdit[]): Set<string> | undefined {
  const alsoIn = deletes.at(-1)?.alsoIn
  return alsoIn && new Set(alsoIn.filter((path) => deletes.every(({ ns }) => ns !== path)))
}

function replace(reversal: Restored, row: Resource): void {
  const { stored, wanted, deletion, replaced = [] } = reversal
  reversal.replaced = [...replaced, row]
  const { ip } = row.properties
  if (!stored && deletion?.ipFromAgent === true && ip !== undefined)
    reversal.wanted = { ...wanted, properties: { ...wanted.properties, ip } }
}

function isAsRegistered({ properties }: Resource): boolean {
  const status = propertyOf(properties, 'status')
  const isObserved = status !== undefined && OBSERVED.has(status)
  return isObserved && Object.keys(properties).every((name) => REGISTERED.has(name))
}

/**
 * A namespace that is created again gets copies of its parent's templates. A restored row replaces
 * the copy with its primary key, or in a type without one, a copy with the same properties.
 */
export function replaceCopies(
  reversals: readonly Reversal[],
  { copies = [], primaryKey }: PresentRows,
): void {
  const slotOf = ({ ns, properties }: Pick<Resource, 'ns' | 'properties'>): string =>
    `${ns} ${propertyOf(properties, primaryKey) ?? contentOf(properties)}`
  const edited = new Set(reversals.map(({ stored }) => stored?.id))
  const free = groupBy(copies, (row) => (edited.has(row.id) ? undefined : slotOf(row)))
  for (const reversal of reversals) {
    const { stored, wanted, replaced = [] } = reversal
    const copy = !stored && wanted ? free.get(slotOf(wanted))?.pop() : undefined
    if (copy && replaced.every(({ id }) => id !== copy.id)) reversal.replaced = [...replaced, copy]
  }
}

/** Returns a text that is equal for equal properties. */
export function contentOf(properties: Properties): string {
  const names = Object.keys(properties).sort()
  return JSON.stringify(names.map((name) => [name, properties[name]]))
}
