/**
 * A node that loses its data. The tags and revisions that clients have stored match nothing in its new
 * catalog.
 *
 * @module
 */

import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { API_BASE } from '@rollcall/protocol'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call } from '../support/http.ts'
import { startServer, type Server } from '../support/spawn-server.ts'
import { EventStream, type SseEvent } from '../support/sse.ts'

const KEY = `${API_BASE}/kv/a`
const SERVICE = `${API_BASE}/services/web`

/** Registers an instance, and returns the tag of its service. */
async function register({ url }: Server, host: string) {
  const body = { addresses: [`http://${host}:80`] }
  await call(`${url}${SERVICE}/instances/a`, { method: 'PUT', body })
  return String((await call(`${url}${SERVICE}`)).headers['etag'])
}

/** Puts a value, and returns its tag and revision. */
async function put({ url }: Server, value: string) {
  expect((await call(`${url}${KEY}`, { method: 'PUT', body: value })).status).toBe(200)
  const { headers } = await call(`${url}${KEY}`)
  const etag = String(headers['etag'])
  await using watch = await watchKeys(url)
  const { id = '' } = await watch.next('all keys', isSnapshot)
  return { etag, revision: etag.replaceAll('"', ''), id }
}

const isSnapshot = ({ event, id }: SseEvent) => event === 'kv-snapshot' && id !== undefined

function watchKeys(url: string, headers: Readonly<Record<string, string>> = {}) {
  return EventStream.open(`${url}${API_BASE}/watch?kv=`, headers)
}

test.each(['memory', 'lmdb'])(
  'tags and revisions of a lost catalog (%s) match nothing in the new one',
  async (engine) => {
    await using folder = await temporaryFolder()
    const start = () => startServer({ data: folder.path, args: ['--engine', engine] })
    const first = await start()
    const kept = await put(first, 'old')
    const serviceTag = await register(first, 'old.example')
    await first.stop()
    for (const name of await readdir(folder.path)) {
      await rm(join(folder.path, name), { recursive: true })
    }

    await using second = await start()
    await put(second, 'new')
    await register(second, 'new.example')
    const headers = { 'if-none-match': serviceTag }
    expect((await call(`${second.url}${SERVICE}`, { headers })).text).toContain('new.example')
    const url = `${second.url}${KEY}`
    const read = await call(url, { headers: { 'if-none-match': kept.etag } })
    expect([read.status, read.text]).toEqual([200, '"new"'])
    const written = await call(`${url}?ifRevision=${kept.revision}`, { method: 'PUT', body: 'x' })
    expect(written.status).toBe(409)
    await using watch = await watchKeys(second.url, { 'last-event-id': kept.id })
    await watch.next('a new snapshot', isSnapshot)
  },
)
