import { randomBytes } from 'node:crypto'
import { gunzipSync } from 'node:zlib'
import { expect, test, vi } from 'vitest'
import { accessText, as, setUpApp, type Answer, type AppHarness } from '../testing/index.ts'
import { Piece } from './shared/answers/pieces.ts'
import { SharedBody } from './shared/answers/shared-body.ts'

const GZIP = { headers: { 'accept-encoding': 'gzip' } }
const CONFIG = 'dataId=app&group=G'

async function put(t: AppHarness, key: string): Promise<string> {
  const text = randomBytes(9_000).toString('hex')
  await t.catalog.catalog.kv.put(key, Buffer.from(text))
  return text
}

const textOf = ({ bytes }: Answer): string => String(gunzipSync(bytes))

/** Counts the different answers, and the pieces that are compressed. */
function count() {
  const answer = vi.spyOn(SharedBody.prototype, 'answer')
  const packed = vi.spyOn(Piece.prototype, 'packed')
  return {
    answers: () => new Set(answer.mock.results.map(({ value }): unknown => value)).size,
    requests: () => answer.mock.calls.length,
    pieces: () => new Set(packed.mock.contexts as Piece[]),
    [Symbol.dispose]: () => {
      for (const spy of [answer, packed]) spy.mockRestore()
    },
  }
}

test.each([
  '/v1/kv/a/?recurse',
  '/v1/kv/a/1',
  '/v1/session/list',
  '/v1/health/service/web',
  '/registry/v1/kv?prefix=a/',
  '/registry/v1/services/web',
  `/nacos/v1/cs/configs?${CONFIG}`,
  `/nacos/v2/cs/config?${CONFIG}`,
  '/nacos/v1/ns/instance/list?serviceName=web',
  '/discovery/fetch?env=default&status=1&appid=web',
  '/eureka/apps',
])('the readers of %s share one answer', async (path) => {
  await using t = await setUpApp({ fronts: ['bilibili', 'eureka', 'consul', 'nacos'] })
  t.registerMany(3)
  await put(t, 'a/1')
  await t.ask(`POST /nacos/v1/cs/configs?${CONFIG}&content=a`)
  using counted = count()
  for (const _ of [1, 2, 3]) expect((await t.ask(`GET ${path}`, GZIP)).status).toBe(200)
  expect([counted.requests(), counted.answers()]).toEqual([3, 1])
})

test('the watchers of several prefixes share one answer for each prefix and protocol', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  for (const key of ['a/1', 'a/2']) await put(t, key)
  const at = t.catalog.catalog.status().viewRevision
  const paths = ['a', 'a/'].flatMap((prefix) => [
    `/v1/kv/${prefix}?recurse&index=${at}`,
    `/registry/v1/kv?prefix=${prefix}&after=${at}&wait=1m`,
  ])
  const waiting = [...paths, ...paths, ...paths].map((path) => t.ask(`GET ${path}`, GZIP))
  await t.untilWaiting(waiting.length)
  using counted = count()
  const text = await put(t, 'a/1')
  const forms = [text, Buffer.from(text).toString('base64')]
  for (const answer of await t.withTurns(Promise.all(waiting))) {
    expect(forms.some((form) => textOf(answer).includes(form))).toBe(true)
  }
  expect([counted.requests(), counted.answers()]).toEqual([waiting.length, paths.length])
})

test.each([
  ['/registry/v1/kv?prefix=a/', (t: AppHarness) => put(t, 'b')],
  ['/v1/catalog/services', (t: AppHarness) => t.register({ service: 'service-0', id: 'b' })],
])('%s keeps its compressed text if only its revision changes', async (path, change) => {
  await using t = await setUpApp({ fronts: ['consul'] })
  await put(t, 'a/1')
  for (let at = 0; at < 100; at += 1) t.register({ service: `service-${at}` })
  using counted = count()
  const before = await t.ask(`GET ${path}`, GZIP)
  await change(t)
  const after = await t.ask(`GET ${path}`, GZIP)
  const revisions = [before, after].map(
    (one) => one.headers['x-consul-index'] ?? /"revision":\d+/.exec(textOf(one))?.[0],
  )
  expect(new Set(revisions).size).toBe(2)
  expect([...counted.pieces()].filter(({ length }) => length > 1_000)).toHaveLength(1)
})

test('a caller gets no answer that was made for other rights or another owner', async () => {
  const rules = (prefix: string) => [{ area: 'keys', prefix, may: 'write' } as const]
  const access = accessText({ wide: rules('a/'), same: rules('a/'), narrow: rules('a/1') })
  await using t = await setUpApp({ fronts: ['consul'], access })
  t.cluster.hidesOthers = true
  for (const key of ['a/1', 'a/2']) await put(t, key)
  const call = { body: { Name: 'leader' }, ...as('wide') }
  const id = String((await t.ask('PUT /v1/session/create', call)).body['ID'])
  await t.ask(`PUT /v1/kv/a/3?acquire=${id}`, as('wide'))
  for (const [path, hidden, other] of [
    ['/v1/kv/a/?recurse', 'a/2', 'narrow'],
    ['/v1/kv/a/?keys', 'a/2', 'narrow'],
    ['/v1/kv/a/2', 'LockIndex', 'narrow'],
    ['/v1/session/list', id, 'same'],
    ['/registry/v1/kv?prefix=a/', 'a/2', 'narrow'],
    ['/registry/v1/kv?prefix=a/', 'leader', 'same'],
  ] as const) {
    const sees = async (token: string) =>
      (await t.ask(`GET ${path}`, as(token))).text.includes(hidden)
    expect([path, await sees('wide'), await sees(other)]).toEqual([path, true, false])
  }
})
