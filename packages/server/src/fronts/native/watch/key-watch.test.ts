import { expect, test } from 'vitest'
import { accessText, as, openWatch, setUpApp, type AppSetUp } from '../../../testing/index.ts'

async function setUp(options: AppSetUp = {}) {
  const t = await setUpApp(options)
  const { port } = await t.listen()
  const { kv } = t.catalog.catalog
  return Object.assign(t, {
    kv,
    put: (key: string) => kv.put(key, Buffer.from('v')),
    watch: (query: string, headers?: Record<string, string>) => openWatch(port, query, headers),
  })
}

test('a watch of a key omits the keys that start with it, also when it resumes', async () => {
  await using t = await setUp()
  await t.put('a.bak')
  await using ofPrefix = await t.watch('kv=a')
  await using watch = await t.watch('key=a')
  expect((await ofPrefix.next()).data).toMatchObject({ entries: [{ key: 'a.bak' }] })
  expect((await watch.next()).data).toEqual({ revision: 1, prefix: 'a', entries: [], more: false })
  for (const key of ['a.bak', 'a']) await t.put(key)
  await t.kv.deletePrefix('a')
  await using resumed = await t.watch('key=a&from=1')
  for (const each of [watch, resumed]) {
    expect((await each.next()).data).toMatchObject({ revision: 3, puts: [{ key: 'a' }] })
    expect((await each.next()).data).toEqual({ revision: 4, puts: [], deletes: ['a'] })
  }
})

test('a watch of keys and prefixes sends each key once', async () => {
  await using t = await setUp()
  for (const key of ['a', 'ab', 'abc', 'p/1']) await t.put(key)
  await using watch = await t.watch('key=a&key=ab&key=p/1&kv=p/')
  for (const key of ['p/1', 'a', 'ab']) {
    expect((await watch.next()).data).toMatchObject({ entries: [{ key }] })
  }
  for (const key of ['abc', 'p/2']) await t.put(key)
  expect((await watch.next()).data).toMatchObject({ puts: [{ key: 'p/2' }] })
})

test('needs the right to the key itself, a name, and at most 16 with the prefixes', async () => {
  const access = accessText({ pay: [{ area: 'keys', prefix: 'pay/', may: 'read' }] })
  await using t = await setUp({ access })
  const statusOf = async (query: string) => {
    await using watch = await t.watch(query, as('pay').headers)
    return watch.status
  }
  const queries = ['key=pay/a', 'key=pay', 'key=', `kv=pay/${'&key=pay/a'.repeat(16)}`]
  expect(await Promise.all(queries.map(statusOf))).toEqual([200, 403, 400, 413])
})
