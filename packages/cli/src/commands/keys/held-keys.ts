/**
 * Messages and warnings about keys that are locked by a session.
 *
 * @module
 */

import type { RollcallClient } from '@rollcall/client'
import { commonFolder } from '@rollcall/inventory/keys'
import type { KeySession, HeldKey } from '@rollcall/protocol'
import type { Call } from '../../action.ts'
import { ifAnswered } from '../../errors.ts'

/** A write that a command is about to make. With `deletePrefix`, `key` is a prefix. */
export interface KeyWrite {
  readonly key: string
  readonly does: 'put' | 'delete' | 'deletePrefix'
}

const WARNINGS_MAX = 10
const PUT = 'The key stays locked, but the lock holder may rely on its value.'
const DELETE =
  'Deleting the key releases the lock immediately, possibly before the lock holder has stopped.'

/** `session 6f1c… "patroni" on db-1` */
export function sessionText({ id, name, node }: KeySession): string {
  const named = name ? ` ${JSON.stringify(name)}` : ''
  return `session ${id}${named}${node ? ` on ${JSON.stringify(node)}` : ''}`
}

export function heldSentence({ key, session }: HeldKey): string {
  return `The ${sessionText(session)} holds the key ${JSON.stringify(key)}.`
}

export function warningOf(held: HeldKey, does: KeyWrite['does']): string {
  return `${heldSentence(held)} ${does === 'put' ? PUT : DELETE}`
}

/**
 * Returns the key with its session, or undefined if no session holds it. One result is enough,
 * since a key sorts first among the keys that start with it.
 */
export async function heldKey(client: RollcallClient, key: string): Promise<HeldKey | undefined> {
  const { keys } = await client.holders.keys({ prefix: key, limit: 1 })
  return keys.find((held) => held.key === key)
}

/**
 * Warns about each write to a key that a session holds. Call this before the writes, since a delete
 * leaves no trace of the holder.
 */
export async function warnOfHeldKeys(call: Call, writes: readonly KeyWrite[]): Promise<void> {
  const { client, warn } = call
  const warnings = (await ifAnswered(warningsOf(client, writes))) ?? []
  for (const warning of warnings.slice(0, WARNINGS_MAX)) warn(warning)
  if (warnings.length > WARNINGS_MAX) warn('Sessions hold more of these keys; see: rollcall locks')
}

async function warningsOf(client: RollcallClient, writes: readonly KeyWrite[]): Promise<string[]> {
  const ofKey = new Map(writes.map(({ key, does }) => [key, does]))
  const prefixes = writes.filter(({ does }) => does === 'deletePrefix')
  const warnings: string[] = []
  for await (const held of candidates(client, writes)) {
    const does = prefixes.find(({ key }) => held.key.startsWith(key))?.does ?? ofKey.get(held.key)
    if (does) warnings.push(warningOf(held, does))
    if (warnings.length > WARNINGS_MAX) break
  }
  return warnings
}

async function* candidates(
  client: RollcallClient,
  writes: readonly KeyWrite[],
): AsyncIterable<HeldKey> {
  const [first] = writes
  if (!first) return
  if (writes.length > 1) yield* client.holders.everyKey({ prefix: commonFolder(writes) })
  else if (first.does === 'deletePrefix') yield* client.holders.everyKey({ prefix: first.key })
  else {
    const held = await heldKey(client, first.key)
    if (held) yield held
  }
}
