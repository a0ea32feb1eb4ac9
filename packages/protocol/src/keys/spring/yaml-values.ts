/**
 * Finds the nodes of a parsed YAML document that Spring Boot cannot turn into properties: unknown
 * tags, repeated keys, and keys that cannot be part of the name of a property.
 *
 * @module
 */

import type { TextFault } from '../../text/json-text.ts'
import { scalarTypeOf, scalarValueOf, typeOfTag } from './yaml-scalars.ts'
import type { YamlMapping, YamlNode, YamlPair, YamlSequence } from './yaml-tree.ts'

/**
 * Where a node is. Spring turns the keys of nested mappings into strings, but it stops at the first
 * list, so keys inside a list must be strings already. It does not look into an `opaque` node, such as a key.
 */
type Place = 'mapping' | 'list' | 'opaque'

const KNOWN_TYPE = /^(?:str|null|bool|int|float|binary|timestamp|seq|omap|pairs|map|set)$/
const LIST_KEY_REASON =
  'inside a list, Spring accepts only strings as keys, so put this key in quotes'

/** Returns the faults of a document. Each node is checked once per place, however many aliases it has. */
export function valueFaultsOf(root: YamlNode): TextFault[] {
  const values = new Values()
  values.check(root, 'mapping')
  return values.faults
}

class Values {
  readonly faults: TextFault[] = []
  readonly #checked: Readonly<Record<Place, Set<YamlNode>>> = {
    mapping: new Set(),
    list: new Set(),
    opaque: new Set(),
  }
  readonly #identities = new Map<YamlNode, number>()
  readonly #numbers = new Map<string, number>()

  check(written: YamlNode, place: Place): void {
    const node = this.#resolved(written)
    if (node.kind === 'scalar') {
      if (scalarValueOf(node) === undefined) this.#refuseValue(node)
    } else if (node.kind !== 'alias' && !this.#checked[place].has(node)) {
      this.#checked[place].add(node)
      if (node.kind === 'sequence') this.#sequence(node, place)
      else this.#mapping(node, place)
    }
  }

  #sequence(node: YamlSequence, place: Place): void {
    // Spring replaces an empty list with an empty string before it reads the tag.
    if (node.isFlow && node.items.length === 0) return
    const type = collectionTypeOf(node) ?? 'seq'
    if (type === 'seq') {
      for (const item of node.items) this.check(item, place === 'opaque' ? place : 'list')
      return
    }
    if (type !== 'omap' && type !== 'pairs') return this.#refuseValue(node)
    for (const written of node.items) {
      const item = this.#resolved(written)
      if (item.kind !== 'mapping' || item.pairs.length !== 1) return this.#refuseValue(node)
      // An ordered map becomes a mapping, but Spring does not look into a list of pairs.
      this.check(item, type === 'omap' ? place : 'opaque')
    }
  }

  #mapping(node: YamlMapping, place: Place): void {
    const type = collectionTypeOf(node) ?? 'map'
    if (type !== 'map' && type !== 'set') return this.#refuseValue(node)
    const keys = new Set<number>()
    for (const [key] of node.pairs) {
      if (this.#isMerge(key)) continue
      const identity = this.#identityOf(key)
      if (keys.has(identity)) this.#refuse(key, 'the key is repeated')
      keys.add(identity)
    }
    for (const [key, value] of this.#mergedPairs(node, place)) {
      this.check(key, 'opaque')
      if (type === 'set') continue
      if (place === 'list' && !this.#isString(key)) this.#refuse(key, LIST_KEY_REASON)
      this.check(value, place)
    }
  }

  /** Returns the pairs of a mapping, and those that it gets with `<<` and does not override. */
  #mergedPairs(node: YamlMapping, place: Place): YamlPair[] {
    const pairs: YamlPair[] = []
    const taken = new Set<number>()
    // A set also visits what is added during the loop.
    const sources = new Set([node])
    for (const source of sources) {
      // If a mapping is written directly after `<<`, Spring does not treat its keys as strings.
      const isInline = !Object.values(this.#checked).some((nodes) => nodes.has(source))
      for (const pair of source.pairs) {
        const [key, value] = pair
        if (this.#isMerge(key)) {
          for (const merged of this.#mergeSources(value)) sources.add(merged)
        } else if (isInline) {
          if (place === 'list') this.#refuse(key, 'inside a list, << needs an alias of a mapping')
          pairs.push(pair)
        } else if (!taken.has(this.#identityOf(key))) {
          taken.add(this.#identityOf(key))
          pairs.push(pair)
        }
      }
    }
    return pairs
  }

  #mergeSources(written: YamlNode): YamlMapping[] {
    const value = this.#resolved(written)
    const items =
      value.kind === 'sequence' ? value.items.map((item) => this.#resolved(item)) : [value]
    const mappings = items.filter((item) => item.kind === 'mapping')
    if (mappings.length < items.length)
      this.#refuse(written, '<< needs a mapping, or a list of mappings')
    return mappings
  }

  #isMerge(key: YamlNode): boolean {
    return this.#scalarTypeOf(key) === 'merge'
  }

  #isString(key: YamlNode): boolean {
    return this.#scalarTypeOf(key) === 'str'
  }

  #scalarTypeOf(written: YamlNode): string | undefined {
    const node = this.#resolved(written)
    return node.kind === 'scalar' ? scalarTypeOf(node) : undefined
  }

  /**
   * Returns a number that is the same for equal keys. A string would grow exponentially with nested
   * aliases.
   */
  #identityOf(written: YamlNode): number {
    const node = this.#resolved(written)
    const known = this.#identities.get(node)
    if (known !== undefined) return known
    const description = this.#describe(node)
    const identity = this.#numbers.get(description) ?? this.#numbers.size
    this.#numbers.set(description, identity)
    this.#identities.set(node, identity)
    return identity
  }

  #describe(node: YamlNode): string {
    if (node.kind === 'sequence')
      return `[${node.items.map((item) => this.#identityOf(item)).join()}]`
    if (node.kind === 'mapping') {
      const pairs = node.pairs.map((pair) => pair.map((part) => this.#identityOf(part)).join(':'))
      return `{${pairs.sort().join()}}`
    }
    return (node.kind === 'scalar' ? scalarValueOf(node) : undefined) ?? `invalid ${node.start}`
  }

  #resolved(node: YamlNode): YamlNode {
    if (node.kind !== 'alias') return node
    if (!node.target) this.#refuse(node, 'an alias cannot be inside the value that it refers to')
    return node.target ?? node
  }

  #refuseValue({ start, tag }: YamlNode): void {
    if (!tag) this.faults.push({ offset: start, reason: 'the value needs quotes' })
    else if (KNOWN_TYPE.test(typeOfTag(tag.name)))
      this.faults.push({ offset: tag.offset, reason: 'the value does not fit its tag' })
    else
      this.faults.push({
        offset: tag.offset,
        reason: 'the tag that starts with ! is unknown to Spring',
      })
  }

  #refuse({ start }: YamlNode, reason: string): void {
    this.faults.push({ offset: start, reason })
  }
}

function collectionTypeOf({ tag }: YamlNode): string | undefined {
  return tag && tag.name !== '!' ? typeOfTag(tag.name) : undefined
}
