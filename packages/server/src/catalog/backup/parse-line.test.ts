import { expect, test } from 'vitest'
import { thrownBy } from '../../testing/thrown.ts'
import { TTL_MAX_MS } from '../engine/lease-terms.ts'
import { endLine, entryLine, FORMAT, leaseLine, VERSION } from './format.ts'
import { parseHeader, parseLine } from './parse-line.ts'

const HEADER = { format: FORMAT, version: VERSION, generation: 0, revision: 9, createdAt: 1 }
const LEASE = { id: 7, name: 'jobs', ttlMs: TTL_MAX_MS, kind: 'raftd' } as const
const END = { count: 0, sha256: 'abc', revision: 9 }

function json(content: unknown): Buffer {
  return Buffer.from(JSON.stringify(content))
}

test('reads each kind of line that a backup contains', () => {
  const entry = { key: 'k/é', value: Buffer.of(0, 255), lease: 7 }

  expect(parseHeader(json(HEADER))).toEqual(HEADER)
  expect(parseLine(Buffer.from(entryLine(entry)), 2)).toEqual({ kind: 'entry', entry })
  expect(parseLine(Buffer.from(leaseLine(LEASE)), 3)).toEqual({ kind: 'lease', lease: LEASE })
  expect(parseLine(Buffer.from(endLine(END)), 4)).toEqual({ kind: 'end', end: END })
})

test.each([
  [{ format: 'other' }, 'header'],
  [{ version: 0 }, 'header'],
  [{ revision: -1 }, 'header'],
  [{ extra: 1 }, 'header'],
  [{ version: VERSION + 1, extra: 1 }, 'newer_version'],
])('rejects a header with %j for the reason %j', (fields, reason) => {
  expect(thrownBy(() => parseHeader(json({ ...HEADER, ...fields })))?.details).toEqual({
    line: 1,
    reason,
  })
})

test.each<[unknown, string]>([
  [[], 'not_json'],
  [{ k: 'a' }, 'line'],
  [{ k: 'a', v: '', extra: 1 }, 'line'],
  [{ k: 'a', v: '', lease: 0 }, 'line'],
  [{ k: 'a', v: 'YQ' }, 'value'],
  [{ k: 'a', v: 'Y!Q==' }, 'value'],
  [{ lease: { ...LEASE, id: 0 } }, 'lease'],
  [{ lease: { ...LEASE, ttlMs: 0 } }, 'lease'],
  [{ lease: { ...LEASE, ttlMs: TTL_MAX_MS + 1 } }, 'lease'],
  [{ lease: { ...LEASE, kind: 'other' } }, 'lease'],
  [{ ...END, end: false }, 'line'],
])('rejects the line %j for the reason %j', (content, reason) => {
  expect(thrownBy(() => parseLine(json(content), 4))?.details).toEqual({ line: 4, reason })
})

test('rejects a key that is not UTF-8 instead of changing it', () => {
  expect(() => parseLine(Buffer.from('{"k":"é","v":""}', 'latin1'), 2)).toThrow('not UTF-8')
})
