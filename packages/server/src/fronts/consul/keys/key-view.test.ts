import { expect, test } from 'vitest'
import { accessText, as, setUpApp } from '../../../testing/index.ts'
import { entriesOf, indexOf, put } from '../testing/key-calls.ts'
import { viewOf } from './key-view.ts'

const INT32_MAX = 2 ** 31 - 1
/** A revision of today's size at which the 32-bit index starts again. */
const WRAP = 837_000 * INT32_MAX
const SET_UP = { fronts: ['consul'], consulInt32Folder: 'int32', startRevision: WRAP - 5 } as const

test('only the configured folder has 32-bit indexes, which are never 0', () => {
  const view = viewOf('int32/a', 'int32')
  expect([view.indexOf(WRAP - 1), view.indexOf(WRAP)]).toEqual([INT32_MAX, 1])
  const others = [
    viewOf('undefined/a', undefined),
    viewOf('int32', 'int32'),
    viewOf('a/int32/', 'int32'),
  ]
  for (const other of others) expect([other.indexOf(WRAP), other.wraps]).toEqual([WRAP, false])
})

test('the folder shows each key with a small index, while other readers get its revision', async () => {
  await using t = await setUpApp(SET_UP)
  await put(t, 'config/a', 'long enough for the cache'.repeat(100))
  for (const path of ['config/a', 'config/?recurse']) {
    const [stored] = entriesOf(await t.ask(`GET /v1/kv/${path}`))
    const answer = await t.ask(`GET /v1/kv/int32/${path}`)
    const indexes = { CreateIndex: indexOf(answer), ModifyIndex: indexOf(answer) }
    expect(entriesOf(answer)).toEqual([{ ...stored, Key: 'int32/config/a', ...indexes }])
    expect(indexOf(answer)).toBeLessThanOrEqual(INT32_MAX)
    expect(stored?.['ModifyIndex']).toBeGreaterThan(WRAP - 5)
  }
  expect((await t.ask('GET /v1/kv/int32/?keys&separator=/')).body).toEqual(['int32/config/'])
  for (const method of ['PUT', 'DELETE']) {
    expect((await t.ask(`${method} /v1/kv/int32/config/a`)).text).toContain('read-only view')
  }
})

test('a query with the ModifyIndex of any key waits for each put and delete, also across the wrap', async () => {
  await using t = await setUpApp(SET_UP)
  const line = 'GET /v1/kv/int32/config/?recurse'
  await put(t, 'config/a')
  let entries = entriesOf(await t.ask(line))
  for (const method of ['PUT', 'DELETE', 'PUT', 'DELETE', 'PUT', 'DELETE']) {
    const woken = t.ask(`${line}&index=${Number(entries[0]?.['ModifyIndex'])}`)
    await t.untilWaiting(1)
    await t.ask(`${method} /v1/kv/config/b`)
    entries = entriesOf(await woken)
    expect(entries).toHaveLength(method === 'PUT' ? 2 : 1)
  }
  expect(entries[0]?.['ModifyIndex']).toBeLessThan(10)
})

test('the rights for the stored key apply', async () => {
  const reader = (prefix: string) => [{ area: 'keys', prefix, may: 'read' } as const]
  const access = accessText({
    app: reader('config/'),
    other: reader('int32/'),
    admin: [{ area: 'keys', prefix: '', may: 'write' }],
  })
  await using t = await setUpApp({ ...SET_UP, access })
  await t.ask('PUT /v1/kv/config/a', { body: 'secret', ...as('admin') })
  expect((await t.ask('GET /v1/kv/int32/config/a?raw', as('app'))).text).toBe('secret')
  expect((await t.ask('GET /v1/kv/int32/config/a?raw', as('other'))).status).toBe(403)
  expect((await t.ask('GET /v1/kv/int32/?recurse', as('app'))).text).toContain('config/a')
  expect((await t.ask('GET /v1/kv/int32/?recurse', as('other'))).text).not.toContain('config/a')
})
