/** A node that may open few files. */

import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call, instanceUrl } from '../support/http.ts'
import { Crowd } from '../support/crowd.ts'
import { registerAt } from '../support/fleet.ts'
import { startServer } from '../support/spawn-server.ts'

const FILES = 512
/** 512 files, without 128 for the node, are 384 connections; three quarters of them may wait. */
const CONNECTIONS = 384
const WATCHERS = 288
const PROBE = 'GET /healthz HTTP/1.1\r\nhost: localhost\r\n\r\n'
const WATCH = 'GET /registry/v1/watch?service=shop HTTP/1.1\r\nhost: x\r\n\r\n'

test('accepts heartbeats while more watchers connect than it may open files', async () => {
  await using server = await startServer({ openFilesMax: FILES })
  expect(server.stderr.join('\n')).toContain('may open only 512 files')
  await registerAt(server.url, { service: 'shop', ids: ['a'] })

  using crowd = await Crowd.open(server.url, 350, () => WATCH)
  await crowd.allReceive(/^HTTP\/1\.1 (200|429) /)
  const refused = crowd.sockets.filter(({ received }) => received.startsWith('HTTP/1.1 429'))
  expect(refused).toHaveLength(350 - WATCHERS)
  using more = await Crowd.open(server.url, 350, () => WATCH)
  await more.allClosed()

  const heartbeat = `${instanceUrl(server.url, 'shop', 'a')}/heartbeat`
  expect((await call(heartbeat, { method: 'POST' })).status).toBe(204)
})

test('accepts heartbeats and probes while a client leaves more idle connections than it may open files', async () => {
  await using server = await startServer({ openFilesMax: FILES })
  await registerAt(server.url, { service: 'shop', ids: ['a'] })

  using crowd = await Crowd.open(server.url, 600, (at) => (at % 2 === 0 ? PROBE : ''))
  await until('the surplus is closed', () => crowd.endedCount >= 600 - CONNECTIONS || undefined)

  const heartbeat = `POST ${new URL(instanceUrl(server.url, 'shop', 'a')).pathname}/heartbeat HTTP/1.1\r\nhost: localhost\r\n\r\n`
  using others = await Crowd.open(server.url, 20, (at) => (at % 2 === 0 ? PROBE : heartbeat))
  await others.allReceive(/^HTTP\/1\.1 20[04] /)
})
