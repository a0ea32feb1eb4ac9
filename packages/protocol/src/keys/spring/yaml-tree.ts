/**
 * The nodes of a YAML text with their positions. `js-yaml` parses the text and reports where each
 * node starts and ends. It interprets no tag and compares no keys, since Spring has other rules for both.
 *
 * @module
 */

import { loadAll, Schema, Type, type State } from 'js-yaml'

interface Placed {
  /** The offset of the content, after the tag and the anchor. */
  readonly start: number
  /** An explicit tag in its long form, such as `tag:yaml.org,2002:int`, and its offset. */
  readonly tag?: { readonly name: string; readonly offset: number } | undefined
}

export interface YamlScalar extends Placed {
  readonly kind: 'scalar'
  readonly style: 'plain' | 'quoted' | 'block'
  readonly value: string
  readonly end: number
}

export interface YamlSequence extends Placed {
  readonly kind: 'sequence'
  readonly isFlow: boolean
  readonly items: readonly YamlNode[]
}

export interface YamlMapping extends Placed {
  readonly kind: 'mapping'
  readonly isFlow: boolean
  readonly pairs: readonly YamlPair[]
}

interface YamlAlias extends Placed {
  readonly kind: 'alias'
  /** Undefined if the alias is inside the node that it refers to. */
  readonly target: YamlNode | undefined
}

export type YamlNode = YamlScalar | YamlSequence | YamlMapping | YamlAlias
export type YamlPair = readonly [key: YamlNode, value: YamlNode]

/** The listener gets more fields than the types of `js-yaml` declare. */
type ParserState = Omit<State, 'kind' | 'result'> & {
  readonly kind: 'scalar' | 'sequence' | 'mapping' | null
  readonly anchor: string | null
  tag: string | null
  result: unknown
}

interface Child {
  readonly node: YamlNode
  /** The text between the previous child and this one, such as `: ` or `, `. */
  readonly separator: string
}

interface OpenNode {
  readonly offset: number
  readonly children: Child[]
  /** Where the last child ended. */
  end: number
}

const WITH_ANY_TAG = new Schema(
  (['scalar', 'sequence', 'mapping'] as const).map((kind) => new Type('', { kind, multi: true })),
)
/** What may precede the content of a node: white space, a comment, an anchor or a tag. */
const PRELUDE = /[ \t\n]+|#.*|&[^ \t\n,[\]{}]*|!<[^>]*>|![^ \t\n]*/y
const ALIAS = /\*([^ \t\n,[\]{}]+)/y
const STYLES: Readonly<Record<string, YamlScalar['style']>> = {
  '"': 'quoted',
  "'": 'quoted',
  '|': 'block',
  '>': 'block',
}

/** Returns the root of each document. Throws a `YAMLException` if `js-yaml` cannot parse the text. */
export function yamlTreeOf(text: string): YamlNode[] {
  const builder = new TreeBuilder(text)
  loadAll(text, () => {}, {
    schema: WITH_ANY_TAG,
    json: true,
    listener: (event, state) =>
      event === 'open' ? builder.open(state.position) : builder.close(state as ParserState),
  })
  return builder.documents
}

class TreeBuilder {
  readonly documents: YamlNode[] = []
  readonly #text: string
  readonly #open: OpenNode[] = []
  readonly #anchors = new Map<string, YamlNode>()
  /** The parser's own objects for the anchored collections that have ended. */
  readonly #ended = new Set<unknown>()

  constructor(text: string) {
    this.#text = text
  }

  open(offset: number): void {
    this.#open.push({ offset, children: [], end: offset })
  }

  close(state: ParserState): void {
    const open = this.#open.pop() as OpenNode
    const node = this.#nodeOf(open, state)
    if (state.anchor !== null) {
      this.#anchors.set(state.anchor, node)
      this.#ended.add(state.result)
    }
    const parent = this.#open.at(-1)
    if (parent) {
      const separator = this.#text.slice(parent.end, open.offset).replaceAll(/#.*/g, '')
      parent.children.push({ node, separator })
      parent.end = state.position
    } else this.documents.push(node)
    // Without a value and a tag, the parser neither merges mappings nor refuses a nested key.
    state.result = null
    state.tag &&= '!'
  }

  #nodeOf({ offset, children }: OpenNode, state: ParserState): YamlNode {
    const { kind, result } = state
    const { start, tagOffset } = this.#contentAfter(offset)
    const name = state.tag === '?' ? null : state.tag
    const tag = name === null ? undefined : { name, offset: tagOffset }
    const first = this.#text.charAt(start)
    const inner = children[0]?.node
    // The parser first tries to read a node as a mapping key. If no colon follows, the parser
    // reports the node twice.
    if (inner && result === null) return tag ? { ...inner, tag } : inner
    if (kind === 'scalar') {
      const style = STYLES[first] ?? 'plain'
      return { kind, start, tag, style, value: result as string, end: state.position }
    }
    if (kind === 'sequence') {
      const isFlow = first === '['
      const items = isFlow ? flowItemsOf(children) : children.map(({ node }) => node)
      return { kind, start, tag, isFlow, items }
    }
    if (kind === 'mapping') {
      const isFlow = first === '{' && inner?.start !== start
      return { kind, start, tag, isFlow, pairs: pairsOf(children) }
    }
    if (first !== '*' || state.position <= start) return { ...emptyAt(offset), tag }
    ALIAS.lastIndex = start
    const isInside = typeof result === 'object' && result !== null && !this.#ended.has(result)
    const target = isInside ? undefined : this.#anchors.get(ALIAS.exec(this.#text)?.[1] ?? '')
    return { kind: 'alias', start, target }
  }

  #contentAfter(offset: number): { start: number; tagOffset: number } {
    let start = offset
    let tagOffset: number | undefined
    for (PRELUDE.lastIndex = start; PRELUDE.test(this.#text); start = PRELUDE.lastIndex)
      if (this.#text[start] === '!') tagOffset ??= start
    return { start, tagOffset: tagOffset ?? start }
  }
}

function emptyAt(start: number): YamlScalar {
  return { kind: 'scalar', style: 'plain', value: '', start, end: start }
}

function pairsOf(children: readonly Child[]): YamlPair[] {
  return children.flatMap(({ node, separator }, index) => {
    if (index > 0 && separator.includes(':')) return []
    const next = children[index + 1]
    if (next?.separator.includes(':')) return [[node, next.node] as const]
    // At the end of a document, the parser reports its attempt to read one more key.
    const isAttempt = node.kind === 'scalar' && node.start === node.end && !separator.includes('?')
    return isAttempt && !node.tag ? [] : [[node, emptyAt(node.start)] as const]
  })
}

/** In `[a: b]` and `[? a]`, the item is a mapping with one pair. */
function flowItemsOf(children: readonly Child[]): YamlNode[] {
  return children.flatMap(({ node, separator }, index): YamlNode[] => {
    if (index > 0 && separator.includes(':')) return []
    const next = children[index + 1]
    const value = next?.separator.includes(':') ? next.node : undefined
    if (!value && !separator.includes('?')) return [node]
    const pair = [node, value ?? emptyAt(node.start)] as const
    return [{ kind: 'mapping', start: node.start, isFlow: true, pairs: [pair] }]
  })
}
