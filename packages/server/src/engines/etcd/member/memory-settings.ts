/**
 * Derives the settings that limit an etcd member's memory from its node's memory limit. Pure
 * functions.
 *
 * @module
 */

import { isFrom } from './releases.ts'

export interface MemberMemory {
  /** The memory limit of the node. */
  readonly nodeLimitBytes: number
  /** The memory of the container, or else of the machine. */
  readonly machineBytes: number
}

/** etcd shortens its log after this many entries, and a restart loads as many into memory. */
export const SNAPSHOT_ENTRIES = 1_000
/**
 * How many entries the log keeps for lagging members. With fewer than `least`, a member that pauses
 * for a second would need a copy of the whole database. With more than `most`, flushing the log with
 * empty entries would take too long.
 */
const CATCH_UP_ENTRIES = { least: 1_000, most: 20_000 } as const
/** Before etcd 3.5.14, that number is fixed. */
const FIXED_CATCH_UP_ENTRIES = 5_000
const LIMIT_BYTES_PER_ENTRY = 256 * 1_024
/**
 * The raft log's limit, as a fraction of the node's memory limit. In a container, this is half of
 * etcd's share. A smaller log would have to be flushed out with empty entries more often.
 */
const LOG_SHARE = 1 / 4

/**
 * Returns the member's memory limit: half of the memory that the node's limit leaves. The other
 * half is for the node's garbage and code.
 */
export function memberLimitOf({ nodeLimitBytes, machineBytes }: MemberMemory): number {
  return Math.floor((machineBytes - nodeLimitBytes) / 2)
}

/**
 * Returns how many entries the log keeps for lagging members, or undefined if the etcd release has
 * no option for that.
 */
export function catchUpEntriesOf(memory: MemberMemory, version: string): number | undefined {
  if (!isFrom(version, '3.5.14')) return undefined
  const { least, most } = CATCH_UP_ENTRIES
  return Math.min(most, Math.max(least, Math.floor(memory.nodeLimitBytes / LIMIT_BYTES_PER_ENTRY)))
}

export interface LogLimits {
  /** The number of further entries after which etcd has dropped an entry from memory. */
  readonly entries: number
  readonly maxBytes: number
}

export function logLimitsOf(memory: MemberMemory, version: string): LogLimits {
  const catchUpEntries = catchUpEntriesOf(memory, version) ?? FIXED_CATCH_UP_ENTRIES
  return { entries: catchUpEntries + SNAPSHOT_ENTRIES, maxBytes: LOG_SHARE * memory.nodeLimitBytes }
}

/**
 * Returns the environment variables for Go's garbage collector. Variables that the operator has set
 * take precedence.
 */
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
