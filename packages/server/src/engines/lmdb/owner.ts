/**
 * Records which process uses the file. LMDB allows any number of processes to write to a file, but
 * two catalogs on it would each have their own leases and revisions.
 *
 * @module
 */

import type { Buffer } from 'node:buffer'
import { tryJson } from '@rollcall/runtime'
import { isRunning, ownIdentity, readProc, type ProcessIdentity } from '@rollcall/runtime/system'

export interface Owner extends ProcessIdentity {
  /**
   * Identifies the boot, because process ids are reused after it. Null if the system does not tell.
   */
  readonly bootId: string | null
}

export function thisProcess(): Owner {
  return { ...ownIdentity(), bootId: readProc('sys/kernel/random/boot_id')?.trim() ?? null }
}

/** Returns undefined for an invalid record. */
export function decodeOwner(bytes: Buffer): Owner | undefined {
  const owner = tryJson(bytes.toString()) as Owner | null | undefined
  return owner && Number.isInteger(owner.pid) && owner.pid > 0 ? owner : undefined
}

/** Whether the process that wrote the record still runs. */
export function isAlive(owner: Owner): boolean {
  // Other systems cannot tell the owner from a later process with its id. After a crash, that process
  // would keep the node from starting, so only the node's lock of the data folder counts there.
  if (process.platform !== 'linux') return false
  return owner.bootId === thisProcess().bootId && isRunning(owner)
}
