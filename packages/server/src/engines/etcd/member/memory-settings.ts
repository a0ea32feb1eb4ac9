/**
 * Derives the settings that bound the memory of a member from the memory of its node. Pure.
 *
 * @module
 */

import { isFrom } from './releases.ts'

export interface MemberMemory {
  /** The memory limit of the node. */
  readonly nodeLimitBytes: number
  /** Of the container, or else of the machine. */
  readonly machineBytes: number
}

/** etcd shortens its log after this many entries, and a restart loads as many into memory. */
export const SNAPSHOT_ENTRIES = 1_000
/**
 * The log keeps these entries for members that lag. Before 3.6 the number is always `most`. With
 * fewer than `least`, a member that pauses for a second would need a copy of the whole database.
 */
const CATCH_UP_ENTRIES = { least: 1_000, most: 5_000 } as const
const LIMIT_BYTES_PER_ENTRY = 256 * 1_024
/** In a container, that is half of the share of etcd. A smaller log would be displaced more often. */
const LOG_SHARE = 1 / 4

/** Returns half of what the node's limit leaves. The other half is for the node's garbage and code. */
export function memberLimitOf({ nodeLimitBytes, machineBytes }: MemberMemory): number {
  return Math.floor((machineBytes - nodeLimitBytes) / 2)
}

/** Returns undefined for a release that has no option for it. */
export function catchUpEntriesOf(memory: MemberMemory, version: string): number | undefined {
  if (!isFrom(version, '3.6')) return undefined
  const { least, most } = CATCH_UP_ENTRIES
  return Math.min(most, Math.max(least, Math.floor(memory.nodeLimitBytes / LIMIT_BYTES_PER_ENTRY)))
}

export interface LogLimits {
  /** After so many further entries, etcd has dropped an entry from its memory. */
  readonly entries: number
  readonly maxBytes: number
}

export function logLimitsOf(memory: MemberMemory, version: string): LogLimits {
  const catchUpEntries = catchUpEntriesOf(memory, version) ?? CATCH_UP_ENTRIES.most
  return { entries: catchUpEntries + SNAPSHOT_ENTRIES, maxBytes: LOG_SHARE * memory.nodeLimitBytes }
}

/** Returns the variables for Go's garbage collector. Those of the operator take precedence. */
export function collectorVariables(
  memory: MemberMemory | undefined,
  { GOMEMLIMIT, GOGC }: Readonly<Record<string, string | undefined>>,
): Readonly<Record<string, string>> {
  return {
    ...(memory && { GOMEMLIMIT: String(memberLimitOf(memory)) }),
    ...(GOMEMLIMIT && { GOMEMLIMIT }),
    ...(GOGC && { GOGC }),
  }
}
