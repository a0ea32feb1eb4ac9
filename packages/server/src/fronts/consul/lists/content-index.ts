/**
 * Computes the Consul index of a list of instances. Nodes share no counter, so the low bits of the
 * index are a hash of the list, which every node can compare. The high bits only make the index
 * grow. ADR 35 has the reasons.
 *
 * @module
 */

import { hash } from 'node:crypto'
import type { BlockingResult } from '../blocking.ts'
import type { SentIndex } from '../sent-index.ts'

const HASHES = 2 ** 22
const TICKS = 2 ** 31
const EPOCH_MS = Date.UTC(2_020, 0)

/** One state of a list on this node. */
export interface ListState {
  readonly digest: string
  readonly index: number
}

/**
 * Returns the state of a list with this content, or `before` if the content is unchanged. The high
 * bits of the index count ticks: one per second, or one per change if changes are more frequent.
 */
export function listStateOf(
  content: string | Buffer,
  wallMs: number,
  before?: ListState,
): ListState {
  const digest = hash('sha1', content)
  if (digest === before?.digest) return before
  const tick = Math.max(Math.floor((wallMs - EPOCH_MS) / 1_000), tickOf(before?.index ?? 0) + 1)
  return { digest, index: indexOf(tick, Number.parseInt(digest.slice(0, 8), 16)) }
}

export interface ContentPosition extends Pick<BlockingResult, 'since'> {
  /**
   * The index for the answer: the client's index if its list is unchanged, otherwise a greater
   * index.
   */
  readonly index: number
}

/**
 * Compares the client's index with the list's state. `hasChanged` means that the list has changed
 * during this request, whatever its hash says.
 */
export function place(
  asked: number,
  { index }: ListState,
  hasChanged: boolean = false,
): ContentPosition {
  const isSame = asked >= HASHES && asked % HASHES === index % HASHES
  if (isSame && !hasChanged) return { since: 'same', index: asked }
  if (tickOf(asked) < tickOf(index)) return { since: 'changed', index }
  // After the last possible tick there is no greater index. A lower index makes the client start
  // over.
  const next = tickOf(asked) + 1 < TICKS ? indexOf(tickOf(asked) + 1, index) : index
  return { since: hasChanged ? 'changed' : 'unplaced', index: next }
}

/**
 * Restores the digits that a client has rounded off. Returns the index within the tolerance that has
 * the list's hash. If there is none, the client has another list, and the result is the greatest
 * index that it may have received.
 */
export function unrounded({ index, tolerance }: SentIndex, state: ListState): number {
  const nearest = state.index + Math.round((index - state.index) / HASHES) * HASHES
  return Math.abs(nearest - index) <= tolerance ? nearest : index + tolerance
}

function tickOf(index: number): number {
  return Math.floor(index / HASHES)
}

function indexOf(tick: number, hashed: number): number {
  return Math.max(1, tick % TICKS) * HASHES + (hashed % HASHES)
}
