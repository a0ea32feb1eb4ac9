/**
 * Reads YAML in which every value is text, and collects its problems with their lines.
 *
 * @module
 */

import {
  CST,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  parseDocument,
  type Document,
  type Node,
} from 'yaml'
import { invalidArgument } from '../errors.ts'
import { decodeText } from './text-file.ts'

const PROBLEMS_SHOWN = 20

/** A value of the file. A missing one has the position of its parent. */
export interface Item {
  /** Undefined for a missing or empty value. */
  readonly node: Node | undefined
  readonly offset: number
  /** Whether its key is missing too. */
  readonly isMissing?: true
}

export class YamlReader {
  readonly problems: string[] = []
  readonly root: Item
  readonly #path: string | undefined
  readonly #lines = new LineCounter()
  readonly #document: Document.Parsed

  /** `path` is only for messages. Without it, they name no line. */
  constructor(path: string | undefined, text: string) {
    this.#path = path
    // With this schema, `2024` and `no` stay text. `entries` finds repeated keys much faster.
    const options = {
      lineCounter: this.#lines,
      schema: 'failsafe',
      uniqueKeys: false,
      prettyErrors: false,
    }
    this.#document = parseDocument(text.replaceAll(/\r\n?/g, '\n'), options)
    const { errors, warnings, contents } = this.#document
    for (const { code, pos } of [...errors, ...warnings]) {
      // The message of an error may quote a secret from the text. Its code does not.
      this.report({ offset: pos[0] }, `not valid YAML (${code.toLowerCase().replaceAll('_', ' ')})`)
    }
    this.root = this.#item(contents, 0)
  }

  /** Returns `PATH:LINE`. */
  placeOf({ offset }: Pick<Item, 'offset'>): string {
    return `${this.#path}:${this.#lines.linePos(offset).line}`
  }

  report(item: Pick<Item, 'offset'>, problem: string): void {
    this.problems.push(this.#path === undefined ? problem : `${this.placeOf(item)}: ${problem}`)
  }

  /** Throws `invalid_argument` with the problems so far. `subject` starts the sentence. */
  demandNoProblems(subject: string): void {
    const { length } = this.problems
    if (length === 0) return
    const problems = this.problems.slice(0, PROBLEMS_SHOWN)
    const count = length === 1 ? 'a problem' : `${length} problems`
    throw invalidArgument(`${subject} has ${count}: ${problems.join('; ')}.`, { problems })
  }

  entries(item: Item, what: string): Map<string, Item> {
    const entries = new Map<string, Item>()
    if (item.node && !isMap(item.node)) this.report(item, `${what} must have the form "key: value"`)
    for (const { key, value } of isMap(item.node) ? item.node.items : []) {
      const { offset } = this.#item(key, item.offset)
      const name = isScalar(key) ? String(key.value) : ''
      if (entries.has(name)) this.report({ offset }, `${what} has the same key twice`)
      entries.set(name, { node: this.#item(value, offset).node, offset })
    }
    return entries
  }

  fields<Key extends string>(item: Item, what: string, keys: readonly Key[]): Record<Key, Item> {
    const entries = this.entries(item, what)
    for (const [name, entry] of entries) {
      if (keys.some((key) => key === name)) continue
      // A key that is no word may be a secret in the wrong place.
      const shown = /^[a-z]{1,16}$/i.test(name) ? `the key "${name}"` : 'an unknown key'
      this.report(entry, `${what} has ${shown}; use ${keys.join(', ')}`)
    }
    const missing = { node: undefined, offset: item.offset, isMissing: true }
    const pairs = keys.map((key) => [key, entries.get(key) ?? missing])
    return Object.fromEntries(pairs) as Record<Key, Item>
  }

  isMap({ node }: Item): boolean {
    return isMap(node)
  }

  /** A single value counts as a list of one. */
  list(item: Item): readonly Item[] {
    if (isSeq(item.node)) return item.node.items.map((node) => this.#item(node, item.offset))
    return item.node ? [item] : []
  }

  /** Returns what `parse` makes of a text, and reports `problem` for everything else. */
  text<T>(item: Item, parse: (text: string) => T | undefined, problem: string): T | undefined {
    const value = isScalar(item.node) ? parse(String(item.node.value)) : undefined
    if (value === undefined) this.report(item, problem)
    return value
  }

  #item(given: unknown, parentOffset: number): Item {
    const node = (isAlias(given) ? given.resolve(this.#document) : given) as Node | null | undefined
    const offset = (given as Node | null)?.range?.[0] ?? parentOffset
    if (isAlias(given) && !node)
      this.report({ offset }, 'the alias has no anchor; put text that starts with * in quotes')
    const isEmpty = isScalar(node) && node.type === 'PLAIN' && node.source === ''
    return { node: isEmpty ? undefined : (node ?? undefined), offset }
  }
}

/** As `decodeText`. Comments may have any encoding. */
export function decodeYaml(bytes: Uint8Array, name: string): string {
  return decodeText(bytes, { name, withoutComments })
}

function withoutComments(text: string): string {
  const tokens = Array.from(new Lexer().lex(text))
  // A block of text may begin with "#" too.
  return tokens.filter((token, at) => token[0] !== '#' || tokens[at - 1] === CST.SCALAR).join('')
}
