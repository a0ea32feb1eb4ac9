import { expect, test } from 'vitest'
import type { KeyValue } from '../engine.ts'
import { candidacyKey, FAMILY } from '../key-schema.ts'
import { ElectionTable, encodeCandidacy } from './election-table.ts'

const CONTENT = { sinceMs: 1_000, value: Buffer.from('two\nlines') }
const ZOE = candidacy(candidacyKey('jobs', 'zoe'), { token: 3, lease: 1 })
const ANN = candidacy(candidacyKey('jobs', 'ann'), { token: 4, lease: 2 })
const ANN_IN_MAIL = candidacy(candidacyKey('mail', 'ann'), { token: 2, lease: 2 })

function candidacy(key: string, { token, lease }: { token: number; lease: number }): KeyValue {
  return { key, value: encodeCandidacy(CONTENT), createRevision: token, modRevision: token, lease }
}

function setUp() {
  const table = new ElectionTable()
  for (const entry of [ANN, ZOE, ANN_IN_MAIL]) table.put(entry)
  return { table, queue: (name: string) => table.queue(name).map(({ candidate }) => candidate) }
}

test('the oldest candidacy leads, and the next one follows when it is deleted', () => {
  const { table, queue } = setUp()
  expect(queue('jobs')).toEqual(['zoe', 'ann'])

  table.delete(ZOE.key)

  expect(queue('jobs')).toEqual(['ann'])
})

test('a leader that writes its value again keeps its place and its fencing token', () => {
  const { table } = setUp()
  expect(table.queue('jobs')[0]?.modRevision).toBe(3)

  table.put({ ...ZOE, modRevision: 9 })

  expect(table.queue('jobs')[0]).toMatchObject({ ...CONTENT, token: 3, modRevision: 9 })
})

test('an election disappears with its last candidate, who stays in other elections', () => {
  const { table } = setUp()

  table.delete(ANN_IN_MAIL.key)

  expect(Array.from(table.from(''), ([name]) => name)).toEqual(['jobs'])
  expect(table.under(2)).toEqual(['jobs'])
})

test('a candidacy that moves to another lease leaves its earlier lease', () => {
  const { table } = setUp()

  table.put({ ...ANN, lease: 3 })

  expect(table.under(2)).toEqual(['mail'])
  expect(table.under(3)).toEqual(['jobs'])
})

test('ignores a key that names no candidate', () => {
  const { table, queue } = setUp()
  const key = `${FAMILY.election}/jobs`

  table.put({ ...ANN, key })
  table.delete(key)

  expect(queue('jobs')).toEqual(['zoe', 'ann'])
})
