/**
 * An edition is one state of a list: its index and its answer. The answer has a piece for each part
 * of the list, so the next edition encodes and compresses only the parts that are new.
 *
 * @module
 */

import type { Steps } from '@rollcall/runtime'
import { varyWith } from '../../shared/answers/gzip.ts'
import { Piece } from '../../shared/answers/pieces.ts'
import { PLAIN_MAX_BYTES, SharedBody, type Slot } from '../../shared/answers/shared-body.ts'
import { indexedAnswer } from '../answers.ts'
import { listStateOf, type ListState } from './content-index.ts'
import type { ListRows } from './list-rows.ts'
import {
  continuesKey,
  PART_STEPS,
  shownIn,
  totalsOf,
  type KeptRow,
  type Totals,
} from './row-parts.ts'

/** A list with more characters is not hashed as one text. All nodes must agree on this number. */
export const SHORT_SIZE_MAX = 512 * 1_024

const COMMA = new Piece(',')
const MIRROR_VARY = varyWith('via')

export interface Edition extends Totals {
  readonly state: ListState
  readonly body: SharedBody
}

/** Returns the current edition of a list, or `before` if the list still shows the same rows. */
export function* editionOf(list: ListRows, slot: Slot, before?: Edition): Steps<Edition> {
  const { size, sum } = totalsOf(list.parts)
  if (before?.size === size && before.sum === sum) return before
  const hashed = size > SHORT_SIZE_MAX ? `${size} ${sum}` : yield* hashedTextOf(list)
  const pieces = yield* piecesOf(list, size > PLAIN_MAX_BYTES / 4)
  const state = listStateOf(hashed, slot.clock.wallMs(), before?.state)
  const { status, headers } = indexedAnswer(state.index, '')
  const head = {
    status,
    headers: list.form.differsForMirror ? { vary: MIRROR_VARY, ...headers } : headers,
  }
  return { size, sum, state, body: new SharedBody(slot, head, pieces) }
}

/** Returns the text from which the index is hashed. Earlier releases hash this same text. */
function* hashedTextOf({ form, parts }: ListRows): Steps<string> {
  const rows: KeptRow[] = []
  for (const [at, part] of parts.entries()) {
    // A Consul node with thousands of instances fills whole parts with rows that are not shown.
    if (part.lastKey === parts[at - 1]?.lastKey) continue
    rows.push(...shownIn(part, parts[at - 1]))
    yield PART_STEPS
  }
  if (!form.isHashedAsSent) return rows.map(({ json, unsent }) => json + unsent).join('\n')
  const { heads, groups } = form.arranged(rows)
  const [start, end] = form.frame(heads)
  return start + (groups[0] ?? []).join(',') + end
}

/**
 * Returns the pieces of the answer. If `isLong` is set, each piece is compressed at once, so that
 * the plain text is never in memory as a whole.
 */
function* piecesOf({ form, parts }: ListRows, isLong: boolean): Steps<Piece[]> {
  // If `near` names a Consul node, the instances in that node's zone come first.
  const zone = parts.find(({ nearZone }) => nearZone !== undefined)?.nearZone
  const heads: string[] = []
  const groups: Piece[][] = []
  for (const [at, part] of parts.entries()) {
    const before = parts[at - 1]
    if (part.lastKey === before?.lastKey) continue
    const context = `${continuesKey(part, before)} ${zone}`
    if (part.sent?.context !== context) {
      const arranged = form.arranged(shownIn(part, before), zone)
      const pieces = arranged.groups.map((items) =>
        items.length > 0 ? new Piece(items.join(',')) : undefined,
      )
      for (const piece of isLong ? pieces : []) piece?.packed()
      part.sent = { context, heads: arranged.heads, pieces }
      yield PART_STEPS
    }
    heads.push(...part.sent.heads)
    for (const [group, piece] of part.sent.pieces.entries()) {
      if (piece) (groups[group] ??= []).push(COMMA, piece)
    }
    yield 1
  }
  const [start, end] = form.frame(heads)
  return [new Piece(start), ...groups.flat().slice(1), new Piece(end)]
}
