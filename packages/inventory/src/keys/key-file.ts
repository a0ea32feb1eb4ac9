/**
 * The file format of `kv export` and `kv import`, which is the format of `consul kv export`.
 *
 * @module
 */

import type { KvListQuery, ListedKey, RollcallClient } from '@rollcall/client/browser'
import {
  base64Of,
  bytesOf,
  countText,
  decodeText,
  fromBase64,
  invalidArgument,
  LIMITS,
  parseJsonText,
  rightsOf,
  unlessCode,
  withFlagsAsText,
} from '@rollcall/protocol'
import { readSettled } from '../read-settled.ts'
import { selecting, type KeySelection } from './key-selection.ts'

export interface FileKey {
  readonly key: string
  readonly value: Uint8Array
  /** An unsigned 64-bit integer, in decimal. */
  readonly flags?: string | undefined
}

const PROBLEMS_SHOWN = 20
const FIELDS: readonly string[] = ['key', 'flags', 'value', 'namespace', 'partition']
const SQL_GUIDE = '/ui/manual/docs/reference/keys.html#an-sql-dump-of-nacos'
/** Matches a line that starts an SQL statement. No line of valid JSON can match. */
const SQL_STATEMENT =
  /(?:^|[\r\n])[ \t\uFFFD]*(?:(?:create|drop)\s+(?:table|database|schema)|(?:insert|replace)\s+(?:ignore\s+)?into)\b/i
const SQL_SEARCHED_BYTES = 65_536

/**
 * Reads keys, and returns the text of their export file. Omits keys with a lease, because an import
 * would make them permanent.
 */
export async function exportKeys(
  client: Pick<RollcallClient, 'kv' | 'whoami'>,
  { only, ...query }: KvListQuery & { readonly only?: KeySelection | undefined },
  warn: (sentence: string) => void,
): Promise<{ readonly parts: string[]; readonly count: number }> {
  const leased = new Set<string>()
  const isSelected = selecting(only)
  const keys = await readSettled<ListedKey>(
    {
      read: async (page) => {
        const { entries: all, next } = await client.kv.list({ ...query, ...page })
        const entries = all.filter(isSelected)
        for (const { key, lease } of entries) if (lease !== undefined) leased.add(key)
        return { items: entries.filter(({ lease }) => lease === undefined), next }
      },
      versionOf: ({ key, modRevision }) => `${modRevision} ${key}`,
    },
    warn,
  )
  for (const note of omitted([...leased], 'with a lease')) warn(note)
  // A note must not fail the export, and a node of an earlier release has no such route.
  const identity = await unlessCode('any', () => client.whoami())
  const rights = identity && rightsOf(identity.rules)
  for (const name of only?.folders ?? [query.prefix ?? '']) {
    if (rights?.allows({ area: 'keys', may: 'read', name, below: 'all' }) === false)
      warn(hiddenKeysNote(name))
  }
  return { parts: keyFileParts(keys), count: keys.length }
}

/** Returns the sentence about a prefix that the caller may not read completely. */
export function hiddenKeysNote(prefix: string): string {
  const place = prefix === '' ? 'keys' : `of ${JSON.stringify(prefix)}`
  return `Your rights do not cover all ${place}. Keys that you may not read are omitted.`
}

/** Returns a sentence about keys that were omitted; none if there are none. */
export function omitted(keys: readonly string[], which: string): string[] {
  if (keys.length === 0) return []
  return [`Omitted ${countText(keys.length, 'key')} ${which}, such as ${JSON.stringify(keys[0])}.`]
}

/**
 * Returns the file's text in parts, because all values together may exceed the maximum string
 * length.
 */
function keyFileParts(keys: readonly ListedKey[]): string[] {
  if (keys.length === 0) return ['[]\n']
  const parts: string[] = []
  let part = '['
  keys.forEach(({ key, value = '', flags = '0' }, at) => {
    const entry = `\t\t"key": ${JSON.stringify(key)},\n\t\t"flags": ${flags},\n\t\t"value": "${base64Of(value)}"`
    part += `${at === 0 ? '' : ','}\n\t{\n${entry}\n\t}`
    if (part.length < LIMITS.kvValueMaxBytes) return
    parts.push(part)
    part = ''
  })
  return [...parts, `${part}\n]\n`]
}

/**
 * Reads the keys in the folder `from`, and renames them into the folder `to`. Throws
 * `invalid_argument` with the entries that have problems.
 */
export function parseKeyFile(
  bytes: Uint8Array,
  name: string,
  folders: { readonly from: string; readonly to: string },
): { readonly keys: readonly FileKey[]; readonly warnings: readonly string[] } {
  const from = asFolder(folders.from)
  const to = asFolder(folders.to)
  if (isSqlDump(bytes)) {
    throw invalidArgument(
      `${name} is an SQL dump, which cannot be imported directly. If it is from the database of Nacos, load it into MySQL or MariaDB, and convert the table config_info with the query at ${SQL_GUIDE} on any node.`,
    )
  }
  const list = parseJsonText(withFlagsAsText(decodeText(bytes, { name })), name)
  if (!Array.isArray(list)) {
    throw invalidArgument(
      `${name} must hold a list such as [{"key": "a", "value": "MTAw"}], as "kv export" writes it.`,
    )
  }
  const keys: FileKey[] = []
  const problems: string[] = []
  const outside: string[] = []
  const numbers = new Map<string, number>()
  for (const [at, item] of (list as unknown[]).entries()) {
    const entry = entryOf(item)
    if (typeof entry === 'string') problems.push(`Entry ${at + 1}: ${entry}.`)
    else if (!entry.key.startsWith(from)) outside.push(entry.key)
    if (typeof entry === 'string' || !entry.key.startsWith(from)) continue
    const rest = entry.key.slice(from.length)
    const key = to + (to === '' ? rest : rest.replace(/^\//, ''))
    // Skip the empty key that marks the folder `from`. At the top level, it would have an empty
    // name.
    if (key === '' && entry.value.length === 0) continue
    const fault = keyFault(key)
    if (fault) problems.push(`Entry ${at + 1}: ${fault}.`)
    const first = numbers.get(key)
    if (first === undefined) numbers.set(key, at + 1)
    else
      problems.push(`Entries ${first} and ${at + 1}: the key ${JSON.stringify(key)} is repeated.`)
    keys.push({ ...entry, key })
  }
  demandNoProblems(name, problems)
  if (keys.length === 0 && outside.length > 0) {
    const folder = JSON.stringify(from)
    const first = JSON.stringify(outside[0])
    throw invalidArgument(`${name} has no key that starts with ${folder}. Its first is ${first}.`)
  }
  return { keys, warnings: omitted(outside, `outside ${JSON.stringify(from)}`) }
}

/** Reads only ASCII, so that it also recognises a dump in UTF-16 or GBK, or one with binary data. */
function isSqlDump(bytes: Uint8Array): boolean {
  const start = new TextDecoder().decode(bytes.subarray(0, SQL_SEARCHED_BYTES))
  return SQL_STATEMENT.test(start.replaceAll('\0', ''))
}

/** Adds a missing slash, so that `prod` does not match `production/`. */
export function asFolder(prefix: string): string {
  return prefix === '' || prefix.endsWith('/') ? prefix : `${prefix}/`
}

/** Says why a node would refuse a key. */
export function keyFault(key: string): string | undefined {
  if (key === '') return 'the key would be empty'
  const { length } = bytesOf(key)
  if (length > LIMITS.kvKeyMaxBytes) {
    return `the key has ${length} bytes, and the limit is ${LIMITS.kvKeyMaxBytes}`
  }
  return /\p{Surrogate}/u.test(key) ? 'the key is not well-formed Unicode' : undefined
}

export function demandNoProblems(name: string, all: readonly string[]): void {
  if (all.length === 0) return
  const problems = all.slice(0, PROBLEMS_SHOWN)
  const count = all.length === 1 ? 'a problem' : `${all.length} problems`
  const lines = [`${name} has ${count}, so nothing was written.`, ...problems]
  throw invalidArgument(lines.join('\n'), { problems })
}

/**
 * Parses an entry, or returns its problem as a string. A problem never quotes the value, which may
 * be a secret.
 */
function entryOf(item: unknown): FileKey | string {
  if (typeof item !== 'object' || item === null) return 'it must be an object'
  // Ignore the case of field names. Consul's HTTP API writes "Key" and "Value", and Consul imports
  // that form too.
  const fields = new Map(
    Object.entries(item).map(([field, value]) => [field.toLowerCase(), value as unknown]),
  )
  const key = fields.get('key')
  if (typeof key !== 'string' || key === '') return 'it needs a "key" that is not empty'
  const what = `the value of ${JSON.stringify(key)}`
  // A misspelled "value" must not empty a key.
  const other = [...fields.keys()].find((field) => !FIELDS.includes(field))
  if (!fields.has('value') && other !== undefined) return `${what} must be in "value"`
  const value = valueOf(fields.get('value') ?? '')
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

/**
 * Decodes base64 strictly. Node.js skips invalid characters, so the result is encoded again and
 * compared with the input.
 */
function valueOf(text: unknown): Uint8Array | undefined {
  if (typeof text !== 'string') return undefined
  const joined = text.replaceAll(/[\r\n]/g, '')
  // A browser's decoder would throw on such input.
  if (joined.length % 4 !== 0 || !/^[A-Za-z\d+/]*={0,2}$/.test(joined)) return undefined
  const bytes = fromBase64(joined)
  return base64Of(bytes) === joined ? bytes : undefined
}

/** Returns the deepest folder that contains all the keys. */
export function commonFolder(keys: readonly Pick<FileKey, 'key'>[]): string {
  let folder = keys[0]?.key ?? ''
  for (const { key } of keys) {
    while (!key.startsWith(folder)) folder = folder.replace(/[^/]*\/?$/, '')
  }
  return folder
}

/** Whether a file is a zip archive, such as a Nacos export. */
export function isZip(bytes: Uint8Array): boolean {
  return String.fromCharCode(...bytes.subarray(0, 2)) === 'PK'
}
