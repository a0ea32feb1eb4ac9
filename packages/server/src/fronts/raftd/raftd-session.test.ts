import { ERROR_CODES } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { setUpApp } from '../../testing/index.ts'
import { PLAIN_STATUS_OF } from '../shared/plain-status.ts'
import { setUpOnce } from '../../testing/set-up-once.ts'
import { setUpRaftd } from './testing/calls.ts'

// As bash passes them to curl: single quotes preserve backslashes.
const SERVICE_1 =
  'key=nodeinfo&data={\\"http_addr\\":\\"127.0.0.1:9001\\",\\"tcp_addr\\":\\"127.0.0.1:9002\\",\\"node_id\\":1,\\"weight\\":1}'
const SERVICE_2 =
  'key=nodeinfo1&data={\\"http_addr\\":\\"127.0.0.1:9003\\",\\"tcp_addr\\":\\"127.0.0.1:9004\\",\\"node_id\\":2,\\"weight\\":2}'
const FORM = { 'content-type': 'application/x-www-form-urlencoded' }

const unchanged = setUpOnce(() => setUpApp({ fronts: ['raftd'] }))

test("the session of raftd's README", async () => {
  await using s = await setUpRaftd()
  const post = (url: string, body: string) => s.t.ask(`POST ${url}`, { body, headers: FORM })
  const found = async (key: string) => (await post(`/lease/kv/${key}`, 'prefix=/esq/node')).text

  const one = (await s.t.ask('POST /lease/grant?ttl=10&name=/esq/node-1')).text
  const two = (await s.t.ask('POST /lease/grant?ttl=10&name=/esq/node-2')).text
  for (let seconds = 0; seconds < 30; seconds += 3) {
    expect((await post(`/lease/keepalive/${one}`, SERVICE_1)).text).toBe('null')
    expect((await post(`/lease/keepalive/${two}`, SERVICE_2)).text).toBe('null')
    await s.pass(3)
    expect(JSON.parse(await found('nodeinfo'))).toEqual([
      { http_addr: '127.0.0.1:9001', tcp_addr: '127.0.0.1:9002', node_id: 1, weight: 1 },
    ])
    expect(JSON.parse(await found('nodeinfo1'))).toMatchObject([{ node_id: 2, weight: 2 }])
  }

  // The second service stops. After twelve seconds, only the first remains.
  for (let seconds = 0; seconds < 12; seconds += 3) {
    await post(`/lease/keepalive/${one}`, SERVICE_1)
    await s.pass(3)
  }
  expect(await found('nodeinfo1')).toBe('[]')
  expect(JSON.parse(await found('nodeinfo'))).toHaveLength(1)
  expect((await post(`/lease/keepalive/${two}`, SERVICE_2)).status).toBe(404)
})

test('rejects a node that wants to join', async () => {
  await using t = await setUpApp({ fronts: ['raftd'] })
  const body = { httpAddr: '127.0.0.1:8002', raftAddr: '127.0.0.1:8102', id: 'node02' }
  const misspelt = { 'content-type': 'application-type/json' }
  const { status, text } = await t.ask('POST /join', { body, headers: misspelt })
  expect(status).toBe(409)
  expect(JSON.parse(text)).toContain('cannot have other members')
})

test.each<[string, unknown]>([
  ['an empty body', undefined],
  ['invalid JSON', 'id=node02'],
  ['a missing field', { httpAddr: 'a', id: 'b' }],
  ['an additional field', { httpAddr: 'a', raftAddr: 'b', id: 'c', more: 'd' }],
  ['a misspelled field', { httpAddr: 'a', raftAddr: 'b', ID: 'c' }],
  ['a field that is not a string', { httpAddr: 'a', raftAddr: 'b', id: 1 }],
  ['a list', ['a', 'b', 'c']],
])('returns 400 for a join with %s', async (_what, body) => {
  const t = await unchanged()
  const { status, text } = await t.ask('POST /join', { ...(body !== undefined && { body }) })
  expect([status, text]).toEqual([400, 'null'])
})

test('requires the token', async () => {
  await using t = await setUpApp({ fronts: ['raftd'], token: 'secret' })
  const { status, headers } = await t.ask('GET /key/a')
  expect([status, headers['www-authenticate']]).toEqual([401, 'Bearer realm="rollcall"'])
})

test('every error code has an error status', () => {
  for (const code of ERROR_CODES) expect([code, PLAIN_STATUS_OF[code] >= 400]).toEqual([code, true])
})
