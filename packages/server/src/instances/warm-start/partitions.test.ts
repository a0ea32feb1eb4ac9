import { expect, test } from 'vitest'
import { keyOfId, liveRecord } from '../../testing/instances/replication-harness.ts'
import type { LiveRecord } from '../record/record.ts'
import { encodeChange, encodeInstance } from './codec.ts'
import { encodeLaterFacts } from './sidecar.ts'
import { partitionsFor } from './partitions.ts'

const PARTITIONS = partitionsFor(4, 1)

function partitionsOf(line = '') {
  const bytes = Buffer.from(`1\n${line}\n2`)
  return PARTITIONS.flatMap((has, index) => (has(bytes, 2, bytes.length - 2) ? [index] : []))
}

test('makes as many partitions as the memory requires, from one to eight', () => {
  expect([0, 10, 11, 1_000].map((bytes) => partitionsFor(bytes, 10).length)).toEqual([1, 1, 2, 8])
})

test.for(['env', 'service', 'zone', 'id'])(
  'spreads instances that differ in their %s, and keeps the lines of each together',
  (name) => {
    const live = liveRecord() as LiveRecord
    const record = { ...live, content: { ...live.content, foreign: 'consul {}' } }
    const used = new Set<number | undefined>()
    for (let n = 0; n < 40; n += 1) {
      const stored = { key: { ...keyOfId('a'), [name]: `ü","${n}\\` }, record }
      const [index] = partitionsOf(encodeInstance(stored))
      expect(partitionsOf(encodeChange(stored))).toEqual([index])
      expect(partitionsOf(encodeLaterFacts(stored))).toEqual([index])
      used.add(index)
    }
    expect(used.size).toBe(4)
  },
)

test('the clock of a journal is in every partition', () => {
  expect(partitionsOf('17')).toEqual([0, 1, 2, 3])
})
