import { expect, test } from 'vitest'
import { batchesOf, unitsOf } from './batches.ts'
import type { ImportStep, Properties } from './plan.ts'

function add(row: number, ns: string, properties: Properties = {}): ImportStep {
  return { row, ns, properties, operation: { add: { ns, properties } } }
}

function remove(ns: string, properties: Properties = {}): ImportStep {
  return { row: undefined, ns, properties, operation: { delete: { ns, id: 'old' } } }
}

function sizesOf(steps: readonly ImportStep[]): number[] {
  return batchesOf(steps, 'name').map(({ length }) => length)
}

test('an add follows the delete that frees its primary key in the same namespace', () => {
  const added = add(1, 'shop', { name: 'a' })
  const removed = remove('shop', { name: 'a' })
  const elsewhere = remove('mail', { name: 'a' })

  expect(unitsOf([added, removed, elsewhere], 'name')).toEqual([[added, removed], [elsewhere]])
  expect(batchesOf([added, removed], 'name')).toEqual([[removed, added]])
})

test('the steps of one row move to the next batch together', () => {
  const length = 79
  const others = Array.from({ length }, (_, row) => add(row, `mail-${row}`))
  const move = [{ ...remove('shop'), row: length }, add(length, 'store')]

  expect(sizesOf([...others, ...move])).toEqual([length, 2])
})

test('a batch changes at most 80 namespaces, and removals go to the last batch', () => {
  const adds = Array.from({ length: 80 }, (_, row) => add(row, `team-${row}`))

  const [first, last] = batchesOf([remove('archive'), ...adds], 'name')

  expect(first).toHaveLength(80)
  expect(last).toEqual([remove('archive')])
})

test('measures a batch in bytes rather than characters', () => {
  const rowsOf = (letter: string) =>
    [1, 2].map((row) => add(row, 'shop', { note: letter.repeat(90_000) }))

  expect(sizesOf(rowsOf('a'))).toEqual([2])
  expect(sizesOf(rowsOf('语'))).toEqual([1, 1])
})

test('a small update counts with the size of its whole resource', () => {
  const operation = { update: { ns: 'shop', id: 'a', properties: { rack: 'r1' } } }
  const update = { ns: 'shop', operation, properties: { note: 'a'.repeat(300_000) } }

  expect(sizesOf([1, 2].map((row) => ({ ...update, row })))).toEqual([1, 1])
})

test('an add stays independent of an unrelated delete', () => {
  const added = add(1, 'shop', { name: 'a' })
  const removed = remove('shop', { name: 'b' })

  expect(unitsOf([added, removed], 'name')).toEqual([[added], [removed]])
})
