/**
 * Whether Spring Boot loads a properties text. Its loader fails only at `\u` without four hexadecimal
 * digits, so this check has to know in which parts of the text the loader reads escapes.
 *
 * @module
 */

import type { TextFault } from '../../text/json-text.ts'

/** Spring treats a line as a comment even if its first character is escaped. */
const COMMENT_START = /(?:[ \t\f]*\\\n)*([ \t\f]*)\\?([#!])/y
/** A character or an escape. A backslash at the end of a line continues the line. */
const CHARACTER = /(?:\\\n[ \t\f]*)*(\\u[\da-fA-F]{4}|\\?[^\n])?/y
export const ESCAPE_REASON = '\\u needs four hexadecimal digits, and a backslash is \\\\'

/** `#---` separates documents. A padded separator has trailing white space. */
type CommentKind = 'comment' | 'separator' | 'padded separator'

/** Returns the first fault of a text whose lines end with `\n`. */
export function propertiesFaultOf(text: string): TextFault | undefined {
  if (!text.includes('\\u')) return undefined
  const reader = new Reader(text)
  let previousSign: string | undefined
  let isAfterPadding = false
  while (reader.offset < text.length && !reader.fault) {
    COMMENT_START.lastIndex = reader.offset
    const [start, indentation = '', sign] = COMMENT_START.exec(text) ?? []
    const isIndented = indentation !== ''
    // After `#---` with trailing spaces, Spring does not notice that a new line has begun.
    if (start === undefined || (isAfterPadding && isIndented)) {
      reader.readProperty()
      previousSign = undefined
      isAfterPadding = false
      continue
    }
    reader.offset += start.length
    const isAtLineStart: boolean = !isIndented && !isAfterPadding
    const kind: CommentKind = sign === previousSign ? 'comment' : reader.readComment(isAtLineStart)
    if (kind === 'comment') previousSign = sign
    isAfterPadding = kind === 'padded separator'
    reader.skipLine()
  }
  return reader.fault
}

class Reader {
  offset = 0
  fault: TextFault | undefined
  readonly #text: string

  constructor(text: string) {
    this.#text = text
  }

  readProperty(): void {
    while (this.#readInLine() !== '');
    this.skipLine()
  }

  /**
   * Reads the start of a comment without leaving its line. To recognize `#---`, Spring reads the
   * first few characters of a comment with their escapes, so it refuses `# \users`.
   */
  readComment(isAtLineStart: boolean): CommentKind {
    let hyphens = 0
    let next = this.#readInLine()
    if (!isAtLineStart) return 'comment'
    for (; hyphens < 3 && next.endsWith('-'); hyphens++) next = this.#readInLine()
    if (hyphens < 3) {
      // Spring reads one more byte. In UTF-8, that is still part of a character beyond ASCII.
      if (!/[\u0080-\uFFFC]/.test(next)) this.#readInLine()
      return 'comment'
    }
    if (next === '') return 'separator'
    const rest = next + this.#text.slice(this.offset, this.#lineEnd())
    return /^[ \t\f]+$/.test(rest) ? 'padded separator' : 'comment'
  }

  skipLine(): void {
    this.offset = this.#lineEnd() + 1
  }

  #lineEnd(): number {
    const end = this.#text.indexOf('\n', this.offset)
    return end < 0 ? this.#text.length : end
  }

  /** Returns the next character with its backslash, or an empty string at the end of the line. */
  #readInLine(): string {
    CHARACTER.lastIndex = this.offset
    const [read = '', character = ''] = CHARACTER.exec(this.#text) ?? []
    this.offset += read.length
    if (character === '\\u') this.fault ??= { offset: this.offset - 2, reason: ESCAPE_REASON }
    return character
  }
}
