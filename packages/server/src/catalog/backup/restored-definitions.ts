/**
 * Chooses which definitions of persistent instances the restored catalog contains. Definitions that
 * programs registered for themselves describe what is running now, so the restore keeps the current
 * ones. All other definitions come from the backup.
 *
 * @module
 */

import { inSlices } from '@rollcall/runtime'
import type { Definition, SelfRegistration } from '../definitions/definition-record.ts'
import type { Engine, KeyValue } from '../engine.ts'
import { decodeJson } from '../engine/json-value.ts'
import { compareKeys } from '../engine/key-order.ts'
import { definitionKey, FAMILY, parseDefinitionKey } from '../key-schema.ts'
import type { RestoredEntry } from '../engine/restore-check.ts'
import type { CountedCatalog } from './data-records.ts'

export const DEFINITIONS_PREFIX: string = `${FAMILY.definition}/`
const PAGE_ENTRIES = 1_000

/** Counts of self-registered services, which programs have registered for themselves. */
export interface SelfRegisteredCounts {
  /** The definitions that the registry has now. A restore keeps all of them. */
  readonly kept: number
  /**
   * Of the definitions that only the backup has, how many the restore adds and how many it skips.
   */
  readonly restored: number
  readonly skipped: number
}

export interface RestoredDefinitions {
  /** The definition entries of the restored catalog, sorted by key. */
  readonly entries: Iterable<RestoredEntry>
  /** The entries that come from the present content. */
  readonly kept: readonly KeyValue[]
  readonly selfRegistered: SelfRegisteredCounts
  /** How many current definitions the restored catalog lacks. */
  readonly deleted: number
}

export interface DefinitionChoice extends CountedCatalog {
  /** Adds the backup's self-registered services even if the registry already has some. */
  readonly withSelfRegistered: boolean
}

/** Merges the current definitions with `saved`, the backup's entries below `DEFINITIONS_PREFIX`. */
export async function restoredDefinitions(
  saved: readonly RestoredEntry[],
  choice: DefinitionChoice,
): Promise<RestoredDefinitions> {
  const { engine, clock, withSelfRegistered } = choice
  const present = await classify(await presentEntries(engine, DEFINITIONS_PREFIX), choice)
  const backup = await classify(saved, choice)
  const principalsOf = new Map<string, string[]>()
  const isRunning = ({ localId, principal }: SelfRegistration): boolean =>
    principalsOf.get(localId)?.some((one) => one === principal || !one || !principal) === true
  const keptKeys = new Set<string>()
  const kept: KeyValue[] = []
  const selfRegistered = { kept: 0, restored: 0, skipped: 0 }
  await inSlices(clock, present, ({ entry, owner, registration }) => {
    if (registration === undefined) return
    const { localId, principal } = registration
    principalsOf.set(localId, [...(principalsOf.get(localId) ?? []), principal])
    if (registration.isService && entry.key === owner) selfRegistered.kept += 1
    keptKeys.add(owner)
    kept.push(entry)
  })
  const isWanted = withSelfRegistered || selfRegistered.kept === 0
  const brought: RestoredEntry[] = []
  const broughtKeys = new Set<string>()
  await inSlices(clock, backup, ({ entry, owner, registration }) => {
    if (keptKeys.has(owner) || (registration !== undefined && isRunning(registration))) return
    if (registration?.isService === true && entry.key === owner) {
      selfRegistered[isWanted ? 'restored' : 'skipped'] += 1
    }
    if (registration !== undefined && !isWanted) return
    brought.push(entry)
    broughtKeys.add(owner)
  })
  let deleted = 0
  await inSlices(clock, present, ({ entry: { key }, owner }) => {
    if (key === owner && !keptKeys.has(key) && !broughtKeys.has(key)) deleted += 1
  })
  return { entries: inOrder(kept, brought), kept, selfRegistered, deleted }
}

/** A definition, or its edits. */
interface Classified<Entry> {
  readonly entry: Entry
  /** The key of the definition. */
  readonly owner: string
  /** Undefined unless a program has registered the definition for itself. */
  readonly registration: SelfRegistration | undefined
}

/** Expects sorted entries, in which a definition precedes its edits. */
async function classify<Entry extends RestoredEntry>(
  entries: readonly Entry[],
  { clock, selfRegistrationOf }: DefinitionChoice,
): Promise<Classified<Entry>[]> {
  const registrations = new Map<string, SelfRegistration>()
  const classified: Classified<Entry>[] = []
  await inSlices(clock, entries, (entry) => {
    const parsed = parseDefinitionKey(entry.key)
    if (!parsed) return
    const owner = definitionKey(parsed.place)
    const found = entry.key === owner && selfRegistrationOf?.(decodeJson(entry.value) as Definition)
    if (found) registrations.set(owner, { ...found, localId: parsed.place.env + found.localId })
    classified.push({ entry, owner, registration: registrations.get(owner) })
  })
  return classified
}

/** Reads all entries with a prefix from the engine. */
export async function presentEntries(
  engine: Pick<Engine, 'range'>,
  prefix: string,
): Promise<KeyValue[]> {
  const entries: KeyValue[] = []
  for (;;) {
    const after = entries.at(-1)?.key
    const query = { prefix, limit: PAGE_ENTRIES }
    const page = await engine.range(after === undefined ? query : { ...query, after })
    entries.push(...page.entries)
    if (!page.more) return entries
  }
}

function* inOrder(
  left: readonly RestoredEntry[],
  right: readonly RestoredEntry[],
): Generator<RestoredEntry, void, undefined> {
  let at = 0
  for (const entry of left) {
    for (let next = right[at]; next && compareKeys(next.key, entry.key) < 0; next = right[at]) {
      yield next
      at += 1
    }
    yield entry
  }
  yield* right.slice(at)
}
