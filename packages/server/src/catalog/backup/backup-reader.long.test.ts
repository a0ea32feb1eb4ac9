import { hasCode } from '@rollcall/protocol/errors'
import { seededRandom } from '@rollcall/runtime'
import { describe, expect, test } from 'vitest'
import { fileOf } from '../../testing/catalog/backup-files.ts'
import { BackupReader } from './backup-reader.ts'
import { LINE_MAX_BYTES } from './format.ts'

const SEED = 11
const META = { name: 'n', ttlMs: 5_000, state: 'ALIVE', kind: 'native', created: 1 }
const LEASE = { lease: { id: 9, name: 'n', ttlMs: 5_000, kind: 'native' } }

const base64 = (text: string) => Buffer.from(text).toString('base64')
const entry = (k: string, value = '', lease = 0) => ({
  k,
  v: base64(value),
  ...(lease !== 0 && { lease }),
})
const meta = entry('l/9/!meta', JSON.stringify(META), 9)

/** Two keys, one with a lease, and the record of the lease. */
const GOOD = fileOf([entry('k/a', 'first'), entry('k/b\u{1f600}', 'second', 9), meta, LEASE])

function read(file: Buffer, piece = 64): { keys: string[]; leases: number } {
  const reader = new BackupReader()
  const keys: string[] = []
  for (let at = 0; at < file.length; at += piece) {
    for (const { key } of reader.take(file.subarray(at, at + piece))) keys.push(key)
  }
  return { keys, leases: reader.finish().leases.length }
}

/** Returns why a file is rejected; undefined if it is valid. Any other error fails the test. */
function refusalOf(file: Buffer): { line: unknown; reason: unknown } | undefined {
  try {
    read(file)
    return undefined
  } catch (error) {
    if (!hasCode(error, 'invalid_backup')) throw error
    expect(error.message).toMatch(/^Line \d+: .*\.$/)
    return { line: error.details['line'], reason: error.details['reason'] }
  }
}

test.each([1, 7, 64, 10_000])('reads a complete backup in chunks of %i bytes', (piece) => {
  expect(read(GOOD, piece)).toEqual({ keys: ['k/a', 'k/b\u{1f600}', 'l/9/!meta'], leases: 1 })
})

const CRLF = GOOD.toString().replaceAll('\n', '\r\n')

test.each<[string, Buffer]>([
  ['CRLF', Buffer.from(CRLF)],
  ['CR', Buffer.from(CRLF.replaceAll('\n', ''))],
  ['a byte-order mark', Buffer.from(`\uFEFF${CRLF}`)],
  ['UTF-16', Buffer.from(`\uFEFF${CRLF}`, 'utf16le')],
  ['big-endian UTF-16 without a mark', Buffer.from(CRLF, 'utf16le').swap16()],
  ['no last line end', GOOD.subarray(0, -1)],
  ['empty lines at the end', Buffer.from(`${CRLF}\r\n\r\n`)],
])('reads a backup with %s, unless it is truncated', (_, file) => {
  for (const piece of [1, 2, 7, 10_000]) expect(read(file, piece)).toEqual(read(GOOD))
  expect(refusalOf(file.subarray(0, -9))).toEqual({ line: 6, reason: 'truncated' })
})

test('names UTF-16 as the cause if a shell has changed characters', () => {
  const file = Buffer.from(`\uFEFF${CRLF.replace('\u{1f600}', '≡ƒÿÇ')}`, 'utf16le')
  expect(() => read(file)).toThrow('the checksum does not match. The file was converted to UTF-16')
})

const MACHINE = JSON.stringify({ hostname: 'h', appType: 0, version: '1.8.9' })

test('accepts a backup without keys', () => {
  expect(read(fileOf([]))).toEqual({ keys: [], leases: 0 })
})

describe('rejects', () => {
  test('a file that is truncated anywhere', () => {
    for (let length = 0; length < GOOD.length - 1; length += 1) {
      const refusal = refusalOf(GOOD.subarray(0, length))
      expect([length, refusal]).toEqual([length, { line: expect.any(Number), reason: 'truncated' }])
    }
  })

  test('a file with any byte changed, missing or added', () => {
    const random = seededRandom(SEED)
    for (let at = 0; at < GOOD.length; at += 1) {
      const before = GOOD.subarray(0, at)
      const other = Buffer.from([(GOOD[at] ?? 0) ^ (1 << Math.floor(random() * 8))])
      const damaged = {
        changed: Buffer.concat([before, other, GOOD.subarray(at + 1)]),
        missing: Buffer.concat([before, GOOD.subarray(at + 1)]),
        more: Buffer.concat([before, other, GOOD.subarray(at)]),
      }
      for (const [how, file] of Object.entries(damaged)) {
        // The checksum shows that a file without its last line end is complete.
        if (how === 'missing' && at === GOOD.length - 1) continue
        expect([SEED, at, how, refusalOf(file)]).not.toContain(undefined)
      }
    }
  })

  test('a file with any line missing, repeated or moved', () => {
    const lines = GOOD.toString().split('\n').slice(0, -1)
    for (const [at, line] of lines.entries()) {
      const others = lines.toSpliced(at, 1)
      const damaged = [others, lines.toSpliced(at, 0, line), others.toSpliced(at + 1, 0, line)]
      for (const [how, left] of damaged.entries()) {
        if (left.join() === lines.join()) continue
        const file = Buffer.from(`${left.join('\n')}\n`)
        expect([at, how, refusalOf(file)]).not.toContain(undefined)
      }
    }
  })

  test.each<[string, Buffer, [string, number]]>([
    ['an empty file', Buffer.alloc(0), ['truncated', 1]],
    ['a text', Buffer.from('Dear diary,\n'), ['header', 1]],
    ['an image', Buffer.from([0x89, 0x50, 0x4e, 0x47, 0x0a, 0xff, 0x0a]), ['not_utf8', 1]],
    ['other JSON', Buffer.from('{"hello":1}\n'), ['header', 1]],
    [
      'a header with an unknown field',
      changed('"generation":1', '"generation":1,"x":1'),
      ['header', 1],
    ],
    ['a header without a number', changed('"generation":1', '"generation":"1"'), ['header', 1]],
    ['a newer format', changed('"version":1', '"version":2'), ['newer_version', 1]],
    ['an unknown format', changed('"version":1', '"version":0'), ['header', 1]],
    ['a line without end', Buffer.alloc(LINE_MAX_BYTES + 1, 'x'), ['line_too_long', 1]],
    ['invalid UTF-8', spoilt([entry('k/a'), '{"k":"k/\uffff"}']), ['not_utf8', 3]],
    ['invalid JSON', fileOf([entry('k/a'), '{"k"']), ['not_json', 3]],
    ['an array', fileOf(['[1]']), ['not_json', 2]],
    ['an empty line', fileOf(['']), ['not_json', 2]],
    ['an unknown line', fileOf([{ something: 1 }]), ['line', 2]],
    ['an unknown field', fileOf([{ ...entry('k/a'), x: 1 }]), ['line', 2]],
    ['a lease 0', fileOf([{ ...entry('k/a'), lease: 0 }]), ['line', 2]],
    ['a lease that is not a number', fileOf([{ ...entry('k/a'), lease: '9' }]), ['line', 2]],
    ['a value that is not base64', fileOf([{ k: 'k/a', v: '%' }]), ['value', 2]],
    ['a value without padding', fileOf([{ k: 'k/a', v: 'dg' }]), ['value', 2]],
    ['a value of more than a MiB', fileOf([entry('k/a', 'v'.repeat(1_048_577))]), ['value', 2]],
    ['an empty key', fileOf([entry('')]), ['key', 2]],
    ['a user key without a name', fileOf([entry('k/')]), ['key', 2]],
    ['a key of 1,901 bytes', fileOf([entry(`k/${'x'.repeat(1_901)}`)]), ['key', 2]],
    ['a key that is too long for engines', fileOf([entry(`z/${'x'.repeat(1_960)}`)]), ['key', 2]],
    ['half of a surrogate pair', fileOf([String.raw`{"k":"k/\ud800","v":""}`]), ['key', 2]],
    ['a key without a family', fileOf([entry('hello')]), ['key', 2]],
    ['unsorted keys', fileOf([entry('k/b'), entry('k/a')]), ['key_order', 3]],
    ['a repeated key', fileOf([entry('k/a'), entry('k/a')]), ['key_order', 3]],
    ['a key after the leases', fileOf([meta, LEASE, entry('y/a')]), ['key_order', 4]],
    ['a candidacy', fileOf([entry('e/x/y')]), ['ephemeral', 2]],
    ['the record of a request', fileOf([entry('q/n/y')]), ['ephemeral', 2]],
    ['the address of a node', fileOf([entry('nodes/1')]), ['ephemeral', 2]],
    ['an internal key of an engine', fileOf([entry('!gen')]), ['ephemeral', 2]],
    ['a member of a group', fileOf([entry('g/x/m/y')]), ['ephemeral', 2]],
    ['an acknowledgement', fileOf([entry('g/x/k/y')]), ['ephemeral', 2]],
    ['a lease that is not listed', fileOf([entry('k/a'), entry('k/b', '', 9)]), ['lease', 3]],
    ['a repeated lease', fileOf([meta, LEASE, LEASE]), ['lease', 4]],
    ['a lease with a ttl of 0', fileOf([lease({ ttlMs: 0 })]), ['lease', 2]],
    ['a lease with a ttl of years', fileOf([lease({ ttlMs: 1e12 })]), ['lease', 2]],
    ['a lease with an invalid name', fileOf([lease({ name: 1 })]), ['lease', 2]],
    ['a lease of an unknown kind', fileOf([lease({ kind: 'other' })]), ['lease', 2]],
    ['a listed lease 0', fileOf([lease({ id: 0 })]), ['lease', 2]],
    ['an unknown key of a lease', fileOf([entry('l/9/x', '', 9), LEASE]), ['key', 2]],
    ['a lease id with a leading zero', fileOf([entry('l/09/!meta', '', 9), LEASE]), ['key', 2]],
    [
      'a record without its lease',
      fileOf([entry('l/9/!meta', JSON.stringify(META))]),
      ['lease', 2],
    ],
    ['an invalid record of a lease', fileOf([entry('l/9/!meta', '{}', 9), LEASE]), ['value', 2]],
    [
      'a record of a lease that is not JSON',
      fileOf([entry('l/9/!meta', 'x', 9), LEASE]),
      ['value', 2],
    ],
    ['a raftd key without a lease', fileOf([entry('l/9/k/x')]), ['lease', 2]],
    ['a lock of a type', fileOf([entry('y/x/!hold')]), ['ephemeral', 2]],
    ['a Sentinel machine without an address', fileOf([entry('x/a', MACHINE)]), ['key', 2]],
    ['a Sentinel machine without an application', fileOf([entry('x//b', MACHINE)]), ['key', 2]],
    ['Sentinel rules without an application', fileOf([entry('s//flow', '[]')]), ['key', 2]],
    ['Sentinel rules that are no objects', fileOf([entry('s/a/flow', '[1]')]), ['value', 2]],
    ['an invalid Sentinel machine', fileOf([entry('x/a/b', '{}')]), ['value', 2]],
    ['an invalid type', fileOf([entry('y/x', '[')]), ['value', 2]],
    ['an invalid namespace', fileOf([entry('i/a', '{}')]), ['value', 2]],
    [
      'a namespace with an unknown parent',
      fileOf([space('a', 'b'), name('b', 'a', 'a')]),
      ['namespace', 2],
    ],
    [
      'a namespace that is its own parent',
      fileOf([space('a', 'a'), name('a', 'a', 'a')]),
      ['namespace', 2],
    ],
    [
      'a cycle of namespaces',
      fileOf([space('a', 'b'), space('b', 'a'), name('a', 'b', 'b'), name('b', 'a', 'a')]),
      ['namespace', 2],
    ],
    ['a namespace without its name', fileOf([space('a', '0')]), ['namespace', 2]],
    ['a name without its namespace', fileOf([name('0', 'a', 'a')]), ['namespace', 2]],
    [
      'a namespace with two names',
      fileOf([space('a', '0'), name('0', 'b', 'a')]),
      ['namespace', 3],
    ],
    ['a root with a parent', fileOf([space('0', '1')]), ['namespace', 2]],
    ['a resource in an unknown namespace', fileOf([row('r/a/machine/x')]), ['namespace', 2]],
    ['an invalid resource', fileOf([entry('r/1/machine/x', '{"_id":"a"}')]), ['value', 2]],
    ['a resource without a type', fileOf([row('r/1/x')]), ['key', 2]],
    ['a wrong count', resealed(GOOD, { count: 4 }), ['count', 6]],
    ['a wrong revision', resealed(GOOD, { revision: 8 }), ['revision', 6]],
    ['a checksum in capital letters', changed(sha(), sha().toUpperCase()), ['checksum', 6]],
    ['a last line with spaces', changed('{"end":true', '{ "end":true'), ['checksum', 6]],
    ['an invalid last line', changed('"end":true', '"end":1'), ['line', 6]],
    ['a line after the end', Buffer.concat([GOOD, Buffer.from('x\n')]), ['after_end', 7]],
    ['a letter after the end', Buffer.concat([GOOD, Buffer.from('x')]), ['after_end', 7]],
    ['two backups', Buffer.concat([GOOD, GOOD]), ['after_end', 7]],
  ])('%s', (_, file, [reason, line]) => {
    expect(refusalOf(file)).toEqual({ line, reason })
  })
})

test('keeps keys of an unknown family', () => {
  expect(read(fileOf([entry('z/a'), entry('z/b')])).keys).toEqual(['z/a', 'z/b'])
})

test('reads namespaces and their content, including the built-in namespaces', () => {
  const lines = [
    space('a', '0'),
    space('b', 'a'),
    name('0', 'a', 'a'),
    name('a', 'b', 'b'),
    row('r/1/machine/x'),
    entry('r/b/!v/deploy', ''),
    row('r/b/deploy/~x'),
    row('t/a/deploy/x'),
    entry('y/deploy', '{"primaryKey":"name"}'),
  ]
  expect(read(fileOf(lines)).keys).toHaveLength(lines.length)
})

function space(id: string, parent: string): object {
  const record = { parent, name: id, kind: 'leaf', comment: '' }
  return entry(`i/${id}`, JSON.stringify(record))
}

function name(parent: string, as: string, id: string): object {
  return entry(`n/${parent}/${as}`, id)
}

function row(key: string): object {
  return entry(key, JSON.stringify({ _id: 'x', props: { hostname: 'x' } }))
}

function lease(how: object): object {
  return { lease: { ...LEASE.lease, ...how } }
}

function changed(from: string, to: string): Buffer {
  const text = GOOD.toString()
  expect(text).toContain(from)
  return Buffer.from(text.replace(from, to))
}

function sha(): string {
  return /"sha256":"(\w+)"/.exec(GOOD.toString())?.[1] ?? ''
}

/** Changes the last line, and corrects its checksum. */
function resealed(file: Buffer, how: object): Buffer {
  const lines = file.toString().split('\n')
  const end = JSON.parse(lines.at(-2) ?? '') as object
  return Buffer.from([...lines.slice(0, -2), JSON.stringify({ ...end, ...how }), ''].join('\n'))
}

/** As `fileOf`, with each U+FFFF replaced by a byte that is not valid in UTF-8. */
function spoilt(lines: readonly (object | string)[]): Buffer {
  const file = fileOf(lines)
  const at = file.indexOf('\uffff')
  return Buffer.concat([file.subarray(0, at), Buffer.from([0xff]), file.subarray(at + 3)])
}
