/**
 * Parses the filter text for services and instances. The node evaluates `tag:blue`, `version:1.4`
 * and `meta:team=shop`, which select instances by exact match. The page searches its rows for all
 * other words.
 *
 * @module
 */

import type { Filters } from '@rollcall/client/browser'
import type { Instance } from '@rollcall/protocol'

export interface InstanceQuery {
  /** The words without a prefix. */
  readonly text: string
  /** The words with a prefix, as they were typed. */
  readonly exact: string
  /** Undefined if no word selects instances. */
  readonly filters: Filters | undefined
  /** The text after a `meta:` prefix that lacks its `=`, and therefore has no effect. */
  readonly unfinished: string | undefined
}

/**
 * The URL parameters of a page. `tag`, `version` and `meta` occur in links from earlier releases.
 */
type QueryParams = Readonly<Partial<Record<'q' | 'tag' | 'version' | 'meta', string>>>

/** Matches one word. As in a shell, quotes protect spaces and the other kind of quote. */
const WORD = /(?:"[^"]*"|'[^']*'|\S)+/g
const PREFIX = /^(?:tag|version|meta):/
const SUGGESTING_MAX = 200

/** Returns the text that the filter shows. */
export function typedOf({ q = '', tag = '', version = '', meta = '' }: QueryParams): string {
  const words = [
    ...wordsIn(tag).map((word) => `tag:${word}`),
    ...(version.trim() === '' ? [] : [`version:${quoted(version.trim())}`]),
    ...wordsIn(meta).map((word) => `meta:${word}`),
  ]
  return [...words, ...(q === '' ? [] : [q])].join(' ')
}

export function parseQuery(typed: string): InstanceQuery {
  const words = wordsIn(typed)
  const valuesOf = (prefix: string): string[] =>
    words
      .filter((word) => word.startsWith(prefix))
      .map((word) => unquoted(word.slice(prefix.length)))
      .filter(Boolean)
  const tag = valuesOf('tag:')
  const version = valuesOf('version:').at(-1)
  const pairs = valuesOf('meta:').map((word) => /^([^=]+)=(.*)$/s.exec(word) ?? word)
  const metadata = pairs.flatMap((pair) => (typeof pair === 'string' ? [] : [pair.slice(1)]))
  const hasFilters = tag.length + metadata.length > 0 || version !== undefined
  const filters = {
    tag,
    metadata: Object.fromEntries(metadata) as Record<string, string>,
    ...(version !== undefined && { version }),
  }
  return {
    text: words.filter((word) => !PREFIX.test(word)).join(' '),
    exact: words.filter((word) => PREFIX.test(word)).join(' '),
    filters: hasFilters ? filters : undefined,
    unfinished: pairs.find((pair) => typeof pair === 'string'),
  }
}

/** Returns filter words to suggest, taken from the first `SUGGESTING_MAX` instances. */
export function wordsFor(
  instances: readonly Partial<Pick<Instance, 'tags' | 'version' | 'metadata'>>[],
): string[] {
  return instances
    .slice(0, SUGGESTING_MAX)
    .flatMap(({ tags = [], version, metadata = {} }) => [
      ...tags.map((tag) => `tag:${quoted(tag)}`),
      ...(version ? [`version:${quoted(version)}`] : []),
      ...Object.entries(metadata).map(([key, value]) => `meta:${quoted(key)}=${quoted(value)}`),
    ])
}

/**
 * If the last word of the filter has a prefix, returns the whole filter text with each possible
 * completion of that word.
 */
export function completionsOf(typed: string, known: readonly string[]): string[] {
  const last = wordsIn(typed).at(-1) ?? ''
  if (!PREFIX.test(last) || !typed.endsWith(last)) return []
  const start = typed.slice(0, -last.length)
  const fitting = [...new Set(known)].filter((word) => word.startsWith(last) && word !== last)
  return fitting.slice(0, SUGGESTING_MAX).map((word) => start + word)
}

function wordsIn(typed: string): string[] {
  return typed.match(WORD) ?? []
}

function quoted(text: string): string {
  return /[\s"']/.test(text) ? `"${text.replaceAll('"', `"'"'"`)}"` : text
}

function unquoted(word: string): string {
  return word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2')
}
