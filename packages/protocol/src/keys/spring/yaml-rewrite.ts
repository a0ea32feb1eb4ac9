/**
 * Rewrites the few constructs that `js-yaml` reads differently from Spring Boot. The rewrites need not
 * know whether they are inside a quoted text or a comment, since they change no verdict there.
 *
 * @module
 */

export interface RewrittenYaml {
  readonly text: string
  /** Converts an offset in `text` to the offset in the original. */
  readonly originalOffsetOf: (offset: number) => number
}

interface Insertion {
  readonly offset: number
  readonly text: string
}

/** Each replacement has the length of its match. */
const REPLACEMENTS: readonly (readonly [RegExp, string])[] = [
  // YAML 1.1 has three more line breaks.
  [/[\u0085\u2028\u2029]/g, '\n'],
  // To Spring, a byte-order mark after the start of the file is an ordinary character.
  [/\uFEFF/g, '_'],
  // These hyphens start neither a document nor an item of a list.
  [/^-(?=--[^ \t\n])|(?<=[\s,:[{])-(?=[,\]}])/gm, '_'],
]
/** To Spring, a colon ends the name of an anchor or an alias, as in `*name: value`. */
const NAME_BEFORE_COLON = /(?<![^\s,[{])[&*][^\s:,[\]{}]+(?=:)/g
/** Spring accepts a `|` or `>` directly below its key, without further indentation. */
const BEFORE_BLOCK_SCALAR = /: *\n\s*(?=[|>])/g
/** An empty item of a list, and the indentation of the item that follows it. */
const EMPTY_ITEM = /^ *(?:- +)*-(?=(?: +#.*| *)\n(?: *(?:#.*)?\n)*( *)-(?!\S))/gm

/** Returns a text that `js-yaml` parses as Spring parses the original. */
export function rewriteYaml(original: string): RewrittenYaml {
  const text = REPLACEMENTS.reduce(
    (sum, [pattern, next]) => sum.replaceAll(pattern, next),
    original,
  )
  const insertions = insertionsFor(text)
  const parts = insertions.map(
    (one, index) => text.slice(insertions[index - 1]?.offset, one.offset) + one.text,
  )
  return {
    text: parts.join('') + text.slice(insertions.at(-1)?.offset),
    originalOffsetOf: (offset) =>
      insertions.reduce(
        (rest, one) => (one.offset < rest ? Math.max(one.offset, rest - one.text.length) : rest),
        offset,
      ),
  }
}

function insertionsFor(text: string): Insertion[] {
  const spaces = [...text.matchAll(NAME_BEFORE_COLON), ...text.matchAll(BEFORE_BLOCK_SCALAR)]
  // After an empty item, `js-yaml` adds an item with less indentation to the same list.
  const emptyItems = [...text.matchAll(EMPTY_ITEM)].filter(
    ([item, nextIndentation = '']) => nextIndentation.length < item.length - 1,
  )
  return [
    ...spaces.map((match) => ({ offset: match.index + match[0].length, text: ' ' })),
    ...emptyItems.map((match) => ({ offset: match.index + match[0].length, text: ' ~' })),
  ].sort((left, right) => left.offset - right.offset)
}
