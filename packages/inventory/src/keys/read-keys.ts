/**
 * Reads one key, or the keys of a folder.
 *
 * @module
 */

import type { ListedKey, RollcallClient } from '@rollcall/client/browser'
import { present, RegistryError } from '@rollcall/protocol'

export type KeyClient = Pick<RollcallClient, 'kv' | 'txn' | 'whoami'>

export interface Place {
  /** A key, or a prefix. */
  readonly name: string
  readonly isPrefix: boolean
  /** Selects which of the keys at `name` belong to this place. */
  readonly has: (key: ListedKey) => boolean
}

export interface KeyListing {
  readonly keys: ReadonlyMap<string, ListedKey>
  /** The number of keys read, including keys that the place does not select. */
  readonly scanned: number
  /** The revision of the first page. The listing includes every change up to this revision. */
  readonly revision: number
}

/** Keeps pages small. A node encodes a page without yielding, which may delay a heartbeat. */
const PAGE = { firstKeys: 50, keysMax: 500, bytes: 256 * 1_024 }
/** The limit for the total size of the values, because a plan keeps all of them in memory. */
const VALUES_MAX_MIB = 256

/**
 * Reads the keys of a place. Even a single key is read as a list, because only lists include flags.
 */
export async function readKeys(
  { kv }: KeyClient,
  { name, isPrefix, has }: Place,
  options: { readonly keysOnly?: boolean; readonly signal?: AbortSignal | undefined },
): Promise<KeyListing> {
  const limit = isPrefix ? PAGE.firstKeys : 1
  const query = { prefix: name, limit, consistency: 'linearizable', ...present(options) } as const
  const keys = new Map<string, ListedKey>()
  let scanned = 0
  let bytes = 0
  let page = await kv.list(query)
  const { revision } = page
  for (;;) {
    scanned += page.entries.length
    for (const entry of page.entries) {
      if (!(isPrefix || entry.key === name) || !has(entry)) continue
      keys.set(entry.key, entry)
      bytes += entry.value?.length ?? 0
    }
    if (bytes > VALUES_MAX_MIB * 2 ** 20) {
      const message = `The values below ${JSON.stringify(name)} have more than ${VALUES_MAX_MIB} MiB. Take one folder at a time.`
      throw new RegistryError('limit_exceeded', message)
    }
    if (!isPrefix || page.next === null) return { keys, scanned, revision }
    page = await kv.list({ ...query, limit: limitAfter(page.entries), cursor: page.next })
  }
}

/**
 * Returns the size of the next page, assuming that its keys are as large as those of the last page.
 */
function limitAfter(entries: readonly ListedKey[]): number {
  const bytes = entries.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 1)
  return Math.min(PAGE.keysMax, Math.ceil((PAGE.bytes * entries.length) / bytes) || PAGE.firstKeys)
}
