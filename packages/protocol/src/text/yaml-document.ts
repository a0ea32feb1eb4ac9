/**
 * Parses the YAML files in which people configure Rollcall, and keeps the position of each value.
 *
 * @module
 */

import { CST, isAlias, Lexer, LineCounter, parseDocument, type Document, type Node } from 'yaml'
import { decodeText } from './text-file.ts'

export interface YamlFault {
  readonly offset: number
  /** Such as `not valid YAML (bad indent)`. */
  readonly problem: string
}

const OPTIONS = {
  typed: {},
  // With this schema, `2024` and `no` stay text. `YamlReader` finds repeated keys much faster.
  text: { schema: 'failsafe', uniqueKeys: false },
} as const

export class YamlDocument {
  readonly root: Node | null
  readonly faults: readonly YamlFault[]
  readonly #lines = new LineCounter()
  readonly #document: Document.Parsed

  constructor(text: string, values: keyof typeof OPTIONS) {
    const options = { lineCounter: this.#lines, prettyErrors: false, ...OPTIONS[values] }
    this.#document = parseDocument(text, options)
    const { errors, warnings, contents } = this.#document
    this.root = contents
    // The message of an error may quote a secret from the text. Its code does not.
    this.faults = [...errors, ...warnings].map(({ code, pos }) => ({
      offset: pos[0],
      problem: `not valid YAML (${code.toLowerCase().replaceAll('_', ' ')})`,
    }))
  }

  positionOf(offset: number): { readonly line: number; readonly col: number } {
    return this.#lines.linePos(offset)
  }

  /** Follows an alias. Returns null for a missing value, and for an alias without an anchor. */
  resolved(node: unknown): Node | null {
    return ((isAlias(node) ? node.resolve(this.#document) : node) ?? null) as Node | null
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
