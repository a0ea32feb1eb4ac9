/**
 * Matches rows against the text that the user types into a filter.
 *
 * @module
 */

import { originalName } from '@rollcall/protocol'

export type Texts = readonly (string | number | undefined)[]

/** A row matches if each word is part of one of its texts, in any letter case. */
export function matcher<Row>(typed: string, textsOf: (row: Row) => Texts): (row: Row) => boolean {
  const words = typed.toLowerCase().match(/\S+/g)
  if (!words) return () => true
  return (row) => {
    const text = searchedText(textsOf(row))
    return words.every((word) => text.includes(word))
  }
}

/** Joins texts in lowercase, with escaped names in both forms. */
export function searchedText(texts: Texts): string {
  return texts.map(inBothForms).join('\n').toLowerCase()
}

/** Returns `NAME=VALUE` for each property. */
export function pairsOf(properties: Readonly<Record<string, string>>): string[] {
  return Object.entries(properties).map((pair) => pair.join('='))
}

function inBothForms(text: Texts[number]): Texts[number] {
  const original = typeof text === 'string' ? originalName(text) : text
  return original === text ? text : `${text}\n${original}`
}

export interface Sources<Row> {
  /** The rows that the node's own search finds. That search covers a list of any length. */
  readonly indexed: AsyncIterable<Row> | Iterable<Row>
  readonly all: AsyncIterable<Row> | Iterable<Row>
  readonly matches: (row: Row) => boolean
  readonly keyOf: (row: Row) => string | number
  /** The maximum number of rows to read from `all`. */
  readonly limit: number
  /** Called if `all` has more than `limit` rows. */
  readonly onCut: () => void
}

/** Yields the rows that the node finds, and then the other rows that match. */
export async function* everyMatch<Row>(sources: Sources<Row>): AsyncIterable<Row> {
  const { indexed, all, matches, keyOf, limit, onCut } = sources
  const found = new Set<string | number>()
  for await (const row of indexed) {
    found.add(keyOf(row))
    yield row
  }
  let read = 0
  for await (const row of all) {
    if (read === limit) {
      onCut()
      return
    }
    read += 1
    if (matches(row) && !found.has(keyOf(row))) yield row
  }
}
