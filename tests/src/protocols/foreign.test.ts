/**
 * bilibili's discovery and the protocols that share its instances, against a real node.
 *
 * @module
 */

import { expect, test } from 'vitest'
import { callJson, serviceUrl } from '../support/http.ts'
import { startServer } from '../support/spawn-server.ts'
import { ask, latestOf, OK, polls, REGISTER } from '../support/bilibili.ts'

test('bilibili: a long poll returns each of two changes, the second with a later timestamp', async () => {
  await using server = await startServer()
  await ask(server, 'POST', REGISTER)
  const first = latestOf(await ask(server, 'GET', polls('0')))
  const waiting = ask(server, 'GET', polls(first))
  const add = (id: string) => ask(server, 'POST', REGISTER.replace('hostname=h', `hostname=${id}`))
  await Promise.all([add('h2'), add('h3'), add('h4'), waiting])
  const last = await ask(server, 'GET', polls(first))
  expect(last.match(/"hostname":"h\d?"/g)).toHaveLength(4)
  expect(BigInt(latestOf(last)) - BigInt(first)).toBeGreaterThanOrEqual(3n)
})

test('all protocols show the same instances, and a cancel through one is visible in all', async () => {
  await using server = await startServer()
  const article = (path: string, body: unknown) =>
    callJson<{ code: number; data?: unknown }>(`${server.url}/api/${path}`, {
      method: 'POST',
      body,
    })
  const who = { env: 'default', appid: 'shop', hostname: 'h' }
  const what = { addrs: ['http://1.1.1.1:80'], status: 1, version: '1' }
  expect(await article('register', { ...who, ...what })).toMatchObject({ code: 200 })
  expect(await article('fetch', { env: 'default', appid: 'shop', status: 1 })).toMatchObject({
    code: 200,
    data: { instances: [{ hostname: 'h', addrs: ['http://1.1.1.1:80'] }] },
  })
  expect(await callJson(serviceUrl(server.url, 'shop'))).toMatchObject({ instances: [{ id: 'h' }] })
  const fetch = 'fetch?env=default&appid=shop&status=1'
  expect(await ask(server, 'GET', fetch)).toContain('"hostname":"h"')
  const cancel = 'cancel?zone=default&env=default&appid=shop&hostname=h'
  expect(await ask(server, 'POST', cancel)).toBe(OK)
  expect(await callJson(serviceUrl(server.url, 'shop'))).toMatchObject({ instances: [] })
  expect(await article('renew', who)).toMatchObject({ code: 404 })
})
