/**
 * The record that determines which content of the file is active. Every group of commits writes it
 * last, and a restore takes effect with it.
 *
 * @module
 */

import { Buffer } from 'node:buffer'

/** Version of the file format. Files of other versions are rejected. */
export const FORMAT = 1

export interface StoredState {
  readonly format: number
  /** The active generation. */
  readonly generation: number
  /** The revision at which the generation became active. */
  readonly base: number
  /** The newest revision. */
  readonly revision: number
  /** The log may lack revisions up to this one. */
  readonly compacted: number
  /** The number of bytes that were ever written to the log. */
  readonly logged: number
}

/** The state of a new file. Its first commit gets the revision after `revision`. */
export function firstState(revision: number): StoredState {
  return { format: FORMAT, generation: 1, base: revision, revision, compacted: revision, logged: 0 }
}

/** Returns undefined if the record is invalid. */
export function decodeState(bytes: Uint8Array): StoredState | undefined {
  try {
    const state = JSON.parse(Buffer.from(bytes).toString()) as StoredState
    const { generation, base, revision, compacted, logged } = state
    const isWhole = [generation, base, revision, compacted, logged].every(
      (number) => Number.isSafeInteger(number) && number >= 0,
    )
    return state.format !== FORMAT || isWhole ? state : undefined
  } catch {
    return undefined
  }
}
