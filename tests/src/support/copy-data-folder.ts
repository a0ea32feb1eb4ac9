/**
 * Copies the data folder of a node, as a clone of its machine would.
 *
 * @module
 */

import { cp } from 'node:fs/promises'
import { until } from '@rollcall/runtime/testing'

/** Omits the locks, which have no effect on another machine. */
export async function copyDataFolder(from: string, to: string): Promise<void> {
  const filter = (path: string): boolean => !/(?:\/lock|\.sock|\.tmp)$/.test(path)
  // A running node may rename a file during the copy.
  await until('the folder is copied', async () => {
    await cp(from, to, { recursive: true, filter })
    return true
  })
}
