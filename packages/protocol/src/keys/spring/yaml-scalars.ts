/**
 * The types and values of scalars in YAML 1.1 (https://yaml.org/type/), as Spring Boot reads them.
 *
 * @module
 */

import type { YamlScalar } from './yaml-tree.ts'

const STANDARD_PREFIX = 'tag:yaml.org,2002:'
/** Spring reads a longer scalar as a string, whatever it looks like. */
const IMPLICIT_MAX_LENGTH = 1_024

/** The types of plain scalars without a tag. Spring reads dates as strings. */
const IMPLICIT_TYPES: readonly (readonly [string, RegExp])[] = [
  ['null', /^(?:~|[Nn]ull|NULL|)$/],
  ['bool', /^(?:[Yy]es|YES|[Nn]o|NO|[Tt]rue|TRUE|[Ff]alse|FALSE|[Oo]n|ON|[Oo]ff|OFF)$/],
  ['merge', /^<<$/],
  ['int', /^[-+]?(?:0|0b_*[01][01_]*|0_*[0-7][0-7_]*|0x_*[\da-fA-F][\da-fA-F_]*)$/],
  ['int', /^[-+]?[1-9][\d_]*(?::[0-5]?\d)*$/],
  ['float', /^[-+]?(?:\d[\d_]*\.[\d_]*|\.[\d_]+)(?:[eE][-+]?\d+)?$/],
  ['float', /^[-+]?\d[\d_]*(?:[eE][-+]?\d+|(?::[0-5]?\d)+\.[\d_]*)$/],
  ['float', /^(?:[-+]?\.(?:[Ii]nf|INF)|\.(?:nan|NaN|NAN))$/],
]

const INTEGER = /^([-+]?)(0|0b[01]+|0x[\da-fA-F]+|0[0-7]+|[1-9]\d*(?::\d+)*)$/
const FLOAT = /^[-+]?(?:\d+:)*(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?[fd]?$|^[-+]?\.(?:inf|nan)$/i
const BASE_64 = /^[a-z\d+/]*={0,2}$/i
const TIMESTAMP =
  /^\d{4}-\d\d?-\d\d?(?:(?:[Tt]|[ \t]+)\d\d?:\d\d:\d\d(?:\.\d*)?(?:[ \t]*(?:Z|[-+]\d\d?(?::(?:\d\d)?)?))?)?$/

/**
 * For each type, a function that returns a canonical form of a value, or undefined if it is
 * invalid.
 */
const READERS: ReadonlyMap<string, (value: string) => string | undefined> = new Map([
  ['str', (value: string): string | undefined => `str ${value}`],
  ['null', () => 'null'],
  ['bool', booleanOf],
  ['int', integerOf],
  ['float', floatOf],
  ['binary', (value) => (isBase64(value.replaceAll(/\s/g, '')) ? `binary ${value}` : undefined)],
  ['timestamp', (value) => (TIMESTAMP.test(value) ? `timestamp ${value}` : undefined)],
])

/** Returns `int` for `!!int` and the like. Other tags keep their `!`, so they match no standard type. */
export function typeOfTag(tag: string): string {
  return tag.startsWith(STANDARD_PREFIX) ? tag.slice(STANDARD_PREFIX.length) : `!${tag}`
}

/**
 * Returns a type such as `str` or `int`. With the bare tag `!`, Spring infers the type even of a
 * quoted scalar.
 */
export function scalarTypeOf({ tag, style, value }: YamlScalar): string {
  if (tag && tag.name !== '!') return typeOfTag(tag.name)
  if ((!tag && style !== 'plain') || value.length > IMPLICIT_MAX_LENGTH) return 'str'
  return IMPLICIT_TYPES.find(([, pattern]) => pattern.test(value))?.[0] ?? 'str'
}

/**
 * Returns the type and the value in a form that equal scalars share, such as `int 8` for `8` and
 * `010`. Returns undefined if Spring cannot read the scalar.
 */
export function scalarValueOf(scalar: YamlScalar): string | undefined {
  return READERS.get(scalarTypeOf(scalar))?.(scalar.value)
}

function booleanOf(value: string): string {
  if (/^(?:yes|true|on)$/i.test(value)) return 'bool true'
  return /^(?:no|false|off)$/i.test(value) ? 'bool false' : 'null'
}

function integerOf(value: string): string | undefined {
  const [, sign, digits] = INTEGER.exec(value.replaceAll('_', '')) ?? []
  if (digits === undefined) return undefined
  const parts = digits.replace(/^0(?=\d)/, '0o').split(':')
  const size = parts.reduce((sum, part) => sum * 60 + Number(part), 0)
  // Larger numbers count as equal only if they have the same digits.
  return `int ${sign === '-' && size > 0 ? '-' : ''}${Number.isSafeInteger(size) ? size : digits}`
}

function floatOf(value: string): string | undefined {
  const digits = value.replaceAll('_', '').trim().toLowerCase()
  if (!FLOAT.test(digits)) return undefined
  const number = Number(digits)
  return `float ${Number.isNaN(number) || Object.is(number, -0) ? digits : number}`
}

function isBase64(text: string): boolean {
  return BASE_64.test(text) && (text.endsWith('=') ? text.length % 4 === 0 : text.length % 4 !== 1)
}
