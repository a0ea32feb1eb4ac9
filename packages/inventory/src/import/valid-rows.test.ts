import { expect, test } from 'vitest'
import { readRows } from '../formats/read-rows.ts'
import type { Rows } from '../row.ts'
import type { ImportClient, ImportProblem } from './plan.ts'
import { checkPartialOptions, hasValidRows, planValidRows, writeRejected } from './valid-rows.ts'

const rowsOf = (text: string): Rows =>
  readRows(new TextEncoder().encode(text), { name: 'The file', format: 'csv' })
const problemOf = (rows: number[], message = 'Bad.'): ImportProblem => ({
  rows,
  code: 'invalid_argument',
  message,
})

/** A node without machines, which accepts every write. */
const CLIENT = {
  types: { get: async () => ({ primaryKey: 'hostname' }) },
  namespaces: { get: async () => ({ kind: 'leaf' }) },
  resources: { every: () => [], check: async () => [] },
} as unknown as ImportClient

const planOf = (text: string) =>
  planValidRows(CLIENT, { type: 'machine', ns: 'pool', rows: rowsOf(text) })

test('plans the valid rows, and rejects all rows of a repeated hostname', async () => {
  expect(await planOf('hostname\na\nb\na\n')).toMatchObject({
    adds: [{ row: 3 }],
    problems: [],
    rejected: [{ rows: [2, 4] }],
  })
})

test('keeps the problems if no row is valid', async () => {
  expect(await planOf('hostname\na\na\n')).toMatchObject({
    problems: [{ rows: [2, 3] }],
    rejected: [],
  })
})

test.each([
  [[[2], [2]], {}, true],
  [[[2], [3]], {}, false],
  [[], {}, false],
  [[[2], []], {}, false],
  [[[2]], { prune: true }, false],
  [[[2]], { replace: true }, false],
])('with problems in %j of two rows and %j, skipping helps: %s', (numbers, options, expected) => {
  const request = { rows: rowsOf('hostname\na\nb\n'), ...options }

  expect(
    hasValidRows(
      request,
      numbers.map((rows) => problemOf(rows)),
    ),
  ).toBe(expected)
})

test('refuses the options that remove resources', () => {
  expect(() => checkPartialOptions({ prune: true })).toThrow('cannot be combined')
  expect(() => checkPartialOptions({ prune: false })).not.toThrow()
})

test('writes the rejected rows with all their reasons, and reads them back unchanged', () => {
  const rows = rowsOf("id,ns,properties.id,constructor\n1,pool,'=7,\n2,pool,8,x\n")

  const text = writeRejected(rows, [problemOf([2]), problemOf([2], 'Worse.')])

  expect(text).toContain('Row 2: Bad. Worse.')
  expect(rowsOf(text)).toEqual({ ...rows, rows: rows.rows.slice(0, 1) })
})
