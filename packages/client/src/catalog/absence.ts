/**
 * Turns "not found" errors of reads and deletes into results.
 *
 * @module
 */

import { hasCode, type ErrorCode } from '@rollcall/protocol'
import { revisionOf } from './catalog-calls.ts'
import type { Answer } from '../http/answers.ts'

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
