/**
 * Pure functions for the weight and the metadata that an operator has set. The operator's values
 * replace the client's values in the facts, so every reader and every release shows them. The fact
 * `clientValues` keeps the client's values that were replaced, and thereby names the fields that
 * the next registration must not overwrite.
 *
 * @module
 */

import {
  isObject,
  weightKeySource,
  withOperatorWeight,
  withRegisteredWeight,
  type WeightKeySource,
} from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import { overlayWithout } from './overlay.ts'
import { exactWeightOf, WEIGHT_KEY, weighted, type WeightFacts } from './weight.ts'

/** A merge patch of the weight and the metadata. Null means that a key does not exist. */
export interface Values {
  readonly weight?: number | undefined
  readonly metadata?: Readonly<Record<string, string | null>> | undefined
}

interface ClientValues extends Values {
  /** The stamp of the last patch, even if that patch restored all of the client's values. */
  readonly at: number
  /** The metadata key `weight` was set after the operator's weight. */
  readonly isWeightKeyNewer?: boolean
}

interface Edited extends WeightFacts {
  readonly clientValues: string
  readonly overlay: string
}

const UNEDITED: ClientValues = { at: 0 }

export function clientValuesOf({ clientValues }: Pick<Edited, 'clientValues'>): ClientValues {
  return clientValues === '' ? UNEDITED : (JSON.parse(clientValues) as ClientValues)
}

/** Returns the weight and the metadata as the client registered them. */
export function asRegistered(facts: Edited): WeightFacts {
  return withValues(facts, clientValuesOf(facts))
}

/**
 * Returns the metadata for clients that read the weight from the key `weight`. An operator's weight
 * replaces the value of that key, unless the key was set later.
 */
export function metadataWithWeight(facts: Edited): WeightFacts['metadata'] {
  const { weight, isWeightKeyNewer } = clientValuesOf(facts)
  if (weight === undefined || isWeightKeyNewer === true) return facts.metadata
  return withOperatorWeight(facts.metadata, facts.weight)
}

/** Like `metadataWithWeight`, but also passes on the weight that the client has registered. */
export function metadataWithAnyWeight(facts: Edited): WeightFacts['metadata'] {
  return withRegisteredWeight(metadataWithWeight(facts), facts.weight)
}

export function weightKeySourceOf(facts: Edited): WeightKeySource {
  return weightKeySource(facts, clientValuesOf(facts))
}

export function withValues(facts: WeightFacts, values: Values): WeightFacts {
  const pairs = Object.entries({ ...facts.metadata, ...values.metadata })
  const kept = pairs.filter((pair): pair is [string, string] => pair[1] !== null)
  const metadata = values.metadata ? Object.fromEntries(kept) : facts.metadata
  return weighted(values.weight ?? exactWeightOf(facts), metadata)
}

interface Pinned {
  readonly at?: number
  /**
   * The weight and these keys count as set by the operator, even if the client has the same values.
   */
  readonly hasWeight?: boolean
  readonly keys?: readonly string[]
  readonly isWeightKeyNewer?: boolean | undefined
}

/** Returns the fact `clientValues`. */
export function clientValuesText(
  client: WeightFacts,
  edited: WeightFacts,
  pinned: Pinned = {},
): string {
  const { at = 0, hasWeight = false, isWeightKeyNewer = false } = pinned
  const isEdited = (key: string): boolean =>
    valueAt(client, key) !== valueAt(edited, key) || pinned.keys?.includes(key) === true
  const keys = Object.keys({ ...client.metadata, ...edited.metadata }).filter(
    (key) => key !== WEIGHT_KEY && isEdited(key),
  )
  const weight = exactWeightOf(client)
  const isWeightEdited = hasWeight || weight !== exactWeightOf(edited)
  const values: Omit<ClientValues, 'at'> = {
    ...(isWeightEdited && { weight }),
    ...(isWeightEdited && isWeightKeyNewer && { isWeightKeyNewer }),
    ...(keys.length > 0 && { metadata: valuesAt(client, keys) }),
  }
  return at === 0 && Object.keys(values).length === 0 ? '' : JSON.stringify({ at, ...values })
}

/**
 * Returns the fields of a new registration, with the values that an operator has set in `before`.
 * With `changesWin`, a field belongs to the client again if the client has changed its value since
 * the previous registration. Adding or omitting a key counts as a change.
 */
export function withEditsOf(before: Edited, client: WeightFacts, changesWin: boolean): Edited {
  const { at, weight, metadata = {}, isWeightKeyNewer } = clientValuesOf(before)
  const isTakenBack = (key: string): boolean => changesWin && metadata[key] !== valueAt(client, key)
  const hasWeight = changesWin ? weight === exactWeightOf(client) : weight !== undefined
  const keys = Object.keys(metadata).filter((key) => !isTakenBack(key))
  const edited = withValues(client, {
    weight: hasWeight ? exactWeightOf(before) : undefined,
    metadata: valuesAt(before, keys),
  })
  const takenBack = Object.keys(metadata).filter(isTakenBack)
  const hasNewWeightKey =
    changesWin && valueAt(asRegistered(before), 'weight') !== valueAt(client, 'weight')
  const clientValues = clientValuesText(client, edited, {
    at,
    hasWeight,
    keys,
    isWeightKeyNewer: isWeightKeyNewer === true || hasNewWeightKey,
  })
  const overlay = overlayWithout(before.overlay, takenBack)
  return { ...edited, clientValues, overlay }
}

/** Checks a value from a file or from another node. */
export function isClientValues(text: unknown): boolean {
  if (text === '') return true
  const values = typeof text === 'string' ? tryJson(text) : undefined
  if (!isObject(values)) return false
  const { at, weight = 0, metadata = {} } = values
  const isValue = (value: unknown): boolean => value === null || typeof value === 'string'
  const isWeight = Number.isFinite(weight) && (weight as number) >= 0
  return (
    Number.isSafeInteger(at) &&
    isWeight &&
    isObject(metadata) &&
    Object.values(metadata).every(isValue)
  )
}

function valuesAt(facts: WeightFacts, keys: readonly string[]): Values['metadata'] {
  return Object.fromEntries(keys.map((key) => [key, valueAt(facts, key)]))
}

function valueAt({ metadata }: WeightFacts, key: string): string | null {
  return Object.hasOwn(metadata, key) ? (metadata[key] ?? null) : null
}
