/**
 * The file of `kv export` and `kv import`, which is that of `consul kv export`.
 *
 * @module
 */

import {
  LIMITS,
  decodeText,
  invalidArgument,
  parseJsonText,
  withFlagsAsText,
} from '@rollcall/protocol'
import { base64Of } from './value-text.ts'

export interface FileKey {
  readonly key: string
  readonly value: Uint8Array
  /** An unsigned number of 64 bits, in decimal. */
  readonly flags?: string | undefined
}

const PROBLEMS_SHOWN = 20
const FIELDS: readonly string[] = ['key', 'flags', 'value', 'namespace', 'partition']

/** Returns the text in parts, since all values together may exceed the limit of a string. */
export function keyFileParts(keys: readonly FileKey[]): string[] {
  if (keys.length === 0) return ['[]\n']
  const parts: string[] = []
  let part = '['
  keys.forEach(({ key, value, flags = '0' }, at) => {
    const entry = `\t\t"key": ${JSON.stringify(key)},\n\t\t"flags": ${flags},\n\t\t"value": "${base64Of(value)}"`
    part += `${at === 0 ? '' : ','}\n\t{\n${entry}\n\t}`
    if (part.length < LIMITS.kvValueMaxBytes) return
    parts.push(part)
    part = ''
  })
  return [...parts, `${part}\n]\n`]
}

/** Puts `prefix` before each key. Throws `invalid_argument` with the entries that have problems. */
export function parseKeyFile(bytes: Uint8Array, name: string, prefix: string): FileKey[] {
  const list = parseJsonText(withFlagsAsText(decodeText(bytes, { name })), name)
  if (!Array.isArray(list)) {
    throw invalidArgument(
      `${name} must hold a list such as [{"key": "a", "value": "MTAw"}], as "kv export" writes it.`,
    )
  }
  const keys: FileKey[] = []
  const problems: string[] = []
  const numbers = new Map<string, number>()
  list.forEach((item: unknown, at) => {
    const entry = entryOf(item, prefix)
    if (typeof entry === 'string') {
      problems.push(`Entry ${at + 1}: ${entry}.`)
      return
    }
    const { key } = entry
    const first = numbers.get(key)
    if (first === undefined) numbers.set(key, at + 1)
    else
      problems.push(`Entries ${first} and ${at + 1}: the key ${JSON.stringify(key)} is repeated.`)
    keys.push(entry)
  })
  demandNoProblems(name, problems)
  return keys
}

export function demandNoProblems(name: string, all: readonly string[]): void {
  if (all.length === 0) return
  const problems = all.slice(0, PROBLEMS_SHOWN)
  const count = all.length === 1 ? 'a problem' : `${all.length} problems`
  const lines = [`${name} has ${count}, so nothing was written.`, ...problems]
  throw invalidArgument(lines.join('\n'), { problems })
}

/** Returns the problem of an invalid entry. It never quotes a value, which may be a secret. */
function entryOf(item: unknown, prefix: string): FileKey | string {
  if (typeof item !== 'object' || item === null) return 'it must be an object'
  // The HTTP API of Consul writes "Key" and "Value", and Consul imports that too.
  const fields = new Map(
    Object.entries(item).map(([field, value]) => [field.toLowerCase(), value as unknown]),
  )
  const given = fields.get('key')
  if (typeof given !== 'string' || given === '') return 'it needs a "key" that is not empty'
  const key = prefix + (prefix === '' ? given : given.replace(/^\//, ''))
  const keyBytes = Buffer.byteLength(key)
  if (keyBytes > LIMITS.kvKeyMaxBytes) {
    return `the key has ${keyBytes} bytes, and the limit is ${LIMITS.kvKeyMaxBytes}`
  }
  if (/\p{Surrogate}/u.test(key)) return 'the key is not well-formed Unicode'
  const what = `the value of ${JSON.stringify(key)}`
  // A misspelled "value" must not empty a key.
  const other = [...fields.keys()].find((field) => !FIELDS.includes(field))
  if (!fields.has('value') && other !== undefined) return `${what} must be in "value"`
  const value = bytesOf(fields.get('value') ?? '')
  if (value === undefined) return `${what} is not base64; 100 is written as "MTAw"`
  if (value.length > LIMITS.kvValueMaxBytes) {
    return `${what} has ${value.length} bytes, and the limit is ${LIMITS.kvValueMaxBytes}`
  }
  if (!fields.has('flags')) return { key, value }
  const flags = flagsOf(fields.get('flags') ?? 0)
  if (flags !== undefined) return { key, value, flags }
  return `the flags of ${JSON.stringify(key)} must be an integer from 0 to 2^64 - 1`
}

function flagsOf(given: unknown): string | undefined {
  const text = Number.isSafeInteger(given) ? String(given) : given
  const isValid = typeof text === 'string' && /^\d{1,20}$/.test(text) && BigInt(text) < 2n ** 64n
  return isValid ? String(BigInt(text)) : undefined
}

/** `Buffer` skips what is not base64, so the result is encoded again and compared. */
function bytesOf(text: unknown): Uint8Array | undefined {
  if (typeof text !== 'string') return undefined
  const joined = text.replaceAll(/[\r\n]/g, '')
  const bytes = Buffer.from(joined, 'base64')
  return bytes.toString('base64') === joined ? bytes : undefined
}

/** Returns the deepest folder that contains all the keys. */
export function commonFolder(keys: readonly Pick<FileKey, 'key'>[]): string {
  let folder = keys[0]?.key ?? ''
  for (const { key } of keys) {
    while (!key.startsWith(folder)) folder = folder.replace(/[^/]*\/?$/, '')
  }
  return folder
}
