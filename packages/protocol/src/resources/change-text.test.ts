import { expect, test } from 'vitest'
import { authorText, changeText, editText, newChangeId, reachText } from './change-text.ts'

test('a change names its counts, and its gap', () => {
  const counts = [
    { action: 'delete', type: 'machine', count: 40 },
    { action: 'add', type: 'alarm', count: 1 },
    { action: 'update', type: 'machine', template: true, count: 2 },
  ] as const

  expect(changeText({ counts: [...counts], hasGap: false })).toBe(
    'deleted 40 machines, added 1 resource of type alarm, changed 2 templates of type machine',
  )
  expect(changeText({ counts: [], hasGap: true })).toBe('made edits that the history lacks')
})

test('an edit is named by its primary key, or else by its id', () => {
  const edit = { action: 'move', type: 'note', id: 'n-1', ns: 'a', before: {}, after: {} } as const

  expect([editText({ ...edit, key: 'todo' }), editText({ ...edit, template: true })]).toEqual([
    'moved note todo',
    'moved note template n-1',
  ])
})

test.each([
  [{ principal: 'staff', subject: 's@issuer', user: 'ann' }, 'ann'],
  [{ principal: 'staff', subject: 's@issuer' }, 's@issuer'],
  [{ principal: 'staff' }, 'staff'],
  [{}, 'a client'],
  [{ origin: 'node' }, 'the node'],
] as const)('the author %j is %s', (author, expected) => {
  const change = { id: 'c', at: 0, counts: [], edits: [], hasGap: false }

  expect(authorText({ ...change, origin: 'client', ...author })).toBe(expected)
})

test('each action gets another id', () => {
  const ids = Array.from({ length: 50 }, newChangeId)

  expect(new Set(ids.filter((id) => /^[0-9a-f]{12}$/.test(id))).size).toBe(50)
})

test.each([
  ['update', 'change note n-1'],
  ['delete', 'delete note n-1'],
] as const)('a planned %s reads "%s"', (action, expected) => {
  const edit = { action, type: 'note', id: 'n-1', ns: 'a', before: {}, after: {} }

  expect(editText(edit, 'planned')).toBe(expected)
})

test('a change names the change that it undoes, and its deleted namespaces', () => {
  const moved = { counts: [{ action: 'move' as const, type: 'machine', count: 3 }], hasGap: false }
  const deleted = (...paths: string[]) =>
    changeText({ counts: [], hasGap: false, deletedNamespaces: paths.map((path) => ({ path })) })

  expect([changeText({ ...moved, undoes: 'c1' }), deleted('a/b'), deleted('a', 'b')]).toEqual([
    'undid the change c1: moved 3 machines',
    'deleted the namespace a/b',
    'deleted 2 namespaces',
  ])
})

test('the reach names each author whose changes are lost, and never guesses', () => {
  const shortened = [
    { origin: 'client' as const, principal: 'job', since: 9 },
    { origin: 'node' as const, since: 8 },
    { origin: 'client' as const, since: 7 },
  ]

  expect(reachText({ since: 1, shortened }, String)).toMatch(
    /^The history reaches back to 1\. .* job before 9\. .* the node before 8\. .* some clients before 7\.$/,
  )
  expect(reachText({ since: null, shortened: [] }, String)).toContain('unknown')
  expect(reachText(undefined, String)).toContain('does not say')
})
