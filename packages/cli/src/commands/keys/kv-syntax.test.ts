import { expect, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'

test('a new rule names the stored values that are broken, and refuses further ones', async () => {
  await using r = await openRegistry()
  const kv = (...words: string[]) => r.run(['kv', ...words])
  await kv('put', 'c/bad.json', '{')
  await kv('put', 'c/good.json', '{}')
  await kv('put', 'other.json', '{')
  expect(await kv('syntax', 'set', 'c/')).toMatchObject({
    code: 0,
    err: [
      expect.stringMatching(
        /1 stored value:\nc\/bad.json: not valid JSON in line 1, column 2: [^\n]+$/,
      ),
    ],
  })
  expect(await kv('put', 'c/a.yml', 'a: 1\na: 2')).toMatchObject({
    code: 2,
    err: [expect.stringContaining('not valid YAML in line 2, column 1')],
  })
  expect((await kv('syntax', 'set', 'd/')).err).toEqual([])
  expect((await kv('syntax', 'list')).out).toEqual(['c/', 'd/'])
  expect((await kv('syntax', 'delete', 'c/')).code).toBe(0)
  expect((await kv('syntax', 'delete', 'c/')).code).toBe(3)
  expect((await kv('put', 'c/a.yml', 'a: 1\na: 2')).code).toBe(0)
})
