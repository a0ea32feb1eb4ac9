/**
 * The summary of one action, as the journal keeps it.
 *
 * @module
 */

import { ChangeRow, type ChangeSource } from '@rollcall/protocol'
import { compareText } from '@rollcall/runtime'
import { Type, type Static } from 'typebox'

export const ChangeRecord = Type.Object({
  ...Type.Omit(ChangeRow, ['names', 'effects', 'resources', 'earlierRevision']).properties,
  /**
   * Where it happened. Each instance or machine adds a space, followed by the `hostKey`s of its names
   * and addresses, each between commas. One text needs far less memory than a set.
   */
  hosts: Type.Optional(Type.String()),
  /**
   * Only if the record may be the cause of an effect, or an effect of a machine: how long before an
   * event the action behind it may have begun. The times of a cause and its effect overlap.
   */
  leadMs: Type.Optional(Type.Number()),
  /** The revision of the first write of a key, if there were several. */
  firstRevision: Type.Optional(Type.Integer()),
})
export type ChangeRecord = Static<typeof ChangeRecord>

export type JournalSource = Exclude<ChangeSource['source'], 'resources'>

/** Rows name this many instances or machines. */
export const IDS_MAX = 3

/** The estimated memory of a record, with its texts and its map entries. */
const RECORD_BYTES = 400

/** No hostname or address has these characters. */
const SEPARATORS = /[ ,]/

export function sizeOf({ name, detail = '', hosts = '' }: ChangeRecord): number {
  return RECORD_BYTES + name.length + detail.length + hosts.length
}

export function sourceOf({ kind }: Pick<ChangeRecord, 'kind'>): JournalSource {
  if (kind === 'lease') return 'leases'
  return kind === 'key' || kind === 'sentinel' ? 'keys' : 'instances'
}

/** Returns the first folder of a key with its slash, or an empty text. */
export function folderOf(key: string): string {
  return key.slice(0, key.indexOf('/', 1) + 1)
}

/** Returns the part of `hosts` for one instance or machine. */
export function placeText(keys: readonly string[]): string {
  let text = ' ,'
  for (const key of keys) if (!SEPARATORS.test(key)) text += `${key},`
  return text
}

/**
 * Returns one list of host keys for each instance or machine of a record. A list begins with the
 * machine's name, or with an address if the instance gives no name.
 */
export function placesOf({ hosts = '' }: ChangeRecord): string[][] {
  const places = hosts.split(' ').slice(1)
  return places.map((place) => place.split(',').filter((key) => key !== ''))
}

export function isOnHost({ hosts = '' }: ChangeRecord, keys: readonly string[]): boolean {
  return keys.some((key) => hosts.includes(`,${key},`))
}

/** Orders rows with the newest first. Of two ids, the longer or greater one is newer. */
export function newestFirst(
  left: Pick<ChangeRow, 'at' | 'id'>,
  right: Pick<ChangeRow, 'at' | 'id'>,
): number {
  return right.at - left.at || right.id.length - left.id.length || compareText(right.id, left.id)
}
