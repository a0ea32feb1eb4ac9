/**
 * Long uploads: a slow restore is not aborted, and a client that is still sending receives the reason of a rejection.
 *
 * @module
 */

import { once } from 'node:events'
import { request, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { API_BASE, type Problem } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { curl } from '../support/curl.ts'
import { call } from '../support/http.ts'
import { startServer } from '../support/spawn-server.ts'

/** Shortens the time that a request has to arrive, 30 s, in the process of a node. */
const HURRY = `
  import http from 'node:http'
  import { syncBuiltinESMExports } from 'node:module'
  const { createServer } = http
  const limits = { headersTimeout: 500, requestTimeout: 500, connectionsCheckingInterval: 50 }
  http.createServer = (options, ...others) => createServer({ ...options, ...limits }, ...others)
  syncBuiltinESMExports()
`
const HURRIED = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(HURRY)}` }

test('the upload of a restore may take longer than other requests', async () => {
  await using server = await startServer({ env: HURRIED })
  const base = `${server.url}${API_BASE}`
  await call(`${base}/kv/a`, { method: 'PUT', body: 'kept' })
  const backup = (await call(`${base}/backup`)).text
  await call(`${base}/kv/a`, { method: 'PUT', body: 'lost' })

  const headers = { 'content-length': backup.length }
  const restoring = request(`${base}/restore`, { method: 'POST', headers, agent: false })
  const restored = once(restoring, 'response') as Promise<[IncomingMessage]>
  restoring.write(backup.slice(0, 40))
  // A request that began later has timed out, so the restore has also exceeded the usual limit.
  const late = request(`${base}/kv/b`, { method: 'PUT', headers, agent: false })
  const refused = once(late, 'response') as Promise<[IncomingMessage]>
  late.write('b')
  expect((await refused)[0].statusCode).toBe(408)
  restoring.end(backup.slice(40))
  expect((await restored)[0].statusCode).toBe(200)
  expect((await call(`${base}/kv/a`)).text).toBe('"kept"')
})

const UPLOAD = Buffer.alloc(50 * 1_024 * 1_024, 'x')

/** Sends the whole upload, with its length or in chunks. Rejects when the connection breaks. */
async function upload(url: string, headers: Readonly<Record<string, string>>) {
  const sending = request(url, { method: 'PUT', headers, agent: false })
  const closed = once(sending, 'close')
  sending.end(UPLOAD)
  const [answer] = (await once(sending, 'response')) as [IncomingMessage]
  const [body] = await Promise.all([text(answer), closed])
  return { status: answer.statusCode, text: body }
}

test('clients that upload 50 MB to a route that rejects it receive the reason', async () => {
  await using open = await startServer()
  await using closed = await startServer({ args: ['--token', 'correct-horse-battery'] })
  const refusals: readonly [url: string, status: number][] = [
    [`${open.url}${API_BASE}/kv/a`, 413],
    [`${open.url}${API_BASE}/services/web/instances/a`, 413],
    [`${closed.url}${API_BASE}/kv/a`, 401],
    [`${closed.url}/api/v1/restore`, 401],
  ]
  const json = { 'content-type': 'application/json' }
  for (const [url, status] of refusals) {
    const answers = [
      await upload(url, { ...json, 'content-length': String(UPLOAD.length) }),
      await upload(url, { ...json, 'transfer-encoding': 'chunked' }),
    ]
    for (const answer of answers) {
      expect([url, answer.status]).toEqual([url, status])
      expect(JSON.parse(answer.text) as Problem).toMatchObject({ status })
    }
    // Its content type is that of a form.
    const byCurl = await curl(url, { method: 'PUT', bytes: UPLOAD })
    expect([url, byCurl.status]).toEqual([url, url.includes('/instances/') ? 415 : status])
    expect(JSON.parse(byCurl.text) as Problem).toMatchObject({ status: byCurl.status })
  }
})
