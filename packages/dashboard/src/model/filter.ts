/**
 * What the text in a filter finds.
 *
 * @module
 */

import type { Filters } from '@rollcall/client/browser'
import { originalName, type Instance } from '@rollcall/protocol'

const SUGGESTING_MAX = 200

export type Texts = readonly (string | number | undefined)[]

/** A row matches if each word is part of one of its texts, in any letter case. */
export function matcher<Row>(typed: string, textsOf: (row: Row) => Texts): (row: Row) => boolean {
  const words = typed.toLowerCase().match(/\S+/g)
  if (!words) return () => true
  return (row) => {
    const text = textsOf(row).map(inBothForms).join('\n').toLowerCase()
    return words.every((word) => text.includes(word))
  }
}

/** Returns `NAME=VALUE` for each property. */
export function pairsOf(properties: Readonly<Record<string, string>>): string[] {
  return Object.entries(properties).map((pair) => pair.join('='))
}

function inBothForms(text: Texts[number]): Texts[number] {
  const original = typeof text === 'string' ? originalName(text) : text
  return original === text ? text : `${text}\n${original}`
}

/** The texts of the fields that select instances. */
export type TypedFilters = Readonly<Partial<Record<'tag' | 'version' | 'meta', string>>>

/** Returns the filters for the node, or undefined without any. Metadata counts from its `=` on. */
export function filtersOf({
  tag = '',
  version = '',
  meta = '',
}: TypedFilters): Filters | undefined {
  const [tags, exact] = [wordsOf(tag), version.trim()]
  const pairs = wordsOf(meta).flatMap((word) => {
    const at = word.indexOf('=')
    return at > 0 ? [[word.slice(0, at), word.slice(at + 1)] as const] : []
  })
  if (tags.length + pairs.length + exact.length === 0) return undefined
  return { tag: tags, metadata: Object.fromEntries(pairs), ...(exact && { version: exact }) }
}

/** Splits at spaces. As in a shell, quotes keep spaces and the other kind of quotes. */
export function wordsOf(typed: string): string[] {
  const words = typed.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []
  return words.map((word) => word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2')).filter(Boolean)
}

/** Returns the values of the first instances, as one would type them into the fields. */
export function suggestionsOf(
  instances: readonly Pick<Instance, 'tags' | 'version' | 'metadata'>[],
): Record<keyof TypedFilters, string[]> {
  const some = instances.slice(0, SUGGESTING_MAX)
  const pairs = some.flatMap(({ metadata }) => Object.entries(metadata))
  return {
    tag: some.flatMap(({ tags }) => tags.map(quoted)),
    version: some.map(({ version }) => version),
    meta: pairs.map(([key, value]) => `${quoted(key)}=${quoted(value)}`),
  }
}

function quoted(text: string): string {
  return /[\s"']/.test(text) ? `"${text.replaceAll('"', `"'"'"`)}"` : text
}

export interface Sources<Row> {
  /** The rows that the node finds in a list of any length. */
  readonly indexed: AsyncIterable<Row> | Iterable<Row>
  readonly all: AsyncIterable<Row> | Iterable<Row>
  readonly matches: (row: Row) => boolean
  readonly keyOf: (row: Row) => string | number
  /** How many of `all` are read. */
  readonly limit: number
  /** Called if `all` has more rows than that. */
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
