import { accessText } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'

const KEY = 'nacos/public/G/orders'
const PATH = '/nacos/v1/cs/configs'
const FORM = { 'content-type': 'application/x-www-form-urlencoded' }

async function setUp() {
  const access = accessText({
    shop: [{ area: 'keys', prefix: 'nacos/', may: 'write' }],
    reader: [{ area: 'keys', prefix: 'nacos/', may: 'read' }],
  })
  const registry = await openRegistry({ fronts: ['nacos'], access })
  const { t } = registry
  const query = 'dataId=orders&group=G&accessToken=shop'
  await t.catalog.catalog.kvSyntax.set('nacos/')
  return Object.assign(registry, {
    kv: (line: string, token = 'shop') =>
      registry.run(['kv', ...line.split(' ')], { env: { ROLLCALL_TOKEN: token } }),
    publish: (content: string, type: string) =>
      t.ask(`POST ${PATH}?${query}`, {
        body: new URLSearchParams({ content, type }).toString(),
        headers: FORM,
      }),
    served: async () => {
      const { text, headers } = await t.ask(`GET ${PATH}?${query}`)
      return [text, headers['config-type']]
    },
  })
}

test('a rollback after a delete restores the type, so broken values are still refused', async () => {
  await using r = await setUp()
  await r.publish('a: 1', 'yaml')
  await r.kv(`delete ${KEY}`)
  expect((await r.kv(`rollback ${KEY}`, 'reader')).err.join()).toContain('reader')
  expect(await r.kv(`rollback ${KEY}`)).toMatchObject({ code: 0 })
  expect(await r.served()).toEqual(['a: 1', 'yaml'])
  expect((await r.kv(`put ${KEY} [`)).err.join()).toContain('not valid YAML')
})

test.each([
  ['a: 1', 'yaml', '{}', 'json'],
  ['[', 'text', '{}', 'json'],
  ['{}', 'yaml', '{}', 'json'],
  ['{}', 'json', '[', 'text'],
])('a rollback returns to %s as %s from %s as %s, and back', async (...row) => {
  const [first, firstType, second, secondType] = row
  await using r = await setUp()
  await r.publish(first, firstType)
  await r.publish(second, secondType)
  const types = (await r.kv(`history ${KEY}`)).out.map((line) => line.split(' ').at(-1))
  expect(types).toEqual(['TYPE', secondType, firstType])
  await r.kv(`rollback ${KEY}`)
  expect(await r.served()).toEqual([first, firstType])
  await r.kv(`rollback ${KEY}`)
  expect(await r.served()).toEqual([second, secondType])
})

test('a rollback of the type changes nothing if the key has another revision', async () => {
  await using r = await setUp()
  await r.publish('a: 1', 'yaml')
  await r.publish('{}', 'json')
  const { modRevision } = r.t.catalog.catalog.kvHistory.of(KEY)
  const { err } = await r.kv(`rollback ${KEY} --if-revision 1`)
  expect(err.join()).toContain(`is at revision ${modRevision}, not at 1`)
  expect(await r.served()).toEqual(['{}', 'json'])
})

test('the largest value is restored with its type', async () => {
  await using r = await setUp()
  const value = Buffer.alloc(1_024 * 1_024, 'a')
  const { marked } = r.t.catalog.catalog
  await marked.put(KEY, { value, flags: '6' })
  await r.kv(`delete ${KEY}`)
  expect(await r.kv(`rollback ${KEY}`)).toMatchObject({ code: 0 })
  expect([marked.get(KEY)?.value.length, marked.get(KEY)?.flags]).toEqual([value.length, '6'])
})
