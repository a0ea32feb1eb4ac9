/**
 * Applies a filter to the objects of an answer. The selectors are first checked against the shape
 * of these objects, so a misspelled selector is rejected even if the answer is empty.
 *
 * @module
 */

import { limitExceeded } from '@rollcall/protocol'
import { compilePattern } from '../../operations/index.ts'
import { badFilter, parseFilter, quoted, type Condition, type Expression } from './filter-syntax.ts'

/**
 * Limits the work of pattern matching for one answer. A match costs the pattern's instruction count
 * times the text's length.
 */
const PATTERN_STEPS_MAX = 50_000_000

/**
 * Describes the fields that a filter can select. A list is written as `[shape of its items]`, and a
 * map as an object with the key `*`.
 */
export type Shape =
  | 'text'
  | 'number'
  | 'flag'
  | readonly [Shape]
  | { readonly [key: string]: Shape }

export interface Filter {
  readonly isEmpty: boolean
  /** Throws `limit_exceeded`. */
  matches(value: unknown): boolean
  /** Resets the pattern matching budget for the next answer. */
  reset(): void
}

type Test = (value: unknown) => boolean

interface Budget {
  steps: number
}

/**
 * Compiles a filter expression. An empty text matches everything. Throws `invalid_argument` and
 * `limit_exceeded`.
 */
export function compileFilter(text: string, shape: Shape): Filter {
  const budget: Budget = { steps: 0 }
  return {
    isEmpty: text === '',
    matches: text === '' ? () => true : testOf(parseFilter(text), shape, budget),
    reset: () => {
      budget.steps = 0
    },
  }
}

function testOf(expression: Expression, shape: Shape, budget: Budget): Test {
  if ('selector' in expression) return below(shape, 0, { ...expression, budget })
  if (expression.kind === 'not') {
    const test = testOf(expression.operand, shape, budget)
    return (value) => !test(value)
  }
  const tests = expression.operands.map((operand) => testOf(operand, shape, budget))
  if (expression.kind === 'or') return (value) => tests.some((test) => test(value))
  return (value) => tests.every((test) => test(value))
}

type Asked = Condition & { readonly budget: Budget }

/**
 * Compiles the rest of a selector, starting with the part at index `at`. A list of objects matches
 * if any of its objects matches.
 */
function below(shape: Shape, at: number, asked: Asked): Test {
  const { selector, kind, isNegated } = asked
  const key = selector[at]
  if (key === undefined) {
    const test = comparison(shape, asked)
    return (value) => test(value) !== isNegated
  }
  if (isList(shape)) {
    const test = below(shape[0], at, asked)
    return (list) => Array.isArray(list) && list.some(test)
  }
  const inner = typeof shape === 'string' ? undefined : (own(shape, key) ?? shape['*'])
  if (inner === undefined) {
    const known = typeof shape === 'string' ? '' : `; use one of ${Object.keys(shape).join(', ')}`
    throw badFilter(
      `the selector ${quoted(selector.slice(0, at + 1).join('.'))} is unknown${known}`,
    )
  }
  const test = below(inner as Shape, at + 1, asked)
  if (own(shape, '*') === undefined) return (object) => test(own(object, key))
  const withoutKey = (kind === 'empty') !== isNegated
  return (map) => (own(map, key) === undefined ? withoutKey : test(own(map, key)))
}

/**
 * Compiles the comparison of a selected value. A field that the answer omits has its zero value.
 */
function comparison(shape: Shape, asked: Asked): Test {
  const { kind, value: wanted, selector } = asked
  if (shape === 'text') return textComparison(asked)
  if (shape === 'number' && kind === 'equals' && /^-?\d+$/.test(wanted)) {
    return (value = 0) => value === Number(wanted)
  }
  if (shape === 'flag' && kind === 'equals' && /^(?:true|false)$/i.test(wanted)) {
    return (value = false) => String(value) === wanted.toLowerCase()
  }
  const isMap = own(shape, '*') !== undefined
  if (kind === 'empty' && (isMap || isList(shape))) {
    return (value) => Object.keys(value ?? {}).length === 0
  }
  if (kind === 'contains' && isMap) return (map) => own(map, wanted) !== undefined
  if (kind === 'contains' && isList(shape) && shape[0] === 'text') {
    return (list) => Array.isArray(list) && list.includes(wanted)
  }
  throw badFilter(`the operator or the value does not suit ${quoted(selector.join('.'))}`)
}

function textComparison({ kind, value: wanted, budget }: Asked): Test {
  if (kind === 'contains') return (value) => comparedText(value).includes(wanted)
  if (kind !== 'matches') return (value) => comparedText(value) === wanted
  const pattern = compilePattern(wanted, 'filter')
  return (value) => {
    budget.steps += pattern.size * comparedText(value).length
    if (budget.steps <= PATTERN_STEPS_MAX) return pattern.find(comparedText(value))
    throw limitExceeded('filter pattern steps', PATTERN_STEPS_MAX, budget.steps)
  }
}

function comparedText(value: unknown): string {
  return typeof value === 'string' ? value : ''
}

function isList(shape: Shape): shape is readonly [Shape] {
  return Array.isArray(shape)
}

function own(object: unknown, key: string): unknown {
  const has = typeof object === 'object' && object !== null && Object.hasOwn(object, key)
  return has ? (object as Record<string, unknown>)[key] : undefined
}
