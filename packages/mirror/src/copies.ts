/**
 * Which instances are copied, and what their copies look like. A copy has an id of its own, so no
 * write of the mirror can reach a real registration. In Nacos, which stores no id, the mirror
 * leaves the addresses of real registrations alone. The fingerprint of a copy prevents loops:
 *
 *      rollcall-mirror: from-eureka 3f9c01d2e4b7     in Rollcall
 *      rollcall-mirror: to-eureka 90ab44c1f0e2       in the other registry
 *
 * The second word is a hash of the original.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { RESERVED_PREFIX } from '@rollcall/protocol'
import { getOrAdd } from '@rollcall/runtime'
import { copyId, isCopyId } from './copy-id.ts'
import { renamedKeys, type KeyRule } from './metadata-keys.ts'
import {
  FINGERPRINT_KEY,
  objectOf,
  type SideEntry,
  type EntryId,
  type SideReading,
} from './side.ts'

const HASH_LENGTH = 12

/**
 * Caches the copy that `copiesFrom` made of each entry. A side that watches for changes returns the
 * same objects for unchanged entries.
 */
type Made = WeakMap<CopyRoute, WeakMap<SideEntry, Copy | false>>
const DUE: Made = new WeakMap()
const LISTED: Made = new WeakMap()

/** One direction of a mirror. */
export interface CopyRoute {
  /** Mirrors with the same name share their copies. */
  readonly name: string
  readonly isToRollcall: boolean
  readonly wants: (service: string) => boolean
  /** Which keys of metadata the target accepts. */
  readonly keyRule: KeyRule
  readonly hasOnlyAddresses?: boolean | undefined
}

export interface Copy extends SideEntry {
  /** Equal for copies with the same content and status. */
  readonly state: string
  /** The keys of the original's metadata that have another name in the copy. */
  readonly renamed?: ReadonlyMap<string, string>
}

/** The copies that should exist according to the source of a route, keyed by id. */
export interface DueCopies extends Pick<
  SideReading,
  'epoch' | 'hides' | 'isCertain' | 'postponed'
> {
  readonly copies: ReadonlyMap<string, Copy>
  readonly ended: ReadonlySet<string>
}

export function dueCopiesOf(reading: SideReading, route: CopyRoute): DueCopies {
  const make = (one: SideEntry) => isOriginal(one, route) && copyOf(one, route)
  return {
    ...reading,
    copies: copiesFrom(
      reading.entries,
      getOrAdd(DUE, route, () => new WeakMap()),
      make,
    ),
    ended: new Set(reading.ended.map((original) => copyIdOf(original, route))),
  }
}

/** Returns the copies that the target of a route lists. */
export function listedOf({ writable }: SideReading, route: CopyRoute): ReadonlyMap<string, Copy> {
  const make = (one: SideEntry): Copy | false => {
    if (!isCopyOf(one, route)) return false
    if (route.hasOnlyAddresses) return withState({ ...one, id: copyIdOf(one, route) })
    // The id counts too, since a real client may have taken over the metadata of a copy.
    return isCopyId(one.id) && withState(one)
  }
  return copiesFrom(
    writable,
    getOrAdd(LISTED, route, () => new WeakMap()),
    make,
  )
}

/** Whether an entry of the target has the fingerprint of the route, and one of its services. */
export function isCopyOf(entry: SideEntry, route: Omit<CopyRoute, 'keyRule'>): boolean {
  return route.wants(entry.service) && labelIn(entry) === labelOf(route)
}

/**
 * Returns the ids of the copies whose address is taken by another instance. Writing such a copy
 * would change that instance.
 */
export function displacedIn({ writable }: SideReading, route: CopyRoute): ReadonlySet<string> {
  if (!route.hasOnlyAddresses) return new Set()
  const ids = new Set(writable.map((one) => copyIdOf(one, route)))
  for (const one of writable) if (labelIn(one) === labelOf(route)) ids.delete(copyIdOf(one, route))
  return ids
}

/**
 * Whether the listed copy has all metadata keys of the wanted copy. The fingerprint covers only the
 * original, and an older mirror may have renamed the keys differently.
 */
export function hasKeysOf(listed: Copy, wanted: Copy): boolean {
  return Object.keys(wanted.metadata).every((key) => Object.hasOwn(listed.metadata, key))
}

/** Returns a test for names of services. Patterns ignore case, and `*` matches any text. */
export function serviceFilter(
  only: readonly string[] | undefined,
  except: readonly string[],
): CopyRoute['wants'] {
  const included = anyOf(only ?? ['*'])
  const excluded = anyOf([...except, 'consul', `${RESERVED_PREFIX}*`])
  return (service) => {
    // A service of Nacos matches with and without its group.
    const names = [service, service.replace(/^.*?@@/s, '')]
    return names.some((one) => included.test(one)) && !names.some((one) => excluded.test(one))
  }
}

function anyOf(patterns: readonly string[]): RegExp {
  const sources = patterns.map((pattern) =>
    pattern.replace(/[\\^$.+?()[\]{}|]/g, '\\$&').replace(/\*+/g, '.*'),
  )
  return new RegExp(`^(?:${sources.join('|')})$`, 'is')
}

/**
 * Whether an entry should be copied. Copies that other mirrors made in Rollcall are copied onwards.
 * A copy is never copied into Rollcall, so there is no loop.
 */
function isOriginal(entry: SideEntry, route: CopyRoute): boolean {
  if (!route.wants(entry.service)) return false
  const label = labelIn(entry)
  if (label === undefined) return true
  return !route.isToRollcall && label.startsWith('from-') && label !== `from-${route.name}`
}

function copyOf(original: SideEntry, route: CopyRoute): Copy {
  const { service, metadata, fields } = original
  const fingerprint = `${labelOf(route)} ${hashOf([service, metadata, fields])}`
  const id = copyIdOf(original, route)
  const allMetadata = { ...metadata, [FINGERPRINT_KEY]: fingerprint }
  const copy = withState({ ...original, id, place: '', metadata: allMetadata })
  const renamed = renamedKeys(Object.keys(allMetadata), route.keyRule)
  if (renamed.size === 0) return copy
  const pairs = Object.entries(allMetadata).map(
    ([key, text]) => [renamed.get(key) ?? key, text] as const,
  )
  return { ...copy, metadata: Object.fromEntries(pairs), renamed }
}

/**
 * Returns the id of an entry's copy. The id is valid in every protocol, and unique across all
 * services and nodes.
 */
function copyIdOf({ service, place, id }: EntryId, route: CopyRoute): string {
  return copyId(id, hashOf([labelOf(route), service.toLowerCase(), place, id]))
}

function labelOf({ name, isToRollcall }: Pick<CopyRoute, 'name' | 'isToRollcall'>): string {
  return `${isToRollcall ? 'from' : 'to'}-${name}`
}

function labelIn({ metadata }: SideEntry): string | undefined {
  return metadata[FINGERPRINT_KEY]?.split(' ')[0]
}

export function withState({
  service,
  id,
  place,
  status,
  metadata,
  fields,
  ...rest
}: SideEntry): Copy {
  // With the fields in one order, thousands of copies share one shape, and the planner is faster.
  const state = `${metadata[FINGERPRINT_KEY] ?? ''} ${status}`
  return { service, id, place, status, metadata, fields, state, ...rest }
}

function copiesFrom(
  entries: readonly SideEntry[],
  made: WeakMap<SideEntry, Copy | false>,
  make: (entry: SideEntry) => Copy | false,
): Map<string, Copy> {
  const copies = new Map<string, Copy>()
  for (const entry of entries) {
    const copy = getOrAdd(made, entry, () => make(entry))
    if (copy) copies.set(copy.id, copy)
  }
  return copies
}

/**
 * Hashes a value regardless of the order of its keys, which differs between the servers of one
 * registry.
 */
function hashOf(value: unknown): string {
  const text = JSON.stringify(value, (_key, one: unknown) =>
    objectOf(one) === one ? Object.entries(one).sort(([a], [b]) => (a < b ? -1 : 1)) : one,
  )
  return createHash('sha256').update(text).digest('hex').slice(0, HASH_LENGTH)
}
