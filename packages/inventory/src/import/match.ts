/**
 * Finds the resources that the rows of a file describe. No resource belongs to two rows.
 *
 * @module
 */

import type { Resource } from '@rollcall/protocol'
import type { Row } from '../row.ts'
import type { ImportProblem, Properties } from './plan.ts'
import { MACHINE, POOL, propertyOf } from './properties.ts'

export interface PlacedRow {
  readonly row: Row
  /**
   * The namespace that the request or the row names. If undefined, the resource may be in any
   * namespace.
   */
  readonly targetNs: string | undefined
}

export interface Match extends PlacedRow {
  /**
   * The matching resources. Empty if the resource is new. Multiple matches are in different
   * namespaces.
   */
  readonly found: readonly Resource[]
  /** The hostname that the machine keeps, although the row has it in another letter case. */
  readonly keptHostname?: string | undefined
}

export interface MatchRules {
  readonly type: string
  readonly columns: readonly string[]
  readonly primaryKey: string | undefined
  readonly key: string | undefined
  readonly update: boolean
}

interface Identified {
  readonly id?: string | undefined
  readonly properties: Properties
}

/** One way to recognize a resource. */
interface Lookup {
  /**
   * The property that is compared, or `id`. Undefined if the whole content is compared, which
   * several resources in a namespace may share.
   */
  readonly name: string | undefined
  readonly of: (item: Identified) => string | undefined
  /** True if the value identifies the same resource across namespaces. */
  readonly isGlobal: boolean
  readonly accepts?: (resource: Resource) => boolean
}

/**
 * Returns a match for each entry. An entry that duplicates an earlier entry is a problem instead.
 */
export function matchRows(
  entries: readonly PlacedRow[],
  existing: readonly Resource[],
  rules: MatchRules,
): { readonly matches: readonly Match[]; readonly problems: readonly ImportProblem[] } {
  const lookups = lookupsOf(rules)
  const { distinct, problems } = withoutRepeats(entries, lookups)
  const found = new Map<PlacedRow, readonly Resource[]>()
  const taken = new Set<Resource>()
  const search = (lookup: Lookup, isMove: boolean): void => {
    const find = finderOf(lookup, existing, taken)
    for (const entry of distinct) {
      const value = found.has(entry) ? undefined : lookup.of(entry.row)
      if (value === undefined) continue
      const resources = find(value, isMove ? undefined : entry.targetNs, isMove)
      if (resources.length > 0) found.set(entry, resources)
      for (const resource of resources) taken.add(resource)
    }
  }
  for (const lookup of lookups) search(lookup, false)
  // Only a resource that no row describes in its present namespace can have moved.
  for (const lookup of lookups) if (rules.update && lookup.isGlobal) search(lookup, true)
  const exact = new Set(found.keys())
  if (rules.update && rules.type === MACHINE)
    search(caselessLookup(entries, existing, rules), false)
  const matches = distinct.map((entry) => {
    const resources = found.get(entry) ?? []
    // No user has chosen the spelling of a machine that its agent has put into the pool.
    const placed = exact.has(entry) ? undefined : resources.find(({ ns }) => ns !== POOL)
    const keptHostname = propertyOf(placed?.properties ?? {}, rules.primaryKey)
    return { ...entry, found: resources, keptHostname }
  })
  if (rules.type !== MACHINE) return { matches, problems }
  const others = existing.filter((resource) => !taken.has(resource))
  return { matches: withNamesakes(matches, others, rules.primaryKey), problems }
}

/**
 * Adds a machine's other resources with the same hostname to its match. A row without a namespace
 * means the whole machine, which may have a different id in each leaf.
 */
function withNamesakes(
  matches: readonly Match[],
  others: readonly Resource[],
  primaryKey: string | undefined,
): Match[] {
  const byName = groupBy(others, ({ properties }) => propertyOf(properties, primaryKey))
  return matches.map((match) => {
    const name = propertyOf(match.found[0]?.properties ?? {}, primaryKey) ?? ''
    const namesakes = match.targetNs === undefined ? byName.get(name) : undefined
    if (!namesakes) return match
    byName.delete(name)
    return { ...match, found: [...match.found, ...namesakes] }
  })
}

export function repeated(name: string, value: string, rows: readonly number[]): ImportProblem {
  const message = `The ${name} "${value}" is repeated; keep one row, or change it in the others.`
  return { rows, code: 'already_exists', message }
}

/** Returns the ways to recognise a resource, the most reliable first. */
function lookupsOf({ type, primaryKey, key }: MatchRules): readonly Lookup[] {
  const by = (name: string): Lookup => ({
    name,
    of: ({ properties }) => propertyOf(properties, name),
    isGlobal: name !== primaryKey || type === MACHINE,
  })
  const byId: Lookup = { name: 'id', of: ({ id }) => id, isGlobal: true }
  if (key !== undefined) {
    // A resource without the `key` property, such as a machine that its agent has registered, is
    // matched by its primary key and then gets the property.
    const accepts = ({ properties }: Resource): boolean => propertyOf(properties, key) === undefined
    const others = primaryKey === undefined ? [] : [{ ...by(primaryKey), accepts }]
    return [by(key), byId, ...others]
  }
  if (primaryKey !== undefined) return [byId, by(primaryKey)]
  // A row with an unknown id is new, whatever its content.
  const content = (item: Identified): string | undefined =>
    item.id !== undefined && 'number' in item ? undefined : contentOf(item.properties)
  return [byId, { name: undefined, of: content, isGlobal: false }]
}

/**
 * Recognizes a machine by its hostname in any letter case. It skips a hostname that the file or the
 * registry has in several spellings, since those may be different machines.
 */
function caselessLookup(
  entries: readonly PlacedRow[],
  existing: readonly Resource[],
  { primaryKey: name, key }: MatchRules,
): Lookup {
  const of = ({ properties }: Identified): string | undefined =>
    propertyOf(properties, name)?.toLowerCase()
  const sides = [
    groupBy<Identified>(
      entries.map(({ row }) => row),
      of,
    ),
    groupBy(existing, of),
  ]
  const spellingsIn = (items: readonly Identified[] = []): number =>
    new Set(items.map(({ properties }) => propertyOf(properties, name))).size
  const accepts = (resource: Resource): boolean =>
    (key === name || propertyOf(resource.properties, key) === undefined) &&
    sides.every((side) => spellingsIn(side.get(of(resource) ?? '')) === 1)
  return { name, of, isGlobal: true, accepts }
}

function contentOf(properties: Properties): string {
  const names = Object.keys(properties).filter((name) => properties[name] !== '')
  return JSON.stringify(names.sort().map((name) => [name, properties[name]]))
}

function finderOf(
  { name, of, accepts }: Lookup,
  existing: readonly Resource[],
  taken: ReadonlySet<Resource>,
): (value: string, ns: string | undefined, isOne: boolean) => Resource[] {
  let anywhere: Map<string, Resource[]> | undefined
  let inNamespace: Map<string, Resource[]> | undefined
  const isFree = (resource: Resource): boolean =>
    !taken.has(resource) && accepts?.(resource) !== false
  return (value, ns, isOne) => {
    const group =
      ns === undefined
        ? (anywhere ??= groupBy(existing, of)).get(value)
        : (inNamespace ??= groupBy(existing, (each) => slot(each.ns, of(each)))).get(
            `${ns}\n${value}`,
          )
    if (!group) return []
    if (!isOne && name !== undefined) return group.filter(isFree)
    for (let last = group.pop(); last; last = group.pop()) if (isFree(last)) return [last]
    return []
  }
}

function withoutRepeats(
  entries: readonly PlacedRow[],
  lookups: readonly Lookup[],
): { readonly distinct: readonly PlacedRow[]; readonly problems: readonly ImportProblem[] } {
  const problems: ImportProblem[] = []
  const repeats = new Set<PlacedRow>()
  for (const [at, { name, of }] of lookups.entries()) {
    if (name === undefined) continue
    // Rows without a namespace may share a primary key if their ids lead to different namespaces.
    const isKnownOtherwise = ({ row, targetNs }: PlacedRow): boolean =>
      targetNs === undefined && lookups.slice(0, at).some((other) => other.of(row) !== undefined)
    const groups = groupBy(entries, (entry) =>
      isKnownOtherwise(entry) ? undefined : slot(entry.targetNs ?? '*', of(entry.row)),
    )
    for (const group of groups.values()) {
      if (group.length === 1) continue
      const rows = group.map(({ row }) => row.number)
      problems.push(repeated(name, of(group[0].row) ?? '', rows))
      for (const entry of group.slice(1)) repeats.add(entry)
    }
  }
  return { distinct: entries.filter((entry) => !repeats.has(entry)), problems }
}

function slot(ns: string, value: string | undefined): string | undefined {
  return value === undefined ? undefined : `${ns}\n${value}`
}

/** Groups items by a key, and omits those without one. Node.js 20 has no `Map.groupBy`. */
export function groupBy<T>(
  items: Iterable<T>,
  keyOf: (item: T) => string | undefined,
): Map<string, [T, ...T[]]> {
  const groups = new Map<string, [T, ...T[]]>()
  for (const item of items) {
    const key = keyOf(item)
    if (key === undefined) continue
    const group = groups.get(key)
    if (group) group.push(item)
    else groups.set(key, [item])
  }
  return groups
}
