import { expect, test } from 'vitest'
import {
  encode,
  fieldsOf,
  grpcFrame,
  grpcMessages,
  isLeader,
  leaseGrant,
  leaseKeepAlive,
  put,
  revisionOf,
  serializableRange,
  watchFrom,
} from './grpc-frame.ts'

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex')

test('a put has the key and the value after their tags', () => {
  // 0a = field 1, length-delimited; 12 = field 2.
  expect(hex(encode(put('k', 'vv')))).toBe('0a016b12027676')
})

test('a watch is a request to create one', () => {
  expect(hex(encode(watchFrom('a', 'b')))).toBe('0a060a0161120162')
})

test('a range is serializable: field 7 is set', () => {
  expect(hex(encode(serializableRange('a', 'b')))).toBe('0a01611201623801')
  expect(hex(encode(serializableRange('a')))).toBe('0a01613801')
})

test('a member is the leader if its id is that of the leader', () => {
  const statusOf = (own: number, leader: number) => encode({ 1: encode({ 2: own }), 4: leader })
  expect(isLeader(statusOf(7, 7))).toBe(true)
  expect(isLeader(statusOf(7, 8))).toBe(false)
  // etcd omits a zero, which means that there is no leader.
  expect(isLeader(encode({ 1: encode({ 2: 7 }) }))).toBe(false)
})

test('a lease can have a requested id, which renews it', () => {
  expect(hex(encode(leaseGrant(90, 7)))).toBe('085a1007')
  expect(hex(encode(leaseKeepAlive(7)))).toBe('0807')
})

test('numbers are varints with seven bits per byte, lowest first', () => {
  expect(hex(encode(leaseGrant(90)))).toBe('085a')
  expect(hex(encode(leaseGrant(300)))).toBe('08ac02')
  const large = 2 ** 40 + 5
  expect(fieldsOf(encode({ 1: large })).get(1)).toBe(large)
})

test('a frame is a zero, the length in four bytes, and the message', () => {
  const frame = grpcFrame(put('k', 'x'.repeat(300)))
  expect(hex(frame.subarray(0, 5))).toBe('0000000132')
  expect(frame).toHaveLength(5 + 0x132)
})

test('splits frames, and rejects a truncated one', () => {
  const both = Buffer.concat([grpcFrame({ 1: 'a' }), grpcFrame({ 1: 'b' })])
  expect(grpcMessages(both).map((bytes) => String(fieldsOf(bytes).get(1)))).toEqual(['a', 'b'])
  expect(() => grpcMessages(both.subarray(0, -1))).toThrow('cut short')
})

test('reads the revision from the header of an answer', () => {
  const answer = encode({ 1: encode({ 1: 7, 2: 8, 3: 12_345, 4: 2 }), 4: 10 })
  expect(revisionOf(answer)).toBe(12_345)
  expect(() => revisionOf(encode({ 4: 10 }))).toThrow('no revision')
})
