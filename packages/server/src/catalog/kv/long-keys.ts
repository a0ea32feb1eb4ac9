/**
 * Keeps long keys out of a catalog that a node of an earlier release shares. Such a node exits when it
 * has to release one of them.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import type { Commit } from '../engine.ts'
import { KV_PREFIX } from '../key-schema.ts'
import type { ViewTables } from '../view/tables.ts'

/** The limit of releases before 0.4.0. */
const EARLIER_KEY_BYTES = 512

/** Throws `limit_exceeded` if the commit would create such a key. A key that exists can be written. */
export function checkLongKeys(
  { then, otherwise = [] }: Commit,
  { kv }: ViewTables,
  nodes: { hasEarlierRelease(): boolean },
): void {
  for (const branch of [then, otherwise]) {
    for (const operation of branch) {
      if (operation.kind !== 'put' || !operation.key.startsWith(KV_PREFIX)) continue
      const actual = Buffer.byteLength(operation.key) - KV_PREFIX.length
      if (actual <= EARLIER_KEY_BYTES || kv.get(operation.key)) continue
      if (!nodes.hasEarlierRelease()) return
      const message = `A key has at most ${EARLIER_KEY_BYTES} bytes while a node runs a release before 0.4.0, and this one has ${actual}; finish the upgrade.`
      const details = { what: 'key bytes', limit: EARLIER_KEY_BYTES, actual }
      throw new RegistryError('limit_exceeded', message, { details })
    }
  }
}
