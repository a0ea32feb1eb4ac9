/**
 * Parses the expressions of `?filter=`.
 *
 * @module
 */

import { invalidArgument, limitExceeded, type RegistryError } from '@rollcall/protocol'
import { unsupported } from './answers.ts'

const FILTER_LIMITS = { characters: 8_192, conditions: 256, depth: 32, patterns: 8 } as const

export interface Condition {
  readonly kind: 'equals' | 'empty' | 'contains' | 'matches'
  /**
   * True for `!=` and the operators with `not`. On a list of objects, this differs from a `not`
   * around the whole condition.
   */
  readonly isNegated: boolean
  readonly selector: readonly string[]
  readonly value: string
}

export type Expression =
  | Condition
  | { readonly kind: 'not'; readonly operand: Expression }
  | { readonly kind: 'and' | 'or'; readonly operands: readonly Expression[] }

const TOKEN = /\s*("(?:[^"\\]|\\.)*"|`[^`]*`|[=!]=|-?\d+(?:\.\d+)?(?![\w-])|\w[\w/-]*|\S)/gsy
const WORD = /^\w/
const QUOTED = /^["`]./s
const NUMBER = /^-?\d/
const SHOWN_MAX_LENGTH = 40

/** Throws `invalid_argument` and `limit_exceeded`. */
export function parseFilter(text: string): Expression {
  checkLimit('characters', text.length)
  return new Parser(Array.from(text.matchAll(TOKEN), ([, token = '']) => token)).whole()
}

export function badFilter(reason: string): RegistryError {
  return invalidArgument(`The filter is not valid: ${reason}.`, { field: 'filter' })
}

export function quoted(text: string): string {
  return JSON.stringify(text.slice(0, SHOWN_MAX_LENGTH))
}

function checkLimit(what: keyof typeof FILTER_LIMITS, actual: number): void {
  const limit = FILTER_LIMITS[what]
  if (actual > limit) throw limitExceeded(`filter ${what}`, limit, actual)
}

class Parser {
  readonly #tokens: readonly string[]
  #at = 0
  #conditions = 0
  #patterns = 0

  constructor(tokens: readonly string[]) {
    this.#tokens = tokens
  }

  whole(): Expression {
    const expression = this.#either(0)
    if (this.#at < this.#tokens.length) throw this.#expected('"and", "or" or the end')
    return expression
  }

  #either(depth: number): Expression {
    return this.#chain('or', () => this.#chain('and', () => this.#term(depth)))
  }

  #chain(kind: 'and' | 'or', operand: () => Expression): Expression {
    const first = operand()
    const operands = [first]
    while (this.#take(kind)) operands.push(operand())
    return operands.length === 1 ? first : { kind, operands }
  }

  #term(depth: number): Expression {
    checkLimit('depth', depth)
    if (this.#take('not')) return { kind: 'not', operand: this.#term(depth + 1) }
    if (!this.#take('(')) return this.#condition()
    const inner = this.#either(depth + 1)
    this.#expect(')')
    return inner
  }

  #condition(): Condition {
    checkLimit('conditions', (this.#conditions += 1))
    const startAt = this.#at
    const [first = '', , third] = this.#tokens.slice(startAt, startAt + 3)
    if (/^(?:any|all)$/.test(first) && (third === 'as' || third === '.')) {
      throw unsupported(`"${first}" in a filter`, 'name the field of the list, as in Checks.Status')
    }
    const left = this.#value()
    const isNotIn = this.#take('not')
    if (this.#take('in')) {
      return { kind: 'contains', isNegated: isNotIn, selector: this.#selector(), value: left }
    }
    this.#at = startAt
    return this.#comparison(this.#selector())
  }

  #comparison(selector: readonly string[]): Condition {
    if (this.#take('=='))
      return { kind: 'equals', isNegated: false, selector, value: this.#value() }
    if (this.#take('!=')) return { kind: 'equals', isNegated: true, selector, value: this.#value() }
    const isEmptiness = this.#take('is')
    const isNegated = this.#take('not')
    if (isEmptiness) {
      this.#expect('empty')
      return { kind: 'empty', isNegated, selector, value: '' }
    }
    if (this.#take('contains'))
      return { kind: 'contains', isNegated, selector, value: this.#value() }
    if (!this.#take('matches')) throw this.#expected('==, !=, in, contains, matches or "is empty"')
    checkLimit('patterns', (this.#patterns += 1))
    return { kind: 'matches', isNegated, selector, value: this.#value() }
  }

  #selector(): string[] {
    if (this.#sees(/^"\//)) throw unsupported('JSON pointers in a filter', 'write Service.Meta.key')
    const parts = [this.#next(/^[A-Za-z]/, 'a selector such as Service.Tags')]
    for (;;) {
      if (this.#take('.')) parts.push(this.#next(WORD, 'a name'))
      else if (this.#take('[')) {
        parts.push(unquoted(this.#next(QUOTED, 'a quoted key')))
        this.#expect(']')
      } else return parts
    }
  }

  /** A value without quotes has the form of a number or of a selector. */
  #value(): string {
    if (this.#sees(QUOTED)) return unquoted(this.#next(QUOTED, 'a value'))
    return this.#sees(/^[A-Za-z]/) ? this.#selector().join('.') : this.#next(NUMBER, 'a value')
  }

  #sees(form: RegExp): boolean {
    return form.test(this.#tokens[this.#at] ?? '')
  }

  #next(form: RegExp, what: string): string {
    if (!this.#sees(form)) throw this.#expected(what)
    return this.#tokens[this.#at++] ?? ''
  }

  #take(token: string): boolean {
    const isNext = this.#tokens[this.#at] === token
    if (isNext) this.#at += 1
    return isNext
  }

  #expect(token: string): void {
    if (!this.#take(token)) throw this.#expected(`"${token}"`)
  }

  #expected(what: string): RegistryError {
    const found = this.#tokens[this.#at]
    return badFilter(`expected ${what}, found ${found === undefined ? 'the end' : quoted(found)}`)
  }
}

function unquoted(token: string): string {
  if (token.startsWith('`')) return token.slice(1, -1)
  try {
    return JSON.parse(token) as string
  } catch {
    throw badFilter(`${quoted(token)} has an unknown escape; put the text between backticks`)
  }
}
