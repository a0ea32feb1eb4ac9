/**
 * Records which process uses the file. LMDB allows any number of processes to write to a file, but
 * two catalogs on it would each have their own leases and revisions.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import type { Buffer } from 'node:buffer'
import { tryJson } from '@rollcall/runtime'

export interface Owner {
  readonly pid: number
  /**
   * Identifies the boot, because process ids are reused after it. Null if the system does not tell.
   */
  readonly bootId: string | null
  /**
   * When the process was started, in ticks, because process ids are reused. Null if the system does
   * not tell.
   */
  readonly startedAt: string | null
}

export function thisProcess(): Owner {
  const bootId = tryReadFile('/proc/sys/kernel/random/boot_id')?.trim() ?? null
  return { pid: process.pid, bootId, startedAt: look(process.pid)?.startedAt ?? null }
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
  if (owner.bootId !== thisProcess().bootId || !isTaken(owner.pid)) return false
  const seen = look(owner.pid)
  // If the system hides processes of other users, assume that an existing one is the owner.
  if (!seen || owner.startedAt === null) return true
  return seen.startedAt === owner.startedAt && !seen.isEnded
}

function isTaken(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}

/** Reads the state of a process. Returns undefined if the system does not tell. */
function look(pid: number): { readonly startedAt: string; readonly isEnded: boolean } | undefined {
  const text = tryReadFile(`/proc/${pid}/stat`)
  // The second field is the name of the program in brackets, and may contain any character.
  const fields = text?.slice(text.lastIndexOf(')') + 2).split(' ')
  const [state] = fields ?? []
  const startedAt = fields?.[19]
  if (state === undefined || startedAt === undefined) return undefined
  return { startedAt, isEnded: state === 'Z' || state === 'X' }
}

function tryReadFile(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return undefined
  }
}
