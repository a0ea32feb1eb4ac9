import { expect, test } from 'vitest'
import { setUpApp } from '../../testing/index.ts'
import { A, bodyOf, callsOf, encoded } from './testing/calls.ts'

const WRITTEN =
  '{ "v": 1.10, "id": 12345678901234567890, "e": 1e3, "on": true, "no": null, "in": {"a": [1.0, "x, }"]}, "q": "\\"1.0\\\\" }'
const KEPT = {
  v: '1.10',
  id: '12345678901234567890',
  e: '1e3',
  on: 'true',
  no: '',
  in: '{"a":[1.0,"x, }"]}',
  q: '"1.0\\',
}
const INSTANCE = 'GET /services/a/instances/h?env=e'
const MULTIPART = { 'content-type': 'multipart/form-data; boundary=X' }

const part = (name: string, value: string, more = '') =>
  `--X\r\nContent-Disposition: form-data; name="${name}"${more}\r\n\r\n${value}\r\n`
const PARTS = Object.entries(A).reduce(
  (text, [name, value]) => text + part(name, String(value)),
  '',
)

test('a gateway polls and fetches 1,500 apps with names of 40 characters', async () => {
  await using t = await setUpApp({ fronts: ['bilibili'] })
  const { url } = await t.listen()
  const { post } = callsOf(t)
  const appid = Array.from({ length: 1_500 }, (_, at) => `${at}.`.padEnd(40, 'x'))
  const last = appid.at(-1) ?? ''
  const times = appid.map(() => '1700000000000000000')
  const query = encoded({ env: 'e', hostname: 'c', status: '1', appid, latest_timestamp: times })
  const get = async (path: string) =>
    bodyOf({ text: await (await fetch(`${url}/discovery/${path}?${query}`)).text() })

  const polled = get('polls')
  await Promise.race([polled, t.untilWaiting(1)])
  await post('register', { ...A, appid: last })
  await t.clock.advance(0)

  expect(query.length).toBeGreaterThan(120_000)
  expect(Object.keys((await polled).data)).toEqual([last])
  expect((await polled).error?.['-404']).toHaveLength(1_499)
  expect(Object.keys((await get('fetchs')).data)).toEqual([last])
})

test.each([
  [
    'a form',
    encoded({ ...A, version: '1.10', metadata: WRITTEN }),
    'application/x-www-form-urlencoded',
  ],
  [
    'JSON',
    `${JSON.stringify(A).slice(0, -1)},"version":1.10,"metadata":${WRITTEN}}`,
    'application/json',
  ],
  [
    'a multipart form',
    `${PARTS}${part('version', '1.10')}${part('metadata', WRITTEN, '; filename="m.json"')}--X--\r\n`,
    MULTIPART['content-type'],
  ],
])('numbers in %s stay as written', async (_what, body, type) => {
  await using t = await setUpApp({ fronts: ['bilibili'] })
  const { url } = await t.listen()
  const headers = { 'content-type': type }
  await (await fetch(`${url}/discovery/register`, { method: 'POST', headers, body })).text()
  const { version, metadata } = (await t.api(INSTANCE)).body
  expect({ version, metadata }).toEqual({ version: '1.10', metadata: KEPT })
})

test.each([
  ['without its end', PARTS],
  ['that ends in a header', `${PARTS}--X\r\nContent-Dis`],
  ['with another boundary', `${PARTS}--X--\r\n`.replaceAll('--X', '--Y')],
])('refuses a multipart form %s', async (_what, body) => {
  await using t = await setUpApp({ fronts: ['bilibili'] })
  const answer = await t.ask('POST /discovery/register', { body, headers: MULTIPART })
  expect(answer.text).toContain('"code":-400,"message":"The form cannot be read')
  expect((await t.api(INSTANCE)).status).toBe(404)
})
