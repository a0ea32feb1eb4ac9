/**
 * Finds out what a copy, a move, an import or a delete of keys would do. It writes nothing.
 *
 * @module
 */

import type { ListedKey } from '@rollcall/client/browser'
import {
  countText,
  hasCode,
  invalidArgument,
  keyFormatOf,
  NACOS_PREFIX,
  nacosNameWarning,
  RegistryError,
  rightsOf,
  syntaxRuleOf,
  unlessCode,
  type Identity,
} from '@rollcall/protocol'
import {
  asFolder,
  commonFolder,
  hiddenKeysNote,
  keyFault,
  omitted,
  type FileKey,
} from './key-file.ts'
import { pairOf, renamed, type KeyPair } from './key-pairs.ts'
import { selecting, type KeySelection } from './key-selection.ts'
import { keyWarnings } from './key-warnings.ts'
import { leftRuleNotes } from './left-rules.ts'
import { readKeys, type KeyClient, type Place } from './read-keys.ts'

interface Between {
  readonly kind: 'compare' | 'copy' | 'move'
  readonly from: string
  readonly to: string
  /** Whether `from` and `to` are folders. */
  readonly isPrefix: boolean
  /** Restricts the request to these keys of `from`. */
  readonly only?: KeySelection | undefined
}

export type KeyRequest = {
  /** If true, keys that exist in the target with different content are left unchanged. */
  readonly skipsChanged?: boolean
  /**
   * If true, writes even if other clients change the keys meanwhile, and overwrites keys that
   * sessions hold.
   */
  readonly isUnguarded?: boolean
} & (
  | Between
  | { readonly kind: 'import'; readonly keys: readonly FileKey[] }
  | { readonly kind: 'delete'; readonly prefix: string; readonly only?: KeySelection | undefined }
)

interface Sides {
  readonly source?: Place
  readonly target: Place
  readonly pairs: readonly KeyPair[]
  readonly notes: readonly string[]
}

export interface KeyPlan extends Sides {
  readonly request: KeyRequest
  /** The pairs that need a write. */
  readonly writes: readonly KeyPair[]
  /** If there is any problem, nothing is written. */
  readonly problems: readonly string[]
  /**
   * True if the caller is known to have the right to read every key of the source and the target.
   */
  readonly readsAll: boolean
}

type Read = (place: Place) => Promise<ReadonlyMap<string, ListedKey>>

const quoted = JSON.stringify

/**
 * Plans a request. Throws `key_not_found` if there are no keys to work on, and `invalid_argument`
 * if the request is invalid.
 */
export async function planKeys(
  client: KeyClient,
  request: KeyRequest,
  signal?: AbortSignal,
): Promise<KeyPlan> {
  const keysOnly = request.kind === 'delete'
  const read: Read = async (place) => (await readKeys(client, place, { keysOnly, signal })).keys
  const sides = await sidesOf(request, read)
  const writes = sides.pairs.filter((pair) => isWritten(pair, request))
  const problems = [
    ...sides.pairs.flatMap((pair) => problemOf(pair, request, sides) ?? []),
    ...(await syntaxProblems(client, writes)),
  ]
  const isNacos = writes.some(({ wanted }) => wanted?.key.startsWith(NACOS_PREFIX))
  const identity = request.isUnguarded && !isNacos ? undefined : await client.whoami()
  const hidden = identity && hiddenPlaces(identity, sides)
  const notes = [
    ...sides.notes,
    // An import needs no such note: it names its keys, and the node refuses keys that the caller
    // may not read.
    ...(request.kind === 'import' ? [] : (hidden ?? [])).map(hiddenKeysNote),
    ...keyWarnings(writes.flatMap(({ wanted }) => wanted ?? [])),
    ...unservedNotes(writes, identity?.env),
    ...(writes.length > 0 ? await ruleNotes(client, request, sides) : []),
  ]
  return { ...sides, request, writes, problems, notes, readsAll: hidden?.length === 0 }
}

/** Names the first key that Nacos clients cannot read, and counts the others. */
function unservedNotes(writes: readonly KeyPair[], env: string | undefined): string[] {
  const [first, ...others] = writes.flatMap(
    ({ wanted, source }) =>
      (wanted && nacosNameWarning(wanted.key, { env, source: source?.key })) ?? [],
  )
  if (first === undefined) return []
  return others.length === 0
    ? [first]
    : [`${first} They cannot read ${countText(others.length, 'other key')} either.`]
}

async function ruleNotes(
  { kv }: KeyClient,
  { kind }: KeyRequest,
  { source, target }: Sides,
): Promise<string[]> {
  if (!source || (kind !== 'copy' && kind !== 'move')) return []
  // Ignore errors, so that a note cannot fail the transfer. For example, a node of an earlier
  // release has no such rules.
  const [syntax, retention] = await Promise.all([
    unlessCode('any', () => kv.syntax.list()),
    unlessCode('any', () => kv.retention.list()),
  ])
  const { rules = [], defaults = [] } = retention ?? {}
  return leftRuleNotes(
    { kind, from: source.name, to: target.name, isPrefix: source.isPrefix },
    { syntax: syntax ?? { prefixes: [] }, retention: rules, defaults },
  )
}

async function sidesOf(request: KeyRequest, read: Read): Promise<Sides> {
  if (request.kind === 'import') {
    const { keys } = request
    const target = only(keys, { name: commonFolder(keys), isPrefix: keys.length > 1 })
    const stored = keys.length === 0 ? undefined : await read(target)
    return { target, pairs: keys.map((one) => pairOf(one, stored?.get(one.key))), notes: [] }
  }
  if (request.kind !== 'delete') return await sidesBetween(request, read)
  const target = { name: request.prefix, isPrefix: true, has: selecting(request.only) }
  if (target.name === '' && !request.only) throw invalidArgument('Name the folder to delete.')
  const stored = [...(await read(target)).values()]
  if (stored.length === 0) throw notFound(target)
  const notes = stored.some(isOwned)
    ? [
        'Some keys have a lease or a session. Deleting a locked key releases the lock before its holder has stopped.',
      ]
    : []
  return { target, pairs: stored.map(extra), notes }
}

async function sidesBetween(request: Between, read: Read): Promise<Sides> {
  const isCompare = request.kind === 'compare'
  const [from, to] = placesOf(request)
  const nameOf = ({ key }: ListedKey): string => to.name + key.slice(from.name.length)
  // Skip the empty key that marks the folder, if its new name at the top level would be empty.
  const isNamed = (one: ListedKey): boolean => nameOf(one) !== '' || Boolean(one.value?.length)
  const all = [...(await read(from)).values()]
  const owned = isCompare ? [] : all.filter(isOwned).map(({ key }) => key)
  if (all.length === 0 && !isCompare) throw notFound(from)
  if (owned.length > 0 && !from.isPrefix) throw invalidArgument(ownedText(all[0] as ListedKey))
  const sources = all.filter((one) => (isCompare || !isOwned(one)) && isNamed(one))
  const wanted = sources.map((one) => ({ ...renamed(one, nameOf(one)), source: one }))
  const target = isCompare ? to : only(wanted, to)
  const stored = await read(target)
  if (all.length + stored.size === 0) throw notFound(from)
  const names = new Set(wanted.map(({ key }) => key))
  const pairs = [
    ...wanted.map(({ source, ...one }) => pairOf(one, stored.get(one.key), source)),
    ...[...stored.values()].filter(({ key }) => !names.has(key)).map(extra),
  ]
  const has = (one: ListedKey): boolean => from.has(one) && !isOwned(one) && nameOf(one) !== ''
  const notes = omitted(owned, 'with a lease or a session')
  return { source: { ...from, has }, target, pairs, notes }
}

/**
 * Returns the source and the target. If one folder is inside the other, the keys of the inner
 * folder do not count as keys of the outer folder.
 */
function placesOf({ from, to, isPrefix, only: selection }: Between): [Place, Place] {
  if (!isPrefix && (from === '' || to === '' || from.endsWith('/'))) {
    throw invalidArgument('Name two keys, or two folders with --prefix.')
  }
  const inFolder = to.endsWith('/') ? to + from.slice(from.lastIndexOf('/') + 1) : to
  const [source, target] = isPrefix ? [asFolder(from), asFolder(to)] : [from, inFolder]
  if (source === target) {
    throw invalidArgument(`The source and the target are both ${quoted(source)}. Change one.`)
  }
  const placeOf = (name: string, other: string): Place => ({
    name,
    isPrefix,
    has: ({ key }) => !(other.startsWith(name) && key.startsWith(other)),
  })
  const whole = placeOf(source, target)
  const isSelected = selecting(selection)
  return [{ ...whole, has: (one) => whole.has(one) && isSelected(one) }, placeOf(target, source)]
}

function only(keys: readonly FileKey[], { name, isPrefix }: Omit<Place, 'has'>): Place {
  const names = new Set(keys.map(({ key }) => key))
  return { name, isPrefix, has: ({ key }) => names.has(key) }
}

function extra(stored: ListedKey): KeyPair {
  return { state: 'extra', key: stored.key, stored }
}

/**
 * Returns whether a pair needs a write. A move also writes a key that is already equal in the
 * target, so that it never deletes a value without storing it.
 */
function isWritten({ state }: KeyPair, { kind, skipsChanged }: KeyRequest): boolean {
  if (kind === 'compare' || (state === 'changed' && skipsChanged)) return false
  return state !== 'equal' || kind === 'move'
}

function problemOf(pair: KeyPair, request: KeyRequest, sides: Sides): string | undefined {
  const { key, stored, source, wanted } = pair
  const isLeasedImport = request.kind === 'import' && !request.skipsChanged && stored?.lease
  if (!wanted || !(isWritten(pair, request) || isLeasedImport)) return undefined
  // A put would take the key from the process that holds it.
  if (stored && (stored.lease || (stored.session && !request.isUnguarded))) return ownedText(stored)
  if (!source || !sides.source) return undefined
  // Refuse a new name inside the source folder: a second run would treat that key as a source.
  const { name, isPrefix } = sides.source
  const isInside = isPrefix && !sides.target.name.startsWith(name) && key.startsWith(name)
  const fault = isInside
    ? `${quoted(key)} is inside the source; move the keys through another folder`
    : keyFault(key)
  return fault && `${quoted(source.key)} cannot get its new name: ${fault}.`
}

function isOwned({ lease, session }: ListedKey): boolean {
  return lease !== undefined || session !== undefined
}

function ownedText({ key, lease, session }: ListedKey): string {
  const owner = lease === undefined ? `session ${session?.id}` : `lease ${lease}`
  return `The key ${quoted(key)} belongs to the ${owner}. Omit the key, or wait until its owner has ended.`
}

function notFound({ name, isPrefix }: Place): RegistryError {
  const message = `There is no key ${isPrefix ? 'that starts with ' : ''}${quoted(name)}.`
  return new RegistryError('key_not_found', message, { details: { key: name } })
}

/**
 * Returns the places that the caller may not read completely. A list silently omits the keys that
 * the caller may not read.
 */
function hiddenPlaces({ rules }: Identity, { source, target }: Sides): string[] {
  const rights = rightsOf(rules)
  const isHidden = ({ name, isPrefix }: Place): boolean =>
    !rights.allows({ area: 'keys', may: 'read', name, below: isPrefix ? 'all' : undefined })
  return [source ?? [], target]
    .flat()
    .filter(isHidden)
    .map(({ name }) => name)
}

/**
 * Checks the syntax of the values locally. A node reports only the first invalid value of a
 * transaction, and none in a dry run.
 */
async function syntaxProblems({ kv }: KeyClient, writes: readonly KeyPair[]): Promise<string[]> {
  const files = writes.flatMap(({ key, wanted, stored }) => {
    const format = wanted && keyFormatOf(key, wanted.flags ?? stored?.flags)
    return format ? { key, format, value: wanted.value } : []
  })
  if (files.length === 0) return []
  const rules = await kv.syntax.list().catch((error: unknown) => {
    // Earlier releases have no such rules.
    if (hasCode(error, 'route_not_found')) return { prefixes: [] }
    throw error
  })
  const checked = files.filter(({ key }) => syntaxRuleOf(rules, key))
  if (checked.length === 0) return []
  const { syntaxFaultOf, syntaxRefusal } = await import('@rollcall/protocol/syntax')
  return checked.flatMap(({ key, format, value }) => {
    const fault = syntaxFaultOf(format, value, syntaxRuleOf(rules, key))
    return fault ? syntaxRefusal(key, format, fault).message : []
  })
}
