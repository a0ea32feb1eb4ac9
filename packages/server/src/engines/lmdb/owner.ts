/**
 * Records which process uses the file. LMDB allows any number of processes to write to a file, but
 * two catalogs on one file would each have their own leases and revisions.
 *
 * @module
 */

import type { Buffer } from 'node:buffer'
import { tryJson } from '@rollcall/runtime'
import { isRunning, ownIdentity, readProc, type ProcessIdentity } from '@rollcall/runtime/system'

export interface Owner extends ProcessIdentity {
  /**
   * Identifies the boot, because process ids are reused after a reboot. Null if the system does not
   * report it.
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
  // Systems other than Linux cannot tell the owner from a later process with the same pid. After a
  // crash, such a process would keep the node from starting, so on those systems only the node's
  // lock on the data folder counts.
  if (process.platform !== 'linux') return false
  return owner.bootId === thisProcess().bootId && isRunning(owner)
}
