/**
 * The rows of a list, in their order, as compressed parts. A change unpacks and packs only its own
 * part. Parts are immutable, so answers that are being sent can keep theirs. Pure.
 *
 * Several rows may have one key, as when all instances of a node describe it. A list shows the first,
 * and keeps the others for the time when that one has gone.
 *
 * @module
 */

import { hash } from 'node:crypto'
import { compareText, countOfFirst, type Steps } from '@rollcall/runtime'
import { deflated, inflated } from '../shared/pieces.ts'
import { sorted } from '../shared/sorted.ts'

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
  /** Of `json` and `unsent`; 0 until it is packed. */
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
  readonly bytes: Buffer
  /** Of the bytes when they are unpacked. */
  readonly length: number
  readonly first: KeptRow
  readonly lastKey: string
  /** The zone of its first row on the node of `near`. */
  readonly nearZone: string | undefined
}

type Fields = [string, number, string, string, boolean, number, number]

/** Packing or unpacking a part counts as this many steps. */
export const PART_STEPS = 64
const PART_SIZE = 32_768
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
  let [at, from] = [0, 0]
  for (let edit = edits[0]; edit; edit = edits[from]) {
    const sought = edit
    const start = countOfFirst(parts, ({ first }) => compare(first, sought) <= 0) - 1
    for (; at < start; at += 1) result.push(parts[at] as Part)
    let rows: KeptRow[] = []
    // A part that has become short takes in the next one.
    do {
      const [part, next] = [parts[at], parts[(at += 1)]]
      const to = next ? countOfFirst(edits, (one) => compare(one, next.first) < 0) : edits.length
      const own = [...(part ? rowsIn(part) : []), ...edits.slice(from, to)]
      rows = rows.concat(merged(own.sort(compare)))
      from = to
      yield PART_STEPS
    } while (at < parts.length && sizeOf(rows) < PART_SIZE / 4)
    for (const some of divided(rows)) {
      result.push(partOf(some))
      yield PART_STEPS
    }
  }
  return result.concat(parts.slice(at))
}

/** Returns the rows of `part` that the list shows. `before` is the part in front of it. */
export function shownIn(part: Part, before: Part | undefined): KeptRow[] {
  return firstOfEachKey(rowsIn(part), before?.lastKey)
}

/** Whether `before` has a row with the key with which `part` starts. */
export function continuesKey(part: Part, before: Part | undefined): boolean {
  return part.first.key === before?.lastKey
}

export function totalsOf(parts: readonly Part[]): Totals {
  let [size, sum] = [0, 0]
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

function firstOfEachKey(rows: readonly KeptRow[], keyBefore?: string): KeptRow[] {
  return rows.filter(({ key }, at) => key !== (at === 0 ? keyBefore : rows[at - 1]?.key))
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

/** The first line has the fields of all rows, and each further line the JSON of one. */
function partOf(rows: readonly KeptRow[]): Part {
  const fields = rows.map((row): Fields => {
    row.hash ||= Number.parseInt(hash('sha1', row.json + row.unsent).slice(0, HASH_DIGITS), 16)
    return [row.key, row.rank, row.unsent, row.zone, row.isNear, row.count, row.hash]
  })
  const plain = Buffer.from([JSON.stringify(fields), ...rows.map(({ json }) => json)].join('\n'))
  const shown = firstOfEachKey(rows)
  return {
    bytes: deflated(plain, 1),
    length: plain.length,
    // A copy, since a slice of the unpacked text would keep all of it in memory.
    first: structuredClone(rows[0] as KeptRow),
    lastKey: rows.at(-1)?.key ?? '',
    nearZone: rows.find(({ isNear }) => isNear)?.zone,
    size: shown.reduce((size, { json }) => size + json.length, 0),
    sum: shown.reduce((sum, row) => (sum + row.hash) % SUMS, 0),
  }
}

function rowsIn(part: Part): KeptRow[] {
  const lines = inflated(part).toString().split('\n')
  return (JSON.parse(lines[0] ?? '') as Fields[]).map(
    ([key, rank, unsent, zone, isNear, count, hash], at) => {
      return { key, rank, json: lines[at + 1] ?? '', unsent, zone, isNear, count, hash }
    },
  )
}
