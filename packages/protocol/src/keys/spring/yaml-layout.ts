/**
 * Finds the text that `js-yaml` parses, but SnakeYAML, the parser of Spring Boot, does not. Most of
 * it is valid in YAML 1.2, such as a tab between two tokens. SnakeYAML implements YAML 1.1.
 *
 * @module
 */

import type { TextFault } from '../../text/json-text.ts'
import { INDENTATION_REASON, TAB_REASON, TAG_REASON } from '../yaml-reasons.ts'
import type { YamlNode, YamlScalar } from './yaml-tree.ts'

type Rule = readonly [pattern: RegExp, reason: string]

const FLOW_REASON =
  'between brackets or braces, a value that contains ? or starts with : needs quotes'

const DEPTH_MAX = 50
const KEY_MAX_LENGTH = 1_024

/**
 * Placeholders for a scalar's characters and for its last character. Neither is valid in a file.
 */
const SCALAR = '\uFFFE'
const SCALAR_END = '\uFFFF'

/** These rules see the text without the content of scalars and comments. */
const STRUCTURE_RULES: readonly Rule[] = [
  [/\t/, TAB_REASON],
  [
    /(?<![^\s,:[{])[&*](?::|[^\s:,[\]{}/.*&]*[[{/.*&])/,
    'a value that starts with & or * needs quotes, and the name of an anchor cannot contain . / * or &',
  ],
  [
    /^\.\.\.(?=\s)(?!\s*(?:(?![^])|\n(?:---|\.\.\.|%)))/m,
    'expected --- after ..., the end of a document',
  ],
  [/\.\.\.(?<=^\s*\.\.\.)/, 'expected a document before ..., the end of a document'],
  [
    /[\uFFFF\]}] *[^\s:,\]}]/,
    'more text follows the end of the value; check its quotes and brackets',
  ],
  [/[[{,]\s*:/, FLOW_REASON],
  [/!<[^\s>]*>\S/, TAG_REASON],
  [/^ +---/m, INDENTATION_REASON],
  [/^%(?![\w-]+\s)/m, 'a value that starts with % needs quotes'],
]
const PLAIN_RULES: readonly Rule[] = [[/\t(?<=\n *\t)/, TAB_REASON]]
const FLOW_PLAIN_RULES: readonly Rule[] = [...PLAIN_RULES, [/^:|(?!^)\?/, FLOW_REASON]]
/** For the first line of a block scalar, up to its comment. */
const HEADER_RULES: readonly Rule[] = [[/\t/, TAB_REASON]]
/** An escape that only YAML 1.2 has, a code point beyond Unicode, or another escape. */
const ESCAPE = /(\\[/\t]|\\U(?!000|0010))|\\[^]/g
/** What may precede a block collection in its first line. */
const BLOCK_START = /^[ \t]*(?:[-?:][ \t]+)*(?:[!&]\S*[ \t]+)*$/

/** Returns the faults of a text whose documents `js-yaml` has parsed, in any order. */
export function layoutFaultsOf(text: string, documents: readonly YamlNode[]): TextFault[] {
  const layout = new Layout(text)
  for (const root of documents) layout.visit(root, 0, false)
  return [...layout.faults, ...faultsOf(layout.structure(), STRUCTURE_RULES, 0)]
}

class Layout {
  readonly faults: TextFault[] = []
  readonly #text: string
  readonly #parts: string[] = []
  /** Where the last scalar ended. */
  #end = 0

  constructor(text: string) {
    this.#text = text
  }

  /** Call it for the nodes in the order of the text. */
  visit(node: YamlNode, depth: number, isInFlow: boolean): void {
    if (node.kind === 'alias') return
    const offset = node.start
    if (depth > DEPTH_MAX) {
      this.faults.push({ offset, reason: `it is nested more than ${DEPTH_MAX} levels deep` })
    }
    if (node.kind === 'scalar') return this.#scalar(node, isInFlow)
    if (!node.isFlow) {
      const before = this.#text.slice(this.#text.lastIndexOf('\n', offset) + 1, offset)
      if (!BLOCK_START.test(before)) this.faults.push({ offset, reason: INDENTATION_REASON })
    }
    if (node.kind === 'mapping') for (const [key] of node.pairs) this.#key(key)
    for (const child of node.kind === 'sequence' ? node.items : node.pairs.flat())
      this.visit(child, depth + 1, node.isFlow)
  }

  /** Returns the text for `STRUCTURE_RULES`. All offsets stay the same. */
  structure(): string {
    return `${this.#parts.join('')}${this.#text.slice(this.#end)}\n`.replaceAll(
      /[&*][^\s,\]}]*|!\S*|#.*/g,
      (token) => (token.startsWith('#') ? ' '.repeat(token.length) : token),
    )
  }

  #key(key: YamlNode): void {
    if (key.kind !== 'scalar' || key.end - key.start <= KEY_MAX_LENGTH) return
    const { start, end } = key
    const isLong = Array.from(this.#text.slice(start, end)).length > KEY_MAX_LENGTH
    if (isLong && this.#text[end] === ':')
      this.faults.push({ offset: start, reason: `a key has at most ${KEY_MAX_LENGTH} characters` })
  }

  #scalar({ start, end, style }: YamlScalar, isInFlow: boolean): void {
    if (start === end) return
    const whole = this.#text.slice(start, end)
    // The parser may have read on to the next line. Tabs right after a plain scalar are valid.
    const source = style === 'quoted' ? whole : withoutLastLines(whole, style)
    if (style === 'plain')
      this.faults.push(...faultsOf(source, isInFlow ? FLOW_PLAIN_RULES : PLAIN_RULES, start))
    else if (style === 'block')
      this.faults.push(...faultsOf(source.replace(/[\n#][^]*/, ''), HEADER_RULES, start))
    else if (source.startsWith('"')) this.#escapes(source, start)
    const gap = this.#text.slice(this.#end, start)
    // At the start of an entry, a question mark is valid: Spring reads it as the key indicator.
    if (isInFlow && source.startsWith('?') && gap.trimEnd().endsWith(':'))
      this.faults.push({ offset: start, reason: FLOW_REASON })
    let after = start + source.length
    if (style === 'plain') while (/[ \t]/.test(this.#text.charAt(after))) after += 1
    this.#parts.push(gap, SCALAR_END.padStart(after - start, SCALAR))
    this.#end = after
  }

  #escapes(source: string, start: number): void {
    for (const { 1: unknown, index } of source.matchAll(ESCAPE)) {
      if (unknown === undefined) continue
      const reason =
        'this escape sequence is unknown to Spring; write / without a backslash, and a backslash as \\\\'
      this.faults.push({ offset: start + index, reason })
      return
    }
  }
}

/** Removes the white space that follows a plain scalar, or the indentation that follows a block scalar. */
function withoutLastLines(source: string, style: 'plain' | 'block'): string {
  const blank = style === 'plain' ? ' \t\n' : ' \n'
  let length = source.length
  while (length > 0 && blank.includes(source.charAt(length - 1))) length -= 1
  return source.slice(0, length)
}

function faultsOf(text: string, rules: readonly Rule[], start: number): TextFault[] {
  return rules.flatMap(([pattern, reason]) => {
    const offset = text.search(pattern)
    return offset < 0 ? [] : { offset: start + offset, reason }
  })
}
