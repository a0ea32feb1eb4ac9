/**
 * Warns a person at a terminal that a write has replaced a value without a history.
 *
 * @module
 */

import { shellWord } from '@rollcall/protocol'
import type { Call } from '../../action.ts'
import { ifAnswered } from '../../errors.ts'
import { type KeyWrite } from './held-keys.ts'

/**
 * The maximum number of writes to check. Each check costs two requests, and the warning needs only
 * one key.
 */
const CHECKED_MAX = 5

/**
 * Checks whether the writes will destroy a value without a history. Call this before the writes,
 * and call the returned function afterwards to print the warning.
 */
export async function noteOfLostValues(
  { client, json, io, warn }: Call,
  writes: readonly KeyWrite[],
): Promise<() => void> {
  const key = json || !io.isTerminal ? undefined : await ifAnswered(unsavedKey(client, writes))
  return () => {
    if (key === undefined) return
    warn(`"${key}" has no history, so its earlier value is gone. ${historyAdvice(key)}`)
  }
}

/**
 * Returns advice to enable history for the key's folder, or for the key itself if it is not in a
 * folder.
 */
export function historyAdvice(key: string): string {
  const prefix = key.slice(0, key.lastIndexOf('/') + 1) || key
  return `To keep versions from now on, run: rollcall kv retention set ${shellWord(prefix)}`
}

async function unsavedKey(
  { kv }: Call['client'],
  writes: readonly KeyWrite[],
): Promise<string | undefined> {
  for (const { key, does } of writes.slice(0, CHECKED_MAX)) {
    const [first] = (await kv.list({ prefix: key, limit: 1, keysOnly: true })).entries
    if (!first || (does !== 'deletePrefix' && first.key !== key)) continue
    // A history would not keep a value with a lease either.
    if (first.lease === undefined && (await kv.history(first.key)).keeps === 0) return first.key
  }
  return undefined
}
