/**
 * Shared by all calls of the catalog: the freshness of reads, the idempotency keys of writes, and
 * "not found" as a result.
 *
 * @module
 */

import { hasCode, HEADERS, RegistryError, type ErrorCode } from '@rollcall/protocol'
import type { Answer } from '../http/answers.ts'

/** How fresh a read must be. */
export interface ReadOptions {
  /**
   * `view`, the default, reads the node's own copy of the catalog, which may be outdated.
   * `linearizable` includes every write that any node acknowledged before the call, and throws
   * `unavailable` if the cluster has no majority.
   */
  readonly consistency?: 'view' | 'linearizable'
  /** The node waits up to 5 s until it has this revision, and otherwise answers `unavailable`. */
  readonly minRevision?: number
  /** Aborts the call, which then throws the signal's reason. */
  readonly signal?: AbortSignal
}

export interface WriteOptions {
  /**
   * Identifies the write, in up to 64 characters. Within ten minutes, the registry applies writes
   * with the same key only once. Default: a random key for each call. To repeat a write that threw
   * `outcome_unknown`, send the same key again.
   */
  readonly idempotencyKey?: string
  /** Aborts the call, which then throws the signal's reason. The write may have been applied. */
  readonly signal?: AbortSignal
}

/** Returns the revision header. Throws `internal` if it is missing. */
export function revisionOf(answer: Answer): number {
  return numberIn(answer, HEADERS.revision)
}

/** Returns a numeric header. Throws `internal` if it is missing. */
export function numberIn(answer: Answer, name: string): number {
  const text = answer.header(name) ?? ''
  if (/^\d+$/.test(text)) return Number(text)
  throw new RegistryError('internal', `The response of the registry has no header ${name}.`)
}

/** The result of a delete. */
export interface Deleted {
  /** False if there was nothing to delete. */
  readonly deleted: boolean
  readonly revision: number | undefined
}

/** Resolves to undefined if the read fails with the code `absent`. */
export async function unlessAbsent<T>(absent: ErrorCode, read: Promise<T>): Promise<T | undefined> {
  try {
    return await read
  } catch (error) {
    if (hasCode(error, absent)) return undefined
    throw error
  }
}

/** Resolves to `deleted: false` if the write fails with the code `absent`. */
export async function deletion(absent: ErrorCode, write: Promise<Answer>): Promise<Deleted> {
  const answer = await unlessAbsent(absent, write)
  return { deleted: answer !== undefined, revision: answer && revisionOf(answer) }
}
