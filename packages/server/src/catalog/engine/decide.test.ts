import { expect, test } from 'vitest'
import { thrownBy } from '../../testing/thrown.ts'
import { MemoryContent } from '../../engines/memory/content.ts'
import type { Compare, Operation } from '../engine.ts'
import { decide } from './decide.ts'

const value = Buffer.from('v')

/** Returns content at revision 9, with the leases 7 and 8. */
function content(): MemoryContent {
  const stored = new MemoryContent(9, (id) => id === 7 || id === 8)
  for (const key of ['a/1', 'a/2', 'b']) {
    stored.set({ key, value, createRevision: 2, modRevision: 5, lease: 7 })
  }
  return stored
}

function run(...then: Operation[]) {
  return decide({ compares: [], then }, content())
}

test.each<[Compare, boolean]>([
  [{ kind: 'revision', key: 'b', of: 'create', is: '=', revision: 2 }, true],
  [{ kind: 'revision', key: 'b', of: 'mod', is: '<', revision: 6 }, true],
  [{ kind: 'revision', key: 'b', of: 'mod', is: '<', revision: 5 }, false],
  [{ kind: 'revision', key: 'b', of: 'mod', is: '>', revision: 5 }, false],
  [{ kind: 'revision', key: 'missing', of: 'mod', is: '=', revision: 0 }, true],
  [{ kind: 'value', key: 'b', value }, true],
  [{ kind: 'value', key: 'missing', value: Buffer.alloc(0) }, false],
  [{ kind: 'lease', key: 'b', lease: 7 }, true],
  [{ kind: 'lease', key: 'b', lease: 8 }, false],
  [{ kind: 'lease', key: 'missing', lease: 0 }, false],
  [{ kind: 'empty', prefix: 'a/' }, false],
  [{ kind: 'empty', prefix: 'c/' }, true],
  [{ kind: 'unchanged_since', prefix: 'a/', revision: 5 }, true],
  [{ kind: 'unchanged_since', prefix: 'a/', revision: 4 }, false],
])('the compare %j is %s', (compare, holds) => {
  expect(decide({ compares: [compare], then: [] }, content()).succeeded).toBe(holds)
})

test('one false compare selects the other branch', () => {
  const compares = ['b', 'missing'].map((key): Compare => ({ kind: 'exists', key, exists: true }))
  const then: Operation[] = [{ kind: 'delete', key: 'a/1' }]
  const otherwise: Operation[] = [{ kind: 'delete', key: 'a/2' }]

  expect(decide({ compares, then, otherwise }, content()).writes).toMatchObject([
    { change: { key: 'a/2' } },
  ])
})

test('a get sees an earlier put, which keeps the create revision and detaches the lease', () => {
  const { results } = run({ kind: 'put', key: 'b', value }, { kind: 'get', key: 'b' })

  expect(results[1]).toMatchObject({ entry: { createRevision: 2, modRevision: 10, lease: 0 } })
})

test('overlapping deletes count each key once', () => {
  const { results } = run(
    { kind: 'delete', key: 'a/1' },
    { kind: 'delete_prefix', prefix: 'a/' },
    { kind: 'delete', key: 'a/2' },
  )

  expect(results).toMatchObject([{ count: 1 }, { count: 1 }, { count: 0 }])
})

test('a put needs a lease that still exists', () => {
  expect(run({ kind: 'put', key: 'b', value, lease: 8 }).writes).toHaveLength(1)
  expect(thrownBy(() => run({ kind: 'put', key: 'b', value, lease: 9 }))?.code).toBe(
    'lease_not_found',
  )
})
