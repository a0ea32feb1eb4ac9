/**
 * The rows of a list, in their order, in parts. A change replaces only its own part. A long list keeps
 * its parts compressed. Pure.
 *
 * Several rows may have one key, as when all instances of a node describe it. A list shows the first,
 * and keeps the others for the time when that one has gone.
 *
 * @module
 */

import { hash } from 'node:crypto'
import { compareText, countOfFirst, withOwnTexts, type Steps } from '@rollcall/runtime'
import { Piece } from '../../shared/answers/pieces.ts'
import { sorted } from '../../shared/answers/sorted.ts'

export interface KeptRow {
  readonly key: string
  /** Among rows with one key, the lowest is shown. */
  readonly rank: number
  readonly json: string
  readonly unsent: string
  /** The zone of its instance, and whether that is on the node of `near`. Only in lists with `near`. */
  readonly zone: string
  readonly isNear: boolean
  /** How many instances have this row. Negative in an edit that removes it. */
  count: number
  /** Of `json` and `unsent`; 0 until it is in a part. */
  hash: number
}

/** Describes the rows that are shown. Neither number depends on how they are divided into parts. */
export interface Totals {
  /** Their characters. */
  readonly size: number
  /** The sum of their hashes. */
  readonly sum: number
}

export interface Part extends Totals {
  readonly rows: readonly KeptRow[] | Piece
  readonly heldBytes: number
  readonly first: KeptRow
  readonly lastKey: string
  /** The zone of its first row on the node of `near`. */
  readonly nearZone: string | undefined
  /** Its text in the last answer. */
  sent: Sent | undefined
}

interface Sent {
  /** All that it depends on, except the part. */
  readonly context: string
  readonly heads: readonly string[]
  /** For each group of rows, if the part has any. */
  readonly pieces: readonly (Piece | undefined)[]
}

type PackedRow = [string, number, string, string, boolean, number, number]

/** Packing or unpacking a part counts as this many steps. */
export const PART_STEPS = 64
const PART_SIZE = 32_768
const UNPACKED_PARTS_MAX = 24
/** Estimates for the objects of a row and of a part. */
const ROW_BYTES = 250
const PART_BYTES = 512
const HASH_DIGITS = 12
const SUMS = 16 ** HASH_DIGITS

/** Returns the parts after adding the counts of `edits` to those of the rows. */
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
    // A part that has become short takes in the next one.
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

/** Whether `before` has a row with the key with which `part` starts. */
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

/** Among rows with one key, all nodes choose the same. */
function compare(a: KeptRow, b: KeptRow): number {
  return (
    compareText(a.key, b.key) ||
    a.rank - b.rank ||
    compareText(a.json, b.json) ||
    compareText(a.unsent, b.unsent) ||
    compareText(a.zone, b.zone)
  )
}

/** Adds up equal neighbours, and omits those that no instance has. */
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

/** Divides evenly, so that the next row does not divide a part again. */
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
    // The texts of a row are cut from the unpacked text of its part, which must not be kept.
    first: piece ? withOwnTexts(rows[0] as KeptRow) : (rows[0] as KeptRow),
    lastKey: lastKey ?? '',
    nearZone: rows.find(({ isNear }) => isNear)?.zone,
    size,
    sum,
    sent: undefined,
  }
}

/** The first line has the fields of all rows, and each further line the JSON of one. */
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
