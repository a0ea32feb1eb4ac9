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

test("only a strict rule refuses Maven's placeholder without quotes", async () => {
  await using r = await openRegistry()
  const kv = (...words: string[]) => r.run(['kv', ...words])
  const value = 'version: @project.version@'
  const reason = expect.stringContaining(
    'line 1, column 10: a value that starts with @ needs quotes',
  )
  await kv('put', 'nacos/dev/G/old.yml', value)
  await kv('syntax', 'set', 'c/')
  expect(await kv('syntax', 'set', 'nacos/', '--strict')).toMatchObject({ code: 0, err: [reason] })

  expect((await kv('put', 'c/a.yml', value)).code).toBe(0)
  expect(await kv('put', 'nacos/dev/G/a.yml', value)).toMatchObject({ code: 2, err: [reason] })
  expect(await kv('copy', '--prefix', 'c/', 'nacos/dev/G/', '--dry-run')).toMatchObject({
    code: 2,
    err: [reason],
  })
  expect((await kv('get', 'nacos/dev/G/old.yml')).code).toBe(0)
})

test('a rollback to a value with a tag passes, unless a strict rule covers the key', async () => {
  await using r = await openRegistry()
  const kv = (...words: string[]) => r.run(['kv', ...words])
  for (const value of ['a: !Ref b', 'a: 1']) await kv('put', 'nacos/dev/G/a.yml', value)
  await kv('syntax', 'set', 'nacos/', '--strict')
  await kv('syntax', 'set', 'nacos/')
  expect((await kv('syntax', 'set', 'nacos/dev/', '--no-strict')).out).toEqual([
    expect.stringContaining('The rule of "nacos/" is strict'),
  ])
  expect((await kv('syntax', 'list')).out).toEqual(['nacos/  (strict)', 'nacos/dev/'])
  expect((await kv('rollback', 'nacos/dev/G/a.yml')).code).toBe(2)

  await kv('syntax', 'set', 'nacos/', '--no-strict')
  expect((await kv('rollback', 'nacos/dev/G/a.yml')).code).toBe(0)
  expect((await kv('copy', '--prefix', 'nacos/dev/', 'nacos/prod/')).code).toBe(0)
})
