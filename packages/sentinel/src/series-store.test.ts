import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createAuthority, FakeClock, StandIn, until } from '@rollcall/runtime/testing'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { SeriesStore, type StoreSettings } from './series-store.ts'

const folder = mkdtempSync(join(tmpdir(), 'rollcall-store-'))
afterAll(() => rmSync(folder, { recursive: true }))

const clock = new FakeClock()
const open = (settings: StoreSettings) => SeriesStore.open(settings, { option: '--url', clock })
const CALL = {
  headers: { 'content-type': 'application/json' },
  body: '1',
  timeoutMs: 3_000,
  maxBytes: 9,
}

function file(name: string, content: string | Uint8Array) {
  writeFileSync(join(folder, name), content)
  return join(folder, name)
}

test('sends the password of its URL, keeps its query, and shows neither', async () => {
  await using server = await StandIn.open((_, response) => response.writeHead(302).end('moved'))
  using store = await open({ url: `${server.url.replace('//', '//me:p%25@')}/base/?key=k` })
  expect(await store.post({ ...CALL, path: '/query' })).toEqual({ status: 302, text: 'moved' })
  expect(server.seen).toMatchObject([
    { target: '/base/query?key=k', body: 1, headers: { authorization: `Basic ${btoa('me:p%')}` } },
  ])
  expect(store.shownUrl).toBe(`${server.url}/base/`)
})

test('reads the headers for each request, as editors save them', async () => {
  await using server = await StandIn.open((_, response) => response.end())
  const text =
    '\uFEFF# the team\r\n\r\nX-Scope-OrgID:  a b \r\nContent-Type: x\r\nAuthorization: Bearer 1'
  using store = await open({
    url: server.url,
    headersFile: file('h', Buffer.from(text, 'utf16le')),
  })
  await store.post(CALL)
  file('h', 'authorization:Bearer 2\n')
  await store.post(CALL)
  expect(server.seen.map(({ headers }) => headers)).toMatchObject([
    { 'x-scope-orgid': 'a b', authorization: 'Bearer 1', ...CALL.headers },
    { authorization: 'Bearer 2' },
  ])
})

test.each([
  [{ url: 'ftp://h' }, '--url must be a URL'],
  [{ url: 'h' }, '--url must be a URL'],
  [{ headersFile: file('bare', '\ns3cret') }, /^Line 2 of \S+ is not a header\. [^3]+$/],
  [{ headersFile: file('wide', 'A: 订') }, 'Line 1 of'],
  [{ caFile: file('ca', 'text') }, 'has no certificate'],
  [{ caFile: join(folder, 'missing') }, 'Cannot read'],
])('refuses %o', async (settings, message) => {
  await expect(open({ url: 'https://h', ...settings })).rejects.toThrow(message)
})

test('limits the size and the time of an answer', async () => {
  await using server = await StandIn.open((_, response) => response.end('ten bytes.'))
  using store = await open({ url: server.url })
  await expect(store.post(CALL)).rejects.toThrow('failed (the answer is larger than 9 bytes).')
  expect(await store.post({ ...CALL, isBodyOptional: true })).toEqual({ status: 200, text: '' })
  server.script = (_, response) => response.write('a')
  const late = store.post(CALL).catch((error: unknown) => error)
  await until('it is asked', () => server.seen[2])
  await clock.advance(3_000)
  expect(await late).toMatchObject({
    code: 'unavailable',
    message: expect.stringContaining('within 3 s'),
  })
})

test('trusts the given authority, and tells the two mistakes of TLS apart', async () => {
  const authority = await createAuthority()
  const server = createServer(await authority.server(), (_, response) => response.end('ok'))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`
  using trusting = await open({ url, caFile: file('own.pem', authority.ca) })
  expect(await trusting.post(CALL)).toEqual({ status: 200, text: 'ok' })
  using doubting = await open({ url })
  await expect(doubting.post(CALL)).rejects.toMatchObject({ details: { tls: 'untrusted' } })
  await using plain = await StandIn.open(() => {})
  using mistaken = await open({ url: plain.url.replace('http', 'https') })
  await expect(mistaken.post(CALL)).rejects.toThrow('It does not speak TLS')
})
