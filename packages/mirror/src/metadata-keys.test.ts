import { expect, test } from 'vitest'
import { renamedKeys } from './metadata-keys.ts'

const RULE = { invalid: /[^\w-]/gu, maxLength: 128 }

test('renames only invalid keys, and keeps other scripts apart whatever their neighbours are', () => {
  const renamed = renamedKeys(['ok', 'management.port', '团队', '区域', '😀', ''], RULE)

  expect(Object.fromEntries(renamed)).toEqual({
    'management.port': 'management_port',
    团队: '_56e2_961f',
    区域: '_533a_57df',
    '😀': '_1f600',
    '': '_',
  })
})

test('gives each key a valid name of its own, in any order of the keys', () => {
  const [, squatter = ''] = [...renamedKeys(['a.b', 'a/b'], RULE).values()]
  const long = ['x'.repeat(129), 'x'.repeat(130), '团'.repeat(30), '团'.repeat(31)]
  const keys = ['a.b', 'a/b', 'a b', 'a_b', squatter, ...long]

  const renamed = renamedKeys(keys, RULE)

  const names = keys.map((key) => renamed.get(key) ?? key)
  expect(new Set(names).size).toBe(keys.length)
  for (const name of names) expect(name).toMatch(/^[\w-]{1,128}$/)
  expect([renamed.has('a_b'), renamed.has(squatter)]).toEqual([false, false])
  expect(renamedKeys(keys.toReversed(), RULE)).toEqual(renamed)
})
