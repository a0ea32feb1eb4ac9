import { expect, test } from 'vitest'
import { checkImportOptions, readRows } from '@rollcall/inventory'
import { inWordsOfPage, planLines, omitting, optionsOf } from './import-choices.ts'

test('every combination of choices is a valid request, and a removal stays in its namespace', () => {
  for (let bits = 0; bits < 8; bits += 1) {
    const [update, place, prune] = [(bits & 1) > 0, (bits & 2) > 0, (bits & 4) > 0]
    const options = optionsOf('shop', { update, place, prune, createNamespaces: true, key: '' })
    expect(options.createNamespaces ?? false).toBe(!place)
    expect(() => checkImportOptions({ type: 'machine', ...options })).not.toThrow()
    expect(options.ns).toBe(place && !prune ? undefined : 'shop')
  }
})

test('a preview has problems and removals first, and both values of a change', () => {
  const at = { ns: 'pool', id: 'i' }
  const lines = planLines({
    type: 'machine',
    namespaces: [{ path: 'shop/db', kind: 'leaf' }],
    adds: [{ ...at, row: 2, name: 'a', properties: { hostname: 'a', u: '07' } }],
    updates: [{ ...at, row: 3, name: 'b', changes: { ip: { from: '', to: null } } }],
    moves: [{ row: 3, name: 'b', id: 'i', from: 'pool', to: 'web' }],
    removals: [{ ...at, name: 'c' }],
    problems: [{ rows: [4, 6], code: 'already_exists', message: 'It differs; use --update.' }],
    unchanged: 0,
    incomplete: [
      { row: 5, ns: 'pool', name: 'd', faults: [{ property: 'port', reason: 'is missing' }] },
    ],
    notes: [],
  })
  expect(lines.map(({ kind, rows, name, details }) => [kind, rows, name, ...details])).toEqual([
    ['problem', [4, 6], '', 'It differs; use “Update”.'],
    ['incomplete', [5], 'd', 'port is missing'],
    ['remove', [], 'c'],
    ['create', [], 'db', 'leaf'],
    ['move', [3], 'b', 'pool → web'],
    ['change', [3], 'b', 'ip: “” → none'],
    ['add', [2], 'a', 'hostname=a  u=07'],
  ])
})

test('a message names the fields of the page instead of options', () => {
  const read = (text: string, columns = {}) =>
    readRows(new TextEncoder().encode(text), { name: 'It', format: 'csv', columns })
  for (const [text, column] of [
    ['name,_id\na,1', '_id'],
    ['name,ip,\na,1,2\nb,1,2', '#3'],
  ] as const) {
    let message = ''
    try {
      read(text)
    } catch (error) {
      message = inWordsOfPage((error as Error).message)
    }
    expect(message).toContain(`write ${column} into “Omitted columns”`)
    expect(read(text, omitting(` ${column}, `)).rows).not.toEqual([])
  }
  expect(inWordsOfPage('So --update needs --key PROPERTY.')).toBe(
    'So “Update” needs “Identify by”.',
  )
})

test('the advice for an Ansible inventory names no option of the command', () => {
  const message =
    'Name the column that has it: --map COLUMN=hostname. For an Ansible inventory, run: ansible-inventory -i FILE --list | rollcall resource import machine --ns LEAF.'

  expect(inWordsOfPage(message)).toBe(
    'Name the column that has it under “Columns”. For an Ansible inventory, run: ansible-inventory -i FILE --list > hosts.json, and choose that file.',
  )
})
