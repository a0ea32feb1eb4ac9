import { expect, test } from 'vitest'
import { explain, type IntendedDifference } from './explain.ts'
import { describeVerdict } from './report.ts'

const FOUND = { call: 'zones: GET /a', place: 'body', old: ['east'], new: ['dc1'] }
const ENTRY: IntendedDifference = { ...FOUND, reason: 'The list had a name that no call accepts.' }

test('accepts a difference whose entry has exact values or patterns', () => {
  const withPatterns = { ...ENTRY, call: /^zones: /, place: /^body$/, old: /east/, new: /dc1/ }
  expect(explain([FOUND], [ENTRY, withPatterns])).toEqual({ unexplained: [], unused: [] })
})

test.each<Partial<IntendedDifference>>([
  { call: 'zones: GET /' },
  { call: /^keys: / },
  { place: 'status' },
  { old: ['west'] },
  { new: undefined },
  { new: /west/ },
])('reports both the difference and the entry if the entry has %o', (change) => {
  const entry = { ...ENTRY, ...change }
  expect(explain([FOUND], [entry])).toEqual({ unexplained: [FOUND], unused: [entry] })
})

test("a reason alone does not excuse a change in users' own data", () => {
  const found = { ...FOUND, place: 'body.metadata.weight', old: undefined, new: '10' }
  const entry = { ...ENTRY, ...found }
  expect(explain([found], [entry]).unexplained).toEqual([found])
  expect(explain([found], [{ ...entry, triedWith: ['APISIX'] }]).unexplained).toEqual([])
})

test('a rewording covers no further change of the text', () => {
  const entry = { ...ENTRY, old: /asked/, new: (old: string) => old.replace('asked', 'read') }
  const reworded = { ...FOUND, old: 'up, asked', new: 'up, read' }
  const changed = { ...reworded, new: 'down, read' }
  expect(explain([reworded, changed], [entry]).unexplained).toEqual([changed])
})

test('does not match a missing value with a pattern', () => {
  const { unexplained } = explain([{ ...FOUND, new: undefined }], [{ ...ENTRY, new: /./ }])
  expect(unexplained).toHaveLength(1)
})

test('describes a difference once for all its calls, and names each unused entry', () => {
  const unexplained = [FOUND, { ...FOUND, call: 'zones: GET /b' }]
  expect(describeVerdict({ unexplained, unused: [ENTRY] })).toEqual([
    'body\n  old  ["east"]\n  new  ["dc1"]\n  in   zones: GET /a\n  in   zones: GET /b',
    'No difference matches the entry for body in zones: GET /a',
  ])
})
