import { bytesOf, RegistryError } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { commonFolder, exportKeys, parseKeyFile } from './key-file.ts'

const UNMOVED = { from: '', to: '' }

function parse(entries: readonly unknown[], folders = UNMOVED) {
  return parseKeyFile(bytesOf(JSON.stringify(entries)), 'keys.json', folders)
}

test('moves the keys of one folder, and omits a folder whose name only starts the same', () => {
  expect(
    parse([{ key: 'prod/a' }, { key: 'production/b' }], { from: 'prod', to: 'test' }),
  ).toMatchObject({
    keys: [{ key: 'test/a' }],
    warnings: ['Omitted 1 key outside "prod/", such as "production/b".'],
  })
})

test.for([
  Buffer.from('-- A dump\r\n/*!40101 SET NAMES utf8 */;\r\nDROP TABLE IF EXISTS `config_info`;'),
  Buffer.from('\uFEFFinsert  into config_info values (1);', 'utf16le'),
  Buffer.from('# \xC4\xE3\n  CREATE DATABASE nacos;', 'latin1'),
])('names an SQL dump as the cause, whatever its encoding: %#', (bytes) => {
  expect(() => parseKeyFile(bytes, 'The input', UNMOVED)).toThrow(/is an SQL dump.*config_info/)
})

test('does not take SQL in a key for a dump', () => {
  expect(parse([{ key: 'a\nINSERT INTO b\u2028DROP TABLE c' }]).keys).toHaveLength(1)
})

test('rejects a folder that contains none of the keys', () => {
  expect(() => parse([{ key: 'test/a' }], { from: 'prod', to: '' })).toThrow(
    'has no key that starts with "prod/"',
  )
})

test('a move to the top level drops the marker of the folder, but never a value', () => {
  const folders = { from: 'prod', to: '' }

  expect(parse([{ key: 'prod/' }], folders).keys).toEqual([])
  expect(() => parse([{ key: 'prod/', value: 'MTAw' }], folders)).toThrow('the key would be empty')
})

test("reads the field names of Consul's HTTP API, and keeps all 64 bits of the flags", () => {
  const file = bytesOf('[{"Key":"a","Value":"MTAw","Flags":18446744073709551615,"LockIndex":0}]')

  const [entry] = parseKeyFile(file, 'keys.json', UNMOVED).keys

  expect(entry).toMatchObject({ key: 'a', flags: '18446744073709551615' })
  expect(new TextDecoder().decode(entry?.value)).toBe('100')
})

test('tells absent flags from flags of 0', () => {
  const { keys } = parse([{ key: 'a' }, { key: 'b', flags: 0 }])

  expect(keys.map(({ flags }) => flags)).toEqual([undefined, '0'])
})

test.each([
  [{ key: 'b', val: 'MTAw' }, 'must be in "value"'],
  [{ key: 'b', value: '100' }, 'is not base64'],
  [{ key: 'b', value: 'YR==' }, 'is not base64'],
  [{ key: 'b', flags: '18446744073709551616' }, 'from 0 to 2^64 - 1'],
  [{ key: '\uD800' }, 'not well-formed Unicode'],
  [{ key: 'a' }, 'Entries 1 and 2: the key "a" is repeated'],
])('rejects the whole file because of the entry %j', (entry, message) => {
  expect(() => parse([{ key: 'a' }, entry])).toThrow(message)
})

test('finds the deepest folder that keys have in common', () => {
  expect(commonFolder([{ key: 'app/prod/a' }, { key: 'app/production/a' }])).toBe('app/')
  expect(commonFolder([{ key: 'shop/a' }, { key: 'mail/a' }])).toBe('')
})

async function exportWarnings(query: Parameters<typeof exportKeys>[1], whoami: () => unknown) {
  const kv = { list: () => Promise.resolve({ entries: [], next: null }) }
  const client = { kv, whoami } as unknown as Parameters<typeof exportKeys>[0]
  const warnings: string[] = []
  await exportKeys(client, query, (sentence) => warnings.push(sentence))
  return warnings
}

test.each([
  [{}, ['all keys.']],
  [{ prefix: 'a/' }, ['all of "a/".']],
  [{ prefix: 'a/open/' }, []],
  [{ prefix: 'a/', only: { keys: ['a/b'], folders: ['a/open/'] } }, []],
  [{ prefix: '', only: { keys: [], folders: ['a/'] } }, ['all of "a/".']],
])('an export of %j warns if the rights may hide keys', async (query, places) => {
  const rules = [
    { policy: 'team', area: 'keys', prefix: 'a/', may: 'read' },
    { policy: 'team', area: 'keys', prefix: 'a/secret/', may: 'none' },
  ]

  expect(await exportWarnings(query, () => Promise.resolve({ rules }))).toEqual(
    places.map(
      (place) => `Your rights do not cover ${place} Keys that you may not read are omitted.`,
    ),
  )
})

test('an export succeeds if the node does not report the rights', async () => {
  const missing = new RegistryError('route_not_found', 'No such route.')

  expect(await exportWarnings({}, () => Promise.reject(missing))).toEqual([])
})
