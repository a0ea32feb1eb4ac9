/**
 * Content for the tests of the backup routes.
 *
 * @module
 */

import type { AppHarness } from '../../../testing/index.ts'

export const WAIT = { everyMs: 2 }
export const VALUE = Buffer.alloc(1_000_000, 'v')

export async function put({ catalog }: AppHarness, key: string, value: Uint8Array): Promise<void> {
  await catalog.catalog.kv.put(key, value)
}
