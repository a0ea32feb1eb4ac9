/**
 * Answers with the value of one key.
 *
 * @module
 */

import type { Later, Steps } from '@rollcall/runtime'
import type { PlainAnswer, PlainRequest } from '../../http/frequent-calls.ts'
import { atOnce, type AnswerCache } from './answer-cache.ts'
import { piecesOf } from './pieces.ts'
import { SharedBody, type Head, type Slot } from './shared-body.ts'

/** A shorter value is cheaper to encode again than to keep, and its answer is not compressed. */
const SHARED_MIN_BYTES = 512

/** A value that the caller has just read, so `id` needs no rights. */
export interface ReadValue {
  readonly id: string
  /** Of the last change of the key. */
  readonly revision: number
  readonly length: number
  readonly head: Head
  encode(): Buffer | string
}

export function valueAnswer(
  answers: AnswerCache,
  value: ReadValue,
  request: Pick<PlainRequest, 'headers'>,
): Later<PlainAnswer> {
  const { id, revision, length, head } = value
  if (length < SHARED_MIN_BYTES) {
    return { status: head.status, headers: head.headers, body: value.encode() }
  }
  const make = (slot: Slot): Steps<SharedBody> =>
    atOnce(new SharedBody(slot, head, piecesOf(value.encode())))
  return answers.answer({ id, version: () => revision, make }, request)
}

/** Returns the same bytes, without a copy. */
export function bufferOf({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength)
}
