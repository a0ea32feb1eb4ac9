/**
 * Parses JSON that a user has written. The errors of `JSON.parse` do not always have a position,
 * and may quote a secret.
 *
 * @module
 */

import { invalidArgument } from '../errors.ts'

const SPACE = /[ \t\r\n]*/y
const LITERAL = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y
/** The valid start of a string, without its closing quote. */
const OPEN_STRING = /"[ !#-[\]-\uFFFF]*(?:\\(?:["\\/bfnrt]|u[\da-fA-F]{4})[ !#-[\]-\uFFFF]*)*/y

export interface TextFault {
  readonly offset: number
  readonly reason: string
}

/**
 * Parses JSON. Throws `invalid_argument` with the line and the column; `name` starts its message.
 */
export function parseJsonText(text: string, name: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    const { offset, reason } = new Scanner(text).firstFault()
    const { line, column } = lineAndColumnAt(text, offset)
    const end = offset === text.length ? ', but the text ends' : ''
    const message = `${name} is not JSON: ${reason} in line ${line}, column ${column}${end}.`
    throw invalidArgument(message, { line, column })
  }
}

export function jsonFaultOf(text: string): TextFault | undefined {
  try {
    JSON.parse(text)
    return undefined
  } catch {
    return new Scanner(text).firstFault()
  }
}

/** Lines and columns count from 1. */
export function lineAndColumnAt(text: string, offset: number): { line: number; column: number } {
  const lines = text.slice(0, offset).split('\n')
  return { line: lines.length, column: (lines.at(-1) ?? '').length + 1 }
}

class Scanner {
  #at = 0
  readonly #text: string
  /** The closing bracket of each open object and list. */
  readonly #open: string[] = []

  constructor(text: string) {
    this.#text = text
  }

  /** Returns the position of the first fault, and what was expected there. */
  firstFault(): TextFault {
    for (;;) {
      const fault = (this.#open.at(-1) === '}' ? this.#name() : undefined) ?? this.#value()
      if (fault !== undefined) return { offset: this.#at, reason: `expected ${fault}` }
    }
  }

  #name(): string | undefined {
    if (this.#peek() !== '"') return 'a name in double quotes'
    return this.#string() ?? (this.#take(':') ? undefined : '":"')
  }

  /** Stops where the next name or value begins. */
  #value(): string | undefined {
    const first = this.#peek()
    if (first === '{' || first === '[') {
      this.#at += 1
      const close = first === '{' ? '}' : ']'
      if (this.#take(close)) return this.#afterValue()
      this.#open.push(close)
      return undefined
    }
    if (first === '"') return this.#string() ?? this.#afterValue()
    return this.#skip(LITERAL) ? this.#afterValue() : 'a value'
  }

  #afterValue(): string | undefined {
    for (let close = this.#open.at(-1); close !== undefined; close = this.#open.at(-1)) {
      if (this.#take(',')) return undefined
      if (!this.#take(close)) return `"," or "${close}"`
      this.#open.pop()
    }
    this.#skip(SPACE)
    return 'the end of the text'
  }

  #string(): string | undefined {
    this.#skip(OPEN_STRING)
    const next = this.#text[this.#at]
    if (next !== '"') return next === '\\' ? 'a valid escape, such as \\\\,' : 'a closing quote'
    this.#at += 1
    return undefined
  }

  #take(character: string): boolean {
    const isThere = this.#peek() === character
    if (isThere) this.#at += 1
    return isThere
  }

  #peek(): string | undefined {
    this.#skip(SPACE)
    return this.#text[this.#at]
  }

  #skip(expression: RegExp): boolean {
    expression.lastIndex = this.#at
    const isThere = expression.test(this.#text)
    if (isThere) this.#at = expression.lastIndex
    return isThere
  }
}

/** Turns Consul's long `Flags` into strings, since a number would round 64 bits. */
export function withFlagsAsText(json: string): string {
  // The pattern cannot match inside a string of JSON.
  return json.replaceAll(/("flags"\s*:\s*)(\d{16,})/gi, '$1"$2"')
}
