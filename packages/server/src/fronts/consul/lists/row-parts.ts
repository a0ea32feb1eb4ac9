/**
 * Stores the sorted rows of a list in parts, so that a change replaces only the part that it
 * affects. A long list keeps its parts compressed. The module does no I/O.
 *
 * Several rows may have the same key, for example when all instances on a Consul node describe that
 * node. A list shows the first such row, and keeps the others in case the first is removed.
 *
 * @module
 */

import { hash } from 'node:crypto'
import { compareText, countOfFirst, withOwnTexts, type Steps } from '@rollcall/runtime'
import { Piece } from '../../shared/answers/pieces.ts'
import { sorted } from '../../shared/answers/sorted.ts'

export interface KeptRow {
  readonly key: string
  /** Among rows with the same key, the row with the lowest rank is shown. */
  readonly rank: number
  readonly json: string
  readonly unsent: string
  /**
   * The instance's zone, and whether the instance is on the node that `near` names. Both are set
   * only in lists with `near`.
   */
  readonly zone: string
  readonly isNear: boolean
  /** How many instances have this row. Negative in an edit that removes it. */
  count: number
  /** The hash of `json` and `unsent`; 0 until the row is in a part. */
  hash: number
}

/** Describes the rows that are shown. Neither number depends on how they are divided into parts. */
export interface Totals {
  /** The total length of the rows, in characters. */
  readonly size: number
  /** The sum of the rows' hashes. */
  readonly sum: number
}

export interface Part extends Totals {
  readonly rows: readonly KeptRow[] | Piece
  readonly heldBytes: number
  readonly first: KeptRow
  readonly lastKey: string
  /** The zone of the part's first row that is on the node that `near` names. */
  readonly nearZone: string | undefined
  /** The part's text in the last answer. */
  sent: Sent | undefined
}

interface Sent {
  /** Everything that the text depends on, except the part itself. */
  readonly context: string
  readonly heads: readonly string[]
  /** A piece for each group of rows; undefined if the part has no row in that group. */
  readonly pieces: readonly (Piece | undefined)[]
}

type PackedRow = [string, number, string, string, boolean, number, number]

/** Packing or unpacking a part counts as this many steps. */
export const PART_STEPS = 64
const PART_SIZE = 32_768
const UNPACKED_PARTS_MAX = 24
/** The estimated memory overhead of a row and of a part. */
const ROW_BYTES = 250
const PART_BYTES = 512
const HASH_DIGITS = 12
const SUMS = 16 ** HASH_DIGITS

/**
 * Applies edits by adding their counts to the counts of the matching rows. Returns the new parts.
 */
export function* edited(
  parts: readonly Part[],
  unsorted: readonly KeptRow[],
): Steps<readonly Part[]> {
  const edits = merged(yield* sorted(unsorted, compare))
  if (edits.length === 0) return parts
  const result: Part[] = []
  let at = 0
  let from = 0
  for (let edit = edits[0]; edit; edit = edits[from]) {
    const sought = edit
    const start = countOfFirst(parts, ({ first }) => compare(first, sought) <= 0) - 1
    for (; at < start; at += 1) result.push(parts[at] as Part)
    const replaced = parts[at]
    let rows: KeptRow[] = []
    // A part that has become short is merged with the next part.
    do {
      const part = parts[at]
      const next = parts[(at += 1)]
      const to = next ? countOfFirst(edits, (one) => compare(one, next.first) < 0) : edits.length
      const own = (part ? rowsIn(part) : []).concat(edits.slice(from, to))
      rows = rows.concat(merged(own.sort(compare)))
      from = to
      yield PART_STEPS
    } while (at < parts.length && sizeOf(rows) < PART_SIZE / 4)
    for (const some of divided(rows)) {
      const part = partOf(some, result.length + parts.length - at >= UNPACKED_PARTS_MAX)
      // A new instance changes the index of the list of services, but rarely its text.
      if (replaced && hasSameText(replaced, some)) part.sent = replaced.sent
      result.push(part)
      yield PART_STEPS
    }
  }
  return result.concat(parts.slice(at))
}

/** Returns the rows of `part` that the list shows. `before` is the part in front of it. */
export function shownIn(part: Part, before: Part | undefined): KeptRow[] {
  return rowsIn(part).filter(
    ({ key }, at, rows) => key !== (at === 0 ? before?.lastKey : rows[at - 1]?.key),
  )
}

/** Whether `part` starts with the same key with which `before` ends. */
export function continuesKey(part: Part, before: Part | undefined): boolean {
  return part.first.key === before?.lastKey
}

export function totalsOf(parts: readonly Part[]): Totals {
  let size = 0
  let sum = 0
  let before: Part | undefined
  for (const part of parts) {
    const hidden = continuesKey(part, before) ? part.first : undefined
    size += part.size - (hidden?.json.length ?? 0)
    sum = (sum + part.sum + SUMS - (hidden?.hash ?? 0)) % SUMS
    before = part
  }
  return { size, sum }
}

/** Orders rows completely, so that all nodes choose the same row among rows with the same key. */
function compare(a: KeptRow, b: KeptRow): number {
  return (
    compareText(a.key, b.key) ||
    a.rank - b.rank ||
    compareText(a.json, b.json) ||
    compareText(a.unsent, b.unsent) ||
    compareText(a.zone, b.zone)
  )
}

/** Merges equal adjacent rows by adding their counts, and drops rows whose count becomes 0. */
function merged(rows: readonly KeptRow[]): KeptRow[] {
  const result: KeptRow[] = []
  for (const row of rows) {
    const last = result.at(-1)
    if (!last || compare(last, row) !== 0) result.push(row)
    else if ((last.count += row.count) === 0) result.pop()
  }
  return result
}

function sizeOf(rows: readonly KeptRow[]): number {
  return rows.reduce((size, { key, json }) => size + key.length + json.length, 0)
}

/** Splits rows into parts of even size, so that adding one more row does not split a part again. */
function* divided(rows: readonly KeptRow[]): Iterable<KeptRow[]> {
  const all = sizeOf(rows)
  const each = all / Math.max(1, Math.round(all / PART_SIZE))
  let [some, size]: [KeptRow[], number] = [[], 0]
  for (const row of rows) {
    some.push(row)
    size += row.key.length + row.json.length
    if (size < each) continue
    yield some
    some = []
    size = 0
  }
  if (some.length > 0) yield some
}

function hasSameText({ rows: before }: Part, rows: readonly KeptRow[]): boolean {
  if (before instanceof Piece || before.length !== rows.length) return false
  return before.every(({ key, json, zone, isNear }, at) => {
    const row = rows[at] as KeptRow
    return key === row.key && json === row.json && zone === row.zone && isNear === row.isNear
  })
}

function partOf(rows: readonly KeptRow[], isPacked: boolean): Part {
  let size = 0
  let sum = 0
  let lastKey: string | undefined
  for (const row of rows) {
    row.hash ||= Number.parseInt(hash('sha1', row.json + row.unsent).slice(0, HASH_DIGITS), 16)
    if (row.key === lastKey) continue
    lastKey = row.key
    size += row.json.length
    sum = (sum + row.hash) % SUMS
  }
  const piece = isPacked ? packed(rows) : undefined
  return {
    rows: piece ?? rows,
    heldBytes: PART_BYTES + (piece?.heldBytes ?? sizeOf(rows) + ROW_BYTES * rows.length),
    // Copy the row's strings. They are slices of the part's unpacked text, which must not be kept
    // in memory.
    first: piece ? withOwnTexts(rows[0] as KeptRow) : (rows[0] as KeptRow),
    lastKey: lastKey ?? '',
    nearZone: rows.find(({ isNear }) => isNear)?.zone,
    size,
    sum,
    sent: undefined,
  }
}

/**
 * Compresses rows into a piece. The first line has the other fields of all rows, and each further
 * line has the JSON of one row.
 */
function packed(rows: readonly KeptRow[]): Piece {
  const fields = rows.map((row): PackedRow => {
    return [row.key, row.rank, row.unsent, row.zone, row.isNear, row.count, row.hash]
  })
  const piece = new Piece([JSON.stringify(fields), ...rows.map(({ json }) => json)].join('\n'))
  piece.packed()
  return piece
}

function rowsIn({ rows }: Part): readonly KeptRow[] {
  if (!(rows instanceof Piece)) return rows
  const lines = rows.read().toString().split('\n')
  return (JSON.parse(lines[0] ?? '') as PackedRow[]).map(
    ([key, rank, unsent, zone, isNear, count, hash], at) => {
      return { key, rank, json: lines[at + 1] ?? '', unsent, zone, isNear, count, hash }
    },
  )
}
