import { expect, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'

test('prints each matching line on one line, and fails without a match', async () => {
  await using r = await openRegistry()
  const kv = (...words: string[]) => r.run(['kv', ...words])
  await kv('put', 'c/a\nb', 'port: 1\r\n  host: DB-7\u001B[2J\r\n')
  await kv('put', 'd/a', 'db-7')
  expect((await kv('search', 'db-7')).out).toEqual([
    'c/a\\u000ab:2: host: DB-7\\u001b[2J',
    'd/a:1: db-7',
  ])
  const [json = ''] = (await kv('search', 'db-7', '--prefix', 'd/', '--json')).out
  expect(JSON.parse(json)).toMatchObject({ entries: [{ key: 'd/a', lines: [{ line: 1 }] }] })
  expect(await kv('search', 'db.7')).toMatchObject({ code: 3, out: [] })
})

test('a long list has the format, the size and the last change', async () => {
  await using r = await openRegistry()
  await r.run(['kv', 'put', 'c/a.yml', 'a'.repeat(2_048)])
  expect((await r.run(['kv', 'list', '--long'])).out).toEqual([
    expect.stringMatching(/^KEY +FORMAT +SIZE +CHANGED +BY$/),
    expect.stringMatching(/^c\/a.yml +yaml +2.0 KiB +\d\S+Z +-$/),
  ])
})

test('says that a key is missing or exists, in place of the revision 0', async () => {
  await using r = await openRegistry()
  const put = async (revision: string) =>
    (await r.run(['kv', 'put', 'a', '1', '--if-revision', revision])).err.join()
  expect(await put('7')).toContain('"a" does not exist')
  expect(await put('0')).toBe('')
  expect(await put('0')).toContain('"a" exists already')
  expect(await put('7')).toMatch(/"a" is at revision \d+, not at 7/)
})
