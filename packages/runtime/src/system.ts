/**
 * Asks the operating system about processes and network cards. The system may deny any of these
 * queries.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { networkInterfaces, type NetworkInterfaceInfo } from 'node:os'
import { isSystemError, tryOr } from './errors.ts'

/** Identifies a process in a lock or a record. */
export interface ProcessIdentity {
  readonly pid: number
  /**
   * When the process started, in ticks since boot. Needed because process ids are reused. Null if
   * the system does not report it.
   */
  readonly startedAt: string | null
}

export function ownIdentity(): ProcessIdentity {
  return { pid: process.pid, startedAt: look(process.pid)?.startedAt ?? null }
}

/** Whether the process still runs. A zombie, which was killed but not yet reaped, does not. */
export function isRunning({ pid, startedAt }: ProcessIdentity): boolean {
  if (!isTaken(pid)) return false
  const seen = look(pid)
  // Some systems hide the processes of other users. Then any process with the id counts.
  if (!seen || startedAt === null) return true
  return seen.startedAt === startedAt && !seen.isEnded
}

/** Returns the addresses of all network cards; an empty list if a sandbox denies the query. */
export function networkAddresses(): NetworkInterfaceInfo[] {
  return tryOr([], () => Object.values(networkInterfaces()).flatMap((ofCard) => ofCard ?? []))
}

/**
 * Reads a file in `/proc`. Returns undefined on failure, for example if the process has exited or
 * belongs to another user.
 */
export function readProc(path: string): string | undefined {
  return tryOr(undefined, () => readFileSync(`/proc/${path}`, 'utf8'))
}

function isTaken(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return isSystemError(error) && error.code === 'EPERM'
  }
}

function look(pid: number): { readonly startedAt: string; readonly isEnded: boolean } | undefined {
  const text = readProc(`${pid}/stat`)
  // The second field is the name of the program in brackets, and may contain any character.
  const fields = text?.slice(text.lastIndexOf(')') + 2).split(' ') ?? []
  const state = fields[0]
  const startedAt = fields[19]
  if (startedAt === undefined) return undefined
  return { startedAt, isEnded: state === 'Z' || state === 'X' }
}
