import { expect, test } from 'vitest'
import { namespacesFor, type TreeFacts } from './missing-namespaces.ts'

const leaf = { kind: 'leaf', match: null, resources: {} } as const
const FACTS: TreeFacts = {
  ancestors: new Map(
    Object.entries({
      '': { ...leaf, kind: 'inner' as const },
      shop: { ...leaf, kind: 'inner' as const, match: '^a' },
      pool: leaf,
      empty: leaf,
      matching: { ...leaf, match: '^a' },
      used: { ...leaf, resources: { machine: 1 } },
    }),
  ),
  targets: new Set(['target']),
  mayWrite: (path) => !['', 'shop', 'denied'].includes(path),
}

test('plans the missing branches before their leaf', () => {
  expect(namespacesFor('shop/北京/db', FACTS)).toEqual([
    { path: 'shop/北京', kind: 'inner' },
    { path: 'shop/北京/db', kind: 'leaf' },
  ])
  expect(namespacesFor('empty/db', FACTS)).toEqual([{ path: 'empty/db', kind: 'leaf' }])
  expect(namespacesFor(`${'a/'.repeat(31)}a`, FACTS)).toHaveLength(32)
})

test.each([
  ['shop/OA系统', 'invalid_argument', 'Did you mean "shop/oa系统"?'],
  [`${'a/'.repeat(32)}a`, 'limit_exceeded', 'more than 32 levels'],
  ['pool/a', 'invalid_parent', '"pool" is used as a leaf'],
  ['matching/a', 'invalid_parent', '"matching" is used'],
  ['used/a/b', 'invalid_parent', '"used" is used'],
  ['target/a', 'invalid_parent', '"target" is used'],
  ['denied/a', 'forbidden', 'may not write "denied"'],
])('refuses %s', (path, code, text) => {
  expect(namespacesFor(path, FACTS)).toEqual({ code, message: expect.stringContaining(text) })
})
