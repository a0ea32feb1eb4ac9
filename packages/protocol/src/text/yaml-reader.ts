/**
 * Reads YAML in which every value is text, and collects its problems with their lines.
 *
 * @module
 */

import { isAlias, isMap, isScalar, isSeq, type Node } from 'yaml'
import { invalidArgument } from '../errors.ts'
import { YamlDocument } from './yaml-document.ts'

export { decodeYaml, YamlDocument } from './yaml-document.ts'

const PROBLEMS_SHOWN = 20

/** A value in the file. A missing value has the position of its parent. */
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
  readonly #document: YamlDocument

  /** `path` is used only in messages. Without a path, messages have no line number. */
  constructor(path: string | undefined, text: string) {
    this.#path = path
    this.#document = new YamlDocument(text.replaceAll(/\r\n?/g, '\n'), 'text')
    for (const fault of this.#document.faults) this.report(fault, fault.problem)
    this.root = this.#item(this.#document.root, 0)
  }

  /** Returns `PATH:LINE`. */
  placeOf({ offset }: Pick<Item, 'offset'>): string {
    return `${this.#path}:${this.#document.positionOf(offset).line}`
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
      // A key that is not a plain word may be a misplaced secret, so the message omits it.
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

  /**
   * Parses a scalar with `parse`. Reports `problem` if the item is not a scalar or `parse` rejects
   * it.
   */
  text<T>(item: Item, parse: (text: string) => T | undefined, problem: string): T | undefined {
    const value = isScalar(item.node) ? parse(String(item.node.value)) : undefined
    if (value === undefined) this.report(item, problem)
    return value
  }

  #item(given: unknown, parentOffset: number): Item {
    const node = this.#document.resolved(given)
    const offset = (given as Node | null)?.range?.[0] ?? parentOffset
    if (isAlias(given) && !node)
      this.report({ offset }, 'the alias has no anchor; put text that starts with * in quotes')
    const isEmpty = isScalar(node) && node.type === 'PLAIN' && node.source === ''
    return { node: isEmpty ? undefined : (node ?? undefined), offset }
  }
}
