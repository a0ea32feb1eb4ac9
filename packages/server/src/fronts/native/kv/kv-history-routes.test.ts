import { expect, test } from 'vitest'
import { accessText, as, setUpApp, type AppHarness } from '../../../testing/index.ts'

const access = accessText({
  pay: [
    { area: 'keys', prefix: 'pay/', may: 'write' },
    { area: 'keys', prefix: 'pay/root', may: 'none' },
  ],
})
const VALUE = Buffer.from('1')

/** Returns the folders and keys of each page. */
async function pages(t: AppHarness, query: string): Promise<string[][]> {
  const all: string[][] = []
  let cursor = ''
  for (;;) {
    const { body } = await t.api(`GET /kv?${query}${cursor}`, as('pay'))
    const page = body as { entries: { key: string }[]; folders?: string[]; next: string | null }
    all.push([...(page.folders ?? []), ...page.entries.map(({ key }) => key)])
    if (page.next === null) return all
    cursor = `&cursor=${page.next}`
  }
}

test('a version names its principal, and only readers of the key can read it', async () => {
  await using t = await setUpApp({ access })
  const { kv, kvHistory } = t.catalog.catalog
  await kvHistory.keep('', 9)
  await kv.put('pay/root', VALUE)
  const txn = { then: [{ put: { key: 'pay/a', valueBase64: 'Mg==' } }] }
  await t.api('PUT /kv/pay/a', as('pay'))
  await t.api('DELETE /kv/pay/a', as('pay'))
  await t.api('POST /txn', { ...as('pay'), body: txn })
  await t.api('DELETE /kv?prefix=pay/a', as('pay'))
  const { body } = await t.api('GET /kv-history/pay/a', as('pay'))
  const versions = [true, false, true, false].map((deleted) => ({ deleted, principal: 'pay' }))
  expect(body).toMatchObject({ keeps: 9, modRevision: 0, versions })
  const revision = kvHistory.of('pay/a').versions[1]?.revision
  expect((await t.api(`GET /kv-history/pay/a?revision=${revision}`, as('pay'))).body).toMatchObject(
    {
      versions: [{ revision, valueBase64: 'Mg==' }],
    },
  )
  for (const line of ['GET /kv-history/pay/root', 'DELETE /kv-retention?prefix=pay/']) {
    expect((await t.api(line, as('pay'))).status).toBe(403)
  }
})

test('folders and searches show each readable key once, in pages', async () => {
  await using t = await setUpApp({ access })
  const keys = ['a/app.json', 'pay/', 'pay/App.json', 'pay/b/1', 'pay/b/app.json', 'pay/b0']
  for (const key of [...keys, 'pay/root/app.json', 'pay/z/1'])
    await t.catalog.catalog.kv.put(key, VALUE)
  expect(await pages(t, 'separator=/')).toEqual([['pay/']])
  expect(await pages(t, 'prefix=pay/&separator=/&limit=1')).toEqual(
    ['pay/', 'pay/App.json', 'pay/b/', 'pay/b0', 'pay/z/'].map((name) => [name]),
  )
  expect(await pages(t, 'contains=json+APP')).toEqual([['pay/App.json', 'pay/b/app.json']])
})

test('a page of a search reads a limited number of keys', async () => {
  await using t = await setUpApp({ access })
  for (let from = 10_000; from < 18_000; from += 4_000) {
    const then = Array.from({ length: 4_000 }, (_, at) => ({
      put: { key: `pay/${from + at}`, value: VALUE },
    }))
    await t.catalog.catalog.txn({ compares: [], then, otherwise: [] })
  }
  expect(await pages(t, 'contains=15000')).toEqual([[], ['pay/15000']])
})

test('says when a key last changed, and by whom if the history has recorded it', async () => {
  await using t = await setUpApp({ access })
  const { clock, catalog } = t.catalog
  const changed = async () => (await t.api('GET /kv-history/pay/a', as('pay'))).body['changed']
  const write = async (method: string) => {
    const at = clock.wallMs()
    await t.api(`${method} /kv/pay/a`, as('pay'))
    await clock.advance(5_000)
    return at
  }
  expect(await changed()).toBeUndefined()
  const first = { at: await write('PUT'), source: 'node' }
  await catalog.kvHistory.keep('pay/', 9)
  expect(await changed()).toEqual(first)
  for (const method of ['DELETE', 'PUT']) {
    const at = await write(method)
    expect(await changed()).toEqual({ at, source: 'history', principal: 'pay' })
  }
})
