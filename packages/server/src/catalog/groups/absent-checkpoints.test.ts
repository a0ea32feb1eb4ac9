import { expect, test } from 'vitest'
import { AbsentCheckpoints, keptByOthers, type AbsentRoom } from './absent-checkpoints.ts'
import { GroupEntry } from './group-table.ts'

const WEEK_MS = 7 * 86_400_000
const MIB = 1_024 * 1_024

/** The shards are `0` to `count - 1`, and were saved in this order. Each counts as `bytes`. */
function setUp(count: number, bytes = 1_024) {
  const { checkpoints } = new GroupEntry('g')
  const dataBase64 = 'A'.repeat(bytes - 512)
  const save = (shard: string, revision: number) =>
    checkpoints.set(shard, { token: 1, dataBase64, revision })
  const all = Array.from({ length: count }, (_, at) => String(at))
  for (const shard of all) save(shard, Number(shard))
  const absent = new AbsentCheckpoints()
  const look = (shards: readonly string[], nowMs: number, room: Partial<AbsentRoom> = {}) => {
    absent.note(shards, checkpoints, nowMs)
    return absent.forget({ others: { groups: 0, bytes: 0 }, spareBytes: Infinity, ...room }, nowMs)
  }
  return { all, absent, save, look }
}

test('forgets a checkpoint after a week of absence, and again until it is deleted', () => {
  const { look } = setUp(2)
  expect(look(['0'], 5)).toEqual([])
  expect(look(['0', '1'], WEEK_MS + 4)).toEqual([])
  expect(look(['0', '1'], WEEK_MS + 5)).toEqual(['0'])
  expect(look(['0', '1'], WEEK_MS + 6)).toEqual(['0'])
})

test('the week starts again when the shard has returned, or was saved', () => {
  const { all, look, save } = setUp(3)
  look(all, 0)
  save('1', 9)
  look(['1', '2'], 1)
  expect(look(all, WEEK_MS)).toEqual(['2'])
  expect(look(all, WEEK_MS + 1)).toEqual(['2', '1'])
})

test('beyond 10,000, forgets the longest absent, and of those the first saved', () => {
  const { all, look } = setUp(10_002)
  look(['7'], 0)
  expect(look(all.toReversed(), 1)).toEqual(['7', '0'])
})

test('the bytes of a group still count after a plan that may delete nothing', () => {
  const { absent, look } = setUp(1)
  look(['0'], 0)
  absent.note(['0'], new Map([['0', { token: 1, dataBase64: '', revision: 0 }]]), 1)
  expect(absent.keptBytes).toBe(1_024)
})

test('only the other groups that keep something count against a group', () => {
  expect([5, 0].map(keptByOthers([5, 0, 7, 0, 1]))).toEqual([
    { groups: 2, bytes: 8 },
    { groups: 3, bytes: 13 },
  ])
})

test.each<[string, Partial<AbsentRoom>, number]>([
  ['its own limit', {}, 32],
  ['what other groups leave', { others: { groups: 15, bytes: 108 * MIB } }, 20],
  ['an equal part of a full total', { others: { groups: 15, bytes: 128 * MIB } }, 8],
  ['what its principals can spare', { spareBytes: -30 * MIB }, 10],
  ['nothing if its principals need more', { spareBytes: -50 * MIB }, 0],
])('of 40 MiB, a group keeps %s', (_, room, keptMib) => {
  const { all, absent, look } = setUp(640, MIB / 16)
  expect(look(all, 0, room)).toEqual(all.slice(0, 640 - keptMib * 16))
  expect(absent.keptBytes).toBe(keptMib * MIB)
  absent.note([], new Map(), 1)
  expect(absent.keptBytes).toBe(0)
})
