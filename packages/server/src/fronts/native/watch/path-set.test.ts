import { describe, expect, test } from 'vitest'
import type { Namespace, NamespaceChange } from '../../../catalog/index.ts'
import { PathSet } from './path-set.ts'

function namespaceAt(path: string): Namespace {
  const name = path.split('/').at(-1) ?? ''
  return { id: path, path, name, kind: 'leaf', match: undefined, comment: '', revision: 1 }
}
const created = (path: string): NamespaceChange => ({
  kind: 'created',
  namespace: namespaceAt(path),
})
const deleted = (path: string): NamespaceChange => ({ kind: 'deleted', path, id: path })
const moved = (path: string, to: string): NamespaceChange => ({
  kind: 'moved',
  path,
  namespace: namespaceAt(to),
})

/** Returns the paths of the changes that concern a watch, `moved_in`, or undefined. */
function relevantTo(paths: readonly string[], ...changes: NamespaceChange[]): unknown {
  const ours = new PathSet(paths).of({ revision: 1, changes })
  if (ours === undefined || ours === 'moved_in') return ours
  return ours.changes.map((change) => ('path' in change ? change.path : change.namespace.path))
}

test('drops paths below another one', () => {
  const set = new PathSet(['b', 'a/x', 'a', 'ab', 'b'])
  expect(set.paths).toEqual(['a', 'ab', 'b'])
  expect(set.text).toBe(new PathSet(['ab', 'b', 'a']).text)
  expect(new PathSet(['a', '']).paths).toEqual([''])
})

test('selects the changes at a path or below', () => {
  const changes = ['a', 'a/b', 'ab', 'b', ''].map(created)
  expect(relevantTo(['a'], ...changes)).toEqual(['a', 'a/b'])
  expect(relevantTo([''], ...changes)).toHaveLength(5)
  expect(relevantTo(['a'], deleted('a/b'), deleted('c'))).toEqual(['a/b'])
  expect(relevantTo(['x'], ...changes)).toBeUndefined()
})

describe('a move', () => {
  test.each([
    ['within a watched path', ['a'], moved('a/x', 'a/y'), ['a/x']],
    ['of the watched path to another name', ['a'], moved('a', 'b'), ['a']],
    ['out of a watched path', ['a'], moved('a/x', 'b/x'), ['a/x']],
    ['of an ancestor', ['a/b'], moved('a', 'c'), ['a']],
    ['from one watched path to another', ['a', 'b'], moved('a/x', 'b/x'), 'moved_in'],
    ['elsewhere', ['a'], moved('b', 'c'), undefined],
    ['into a watched path', ['a'], moved('b/x', 'a/x'), 'moved_in'],
    ['to the watched path', ['a'], moved('b', 'a'), 'moved_in'],
    ['to an ancestor of a watched path', ['a/b'], moved('c', 'a'), 'moved_in'],
    ['into one of several', ['a', 'b'], moved('c', 'b/c'), 'moved_in'],
  ])('%s', (...[, paths, change, expected]) => {
    expect(relevantTo(paths, change)).toEqual(expected)
  })
})
