import { expect, test } from 'vitest'
import { DEFAULT_FACTS } from '../../../testing/instances/default-facts.ts'
import { BUCKETS } from '../../table/digest.ts'
import { EMPTY_RECORD, POLICY_ID, type Content, type Life } from '../../record/record.ts'
import { CLIENT, type Origin } from '../../record/stamp.ts'
import { encodeMessage, MessageDecoder } from './message-codec.ts'
import { RECORDS_MAX } from './message-readers.ts'
import type { PeerMessage, ShippedRecord } from './messages.ts'
import { BACKLOG_PEER_VERSION } from './peer-version.ts'
import { roughBytes } from './shipped-codec.ts'

const N1: Origin = { node: 'n1', inc: 7 }
const KEY = { env: 'default', service: 'web', zone: 'z1', id: 'a' }
const LIFE: Life = {
  lifetime: { at: 5, by: CLIENT },
  cancelled: false,
  lifeVersion: { at: 9, by: N1 },
  evicted: false,
  home: N1,
  tombAtMs: 0,
}
const CONTENT: Content = {
  ...DEFAULT_FACTS,
  lifetime: { at: 5, by: CLIENT },
  contentVersion: { at: 9, by: N1 },
  clientVersion: { at: 9, by: N1 },
  registeredAtMs: 1,
  upSinceMs: 1,
  unknownFacts: [],
  hostname: 'h',
  addresses: ['http://h:80'],
  version: '1',
  tags: ['t'],
  metadata: { a: 'b' },
  ttlMs: 90_000,
}

function answer(records: readonly ShippedRecord[], rest = {}): PeerMessage {
  return { kind: 'buckets-answer', sync: 1, page: 0, records, lacking: [], left: [], ...rest }
}

function many<T>(count: number, one: T): T[] {
  return Array.from({ length: count }, () => one)
}

function isValid(message: PeerMessage): boolean {
  return new MessageDecoder().decode(encodeMessage(message)) !== undefined
}

const holds = (record: Partial<ShippedRecord['record']>, key = KEY) =>
  isValid(answer([{ key, record: { ...EMPTY_RECORD, ...record } }]))

test('a message with lives only is small, and lists each place and origin once', () => {
  const claim = { key: KEY, record: { ...EMPTY_RECORD, life: LIFE } }
  const one = encodeMessage(answer([claim])).length
  const two = encodeMessage(answer([claim, claim])).length
  expect(two - one).toBeLessThan(40)
})

test('encodes complete and partial records, live and ended, of instances and policies', () => {
  expect(holds({ life: LIFE, content: CONTENT })).toBe(true)
  expect(holds({ life: LIFE })).toBe(true)
  expect(holds({ content: CONTENT })).toBe(true)
  expect(holds({ override: { over: LIFE.lifeVersion, value: 'down' } })).toBe(true)
  expect(holds({ life: { ...LIFE, cancelled: true, tombAtMs: 3 } })).toBe(true)
  expect(holds({ life: { ...LIFE, evicted: true, tombAtMs: 3 }, content: CONTENT })).toBe(true)
  const policy = { ...KEY, id: POLICY_ID }
  expect(holds({ override: { over: LIFE.lifeVersion, value: 'protection_ended' } }, policy)).toBe(
    true,
  )
})

test.for([{}, { leadingMs: 5 }])('only a reader that knows it is told of a backlog: %j', (rest) => {
  const parts = { seq: 1, inc: 1, wallMs: 1, beats: [], direct: [], records: [], ...rest }
  const batch: PeerMessage = { kind: 'batch', root: [0, 0], ...parts }
  const backlogged = { ...batch, hasBacklog: true }
  expect(new MessageDecoder().decode(encodeMessage(backlogged))).toStrictEqual(backlogged)
  expect(new MessageDecoder().decode(encodeMessage(batch))).toStrictEqual(batch)
  expect(encodeMessage(backlogged, BACKLOG_PEER_VERSION - 1)).toBe(encodeMessage(batch))
})

test('rejects values that no node writes', () => {
  const policy = { ...KEY, id: POLICY_ID }
  expect(holds({ life: { ...LIFE, tombAtMs: 3 } })).toBe(false)
  expect(holds({ life: { ...LIFE, cancelled: true, tombAtMs: 9e15 } })).toBe(false)
  expect(holds({ life: { ...LIFE, lifeVersion: { at: -1, by: N1 } } })).toBe(false)
  expect(holds({ life: { ...LIFE, lifeVersion: { at: 1.5, by: N1 } } })).toBe(false)
  expect(holds({ life: { ...LIFE, home: { node: '', inc: 1 } } })).toBe(false)
  expect(holds({ life: { ...LIFE, home: { node: 'a b', inc: 1 } } })).toBe(false)
  expect(holds({ content: { ...CONTENT, ttlMs: 1 } })).toBe(false)
  expect(holds({ content: { ...CONTENT, weight: Number.NaN } })).toBe(false)
  expect(holds({ content: { ...CONTENT, registeredAtMs: -1 } })).toBe(false)
  expect(holds({ override: { over: LIFE.lifeVersion, value: 'protection_ended' } })).toBe(false)
  expect(holds({ override: { over: LIFE.lifeVersion, value: 'up' } }, policy)).toBe(false)
  expect(holds({ life: LIFE, content: CONTENT }, policy)).toBe(false)
  for (const field of ['env', 'service', 'zone', 'id']) {
    expect(holds({ life: LIFE }, { ...KEY, [field]: '' })).toBe(false)
    expect(holds({ life: LIFE }, { ...KEY, [field]: '!other' })).toBe(false)
    expect(holds({ life: LIFE }, { ...KEY, [field]: 'x'.repeat(129) })).toBe(false)
  }
})

test('limits the length of every list', () => {
  const bare = { key: KEY, record: { ...EMPTY_RECORD, life: LIFE } }
  expect(isValid(answer(many(RECORDS_MAX, bare)))).toBe(true)
  expect(isValid(answer(many(RECORDS_MAX + 1, bare)))).toBe(false)
  expect(isValid(answer([], { lacking: many(RECORDS_MAX + 1, KEY) }))).toBe(false)
  expect(isValid({ kind: 'ack', seq: 1, inc: 1, missing: [RECORDS_MAX] })).toBe(false)
  expect(isValid({ kind: 'forward', seq: 1, hops: 3, renewals: [] })).toBe(false)
  const beats = many(2_001, { node: 'a', inc: 1, counter: 1, ageMs: 0 })
  const batch = { kind: 'batch', seq: 1, inc: 1, wallMs: 1, direct: [], records: [] } as const
  expect(isValid({ ...batch, root: [0, 0], beats })).toBe(false)
  expect(isValid({ ...batch, root: [0, 0], beats: beats.slice(1) })).toBe(true)
  expect(isValid({ ...batch, root: [0, 2 ** 32], beats: [] })).toBe(false)
})

test('the number of buckets is a power of two, and limits their indexes', () => {
  const digest = (lanes: number) =>
    isValid({ kind: 'digest', sync: 1, resting: false, sums: new Uint32Array(lanes).fill(1) })
  expect([2, 4, 128, 2 * BUCKETS].map(digest)).toEqual([true, true, true, true])
  expect([0, 1, 3, 6, 4 * BUCKETS].map(digest)).toEqual([false, false, false, false, false])
  const zeros = (lanes: number) =>
    isValid({ kind: 'digest', sync: 1, resting: false, sums: new Uint32Array(lanes) })
  expect([2, 2 * BUCKETS, 3, 4 * BUCKETS].map(zeros)).toEqual([true, true, false, false])
  const wants = (buckets: number, wanted: number[]) =>
    isValid({ kind: 'buckets', sync: 1, page: 0, buckets, wanted, held: [], withHideTimes: false })
  expect(wants(64, [0, 63])).toBe(true)
  expect(wants(64, [64])).toBe(false)
  expect(wants(63, [1])).toBe(false)
  expect(wants(0, [])).toBe(false)
})

test('the digest of an empty node is short', () => {
  const sums = new Uint32Array(2 * BUCKETS)
  const message = { kind: 'digest', sync: 1, resting: false, sums } as const
  expect(encodeMessage(message).length).toBeLessThan(50)
  sums[40] = 7
  expect(new MessageDecoder().decode(encodeMessage(message))).toEqual(message)
})

test('a relay contains a message, but not another relay', () => {
  const inner = { kind: 'forward-ack', seq: 1 } as const
  const relay = { kind: 'relay', from: 'a', to: 'b', message: inner } as const
  expect(isValid(relay)).toBe(true)
  expect(isValid({ ...relay, message: relay as unknown as typeof inner })).toBe(false)
  expect(isValid({ ...relay, to: 'not a name' })).toBe(false)
})

test.each([
  ['nothing', ''],
  ['a word', 'hello'],
  ['a number', '12'],
  ['an object', '{}'],
  ['an empty list', '[]'],
  ['an unknown kind', '[["toString",1],[],[]]'],
  ['a body without lists', '[["forward-ack",1]]'],
  ['an extra part', '[["forward-ack",1,2],[],[]]'],
  ['an object instead of a list', '[["forward-ack",1],{},[]]'],
  ['an invalid origin that is not used', '[["forward-ack",1],[],[["a",-1]]]'],
  ['an invalid place that is not used', '[["forward-ack",1],[["a","b"]],[]]'],
  ['endless nesting', '['.repeat(1_000_000)],
  ['very deep nesting', '['.repeat(1_000_000) + ']'.repeat(1_000_000)],
])('rejects %s', (_, text) => {
  expect(new MessageDecoder().decode(text)).toBeUndefined()
})

test('reads any number of origins correctly, and keeps a limited number', () => {
  const decoder = new MessageDecoder()
  const read = (inc: number) => {
    const life = { ...LIFE, home: { node: 'n9', inc } }
    const text = encodeMessage(answer([{ key: KEY, record: { ...EMPTY_RECORD, life } }]))
    const message = decoder.decode(text)
    return message?.kind === 'buckets-answer' ? message.records[0]?.record.life?.home : undefined
  }
  const first = read(1)
  expect(read(1)).toBe(first)
  for (let inc = 2; inc < 5_000; inc += 1) expect(read(inc)?.inc).toBe(inc)
  expect(read(1)).toEqual(first)
  expect(read(1)).not.toBe(first)
})

test('the estimated size of a record is close to its real size', () => {
  const content = { ...CONTENT, metadata: { text: 'x'.repeat(4_000) }, tags: ['y'.repeat(128)] }
  const withReason = { ...CONTENT, statusReason: 'z'.repeat(256) }
  for (const record of [
    { ...EMPTY_RECORD, life: LIFE, content },
    { ...EMPTY_RECORD, life: LIFE, content: withReason },
    { ...EMPTY_RECORD, life: LIFE },
  ]) {
    const shipped = { key: KEY, record }
    const bytes = encodeMessage(answer([shipped])).length - encodeMessage(answer([])).length
    expect(roughBytes(shipped)).toBeGreaterThan(bytes * 0.9)
    expect(roughBytes(shipped)).toBeLessThan(bytes + 200)
  }
})

test('the answer to a digest has the memory only for readers that accept it, also through a relay', () => {
  const answer = {
    kind: 'digest-answer',
    sync: 1,
    buckets: 64,
    differing: [],
    booting: false,
    direct: [],
    beats: [],
  } as const
  const memory = { forgottenMs: 1, servedMs: 2, hasMetAll: true, isComplete: false }
  const relay = { kind: 'relay', from: 'a', to: 'b' } as const
  const carried = (version: number) =>
    new MessageDecoder().decode(
      encodeMessage({ ...relay, message: { ...answer, memory } }, version),
    )
  expect(carried(4)).toEqual({ ...relay, message: answer })
  expect(carried(5)).toEqual({ ...relay, message: { ...answer, memory } })
})

test('a record that was read shares its equal stamps and its empty facts, which saves memory', () => {
  const read = (content: Content) => {
    const record = { life: LIFE, content, override: null }
    const message = new MessageDecoder().decode(encodeMessage(answer([{ key: KEY, record }])))
    const copy = message?.kind === 'buckets-answer' ? message.records[0]?.record : undefined
    expect(copy).toEqual(record)
    return copy
  }
  const bare = { ...CONTENT, tags: [], metadata: {}, registrant: 'native  10.0.0.1' }
  const [one, other] = [read(bare), read(bare)]
  expect(one?.content?.lifetime).toBe(one?.life?.lifetime)
  expect(one?.content?.contentVersion).toBe(one?.life?.lifeVersion)
  expect(one?.content?.clientVersion).toBe(one?.life?.lifeVersion)
  expect(one?.content?.tags).toBe(other?.content?.tags)
  expect(one?.content?.metadata).toBe(other?.content?.metadata)
  // Stamps with the same number may come from different nodes.
  const byOther = { at: 9, by: { node: 'n2', inc: 7 } }
  read({ ...CONTENT, contentVersion: byOther, clientVersion: byOther })
})
