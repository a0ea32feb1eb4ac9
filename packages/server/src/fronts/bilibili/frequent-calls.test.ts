/** The fast path answers the requests of real clients, and as the routes do. */

import { request } from 'undici'
import { expect, test } from 'vitest'
import { setUpApp } from '../../testing/index.ts'
import { FORM } from './testing/calls.ts'

const GO = { 'user-agent': 'Go-http-client/1.1', 'accept-encoding': 'gzip' }
const GO_FORM = { ...GO, ...FORM }
const JAVA_FORM = {
  'user-agent': 'Apache-HttpClient/4.5.13 (Java/1.8.0_292)',
  'content-type': 'application/x-www-form-urlencoded; charset=UTF-8',
  'accept-encoding': 'gzip,deflate',
}
const BRPC = { 'user-agent': 'brpc/1.0 curl/7.0', accept: '*/*' }
const JSON_BODY = { ...GO, 'content-type': 'application/json' }
const KEY = 'appid=web&env=prod&hostname=a&region=sh&zone=z1'
/** Long enough for compression. */
const METADATA = encodeURIComponent(JSON.stringify({ note: 'é'.repeat(600) }))
const FACTS = `addrs=http%3A%2F%2F10.1.1.1%3A80&metadata=${METADATA}&status=1&version=1+2`
const FETCH = 'appid=web&env=prod&status=1'
const ARTICLE = { env: 'prod', appid: 'api', hostname: 'a', addrs: ['http://h:1'], status: 1 }
const OF_CONNECTION = new Set(['date', 'connection', 'keep-alive'])

type Step = readonly [
  parser: 'fast' | 'framework',
  line: string,
  headers: Readonly<Record<string, string>>,
  body?: string,
]

const STEPS: readonly Step[] = [
  ['fast', `GET /discovery/fetch?${FETCH}`, GO],
  ['framework', 'POST /discovery/renew', GO_FORM, KEY],
  ['framework', 'POST /discovery/register?callback=a(', GO_FORM, `${FACTS}&${KEY}`],
  ['fast', `GET /discovery/fetchs?${FETCH}`, GO],
  ['fast', 'POST /discovery/register', GO_FORM, `${FACTS}&${KEY}`],
  ['fast', `POST /discovery/register?${FACTS}&${KEY}`, GO],
  ['fast', 'POST /discovery/renew', GO_FORM, KEY],
  ['fast', 'POST /discovery/renew', JAVA_FORM, KEY],
  ['fast', `POST /discovery/renew?${KEY}&callback=show`, BRPC],
  ['fast', `GET /discovery/fetch?${FETCH}`, GO],
  ['fast', `GET /discovery/fetch?${FETCH}`, {}],
  ['fast', `GET /discovery/fetch?${FETCH}`, BRPC],
  ['fast', `GET /discovery/fetch?${FETCH}&callback=show`, GO],
  ['framework', `GET /discovery/fetch?${FETCH}&callback=a(`, GO],
  ['fast', `GET /discovery/fetchs?${FETCH}&appid=other`, GO],
  ['fast', 'POST /discovery/set', GO_FORM, `${KEY}&status=2`],
  ['fast', `GET /discovery/fetch?${FETCH}`, GO],
  ['fast', 'POST /discovery/cancel', GO_FORM, KEY],
  ['fast', `GET /discovery/fetch?${FETCH}`, GO],
  ['fast', 'POST /api/register', JSON_BODY, JSON.stringify(ARTICLE)],
  ['fast', 'POST /api/renew', JSON_BODY, JSON.stringify(ARTICLE)],
]

test('the life of an instance has the same answers on the fast path and on the routes', async () => {
  await using fast = await setUpApp({ fronts: ['bilibili', 'article'] })
  await using routes = await setUpApp({ fronts: ['bilibili', 'article'] })
  const { url } = await fast.listen()
  let parser: Step[0]
  fast.app.server.prependListener('request', () => {
    parser = 'framework'
  })
  for (const [wanted, line, headers, body] of STEPS) {
    const [method = '', path = ''] = line.split(' ')
    parser = 'fast'
    const got = await request(url + path, { method, headers, body: body ?? null })
    const bytes = Buffer.from(await got.body.arrayBuffer())
    const routed = await routes.ask(line, { headers, body })
    expect([line, parser, got.statusCode, textsOf(got.headers), bytes]).toEqual([
      line,
      wanted,
      routed.status,
      textsOf(routed.headers),
      routed.bytes,
    ])
  }
})

function textsOf(headers: object): Record<string, string> {
  const own = Object.entries(headers).filter(([name]) => !OF_CONNECTION.has(name))
  return Object.fromEntries(own.map(([name, value]) => [name, String(value)]))
}
