/**
 * Recorded requests and responses of the systems that Rollcall replaces, against a real node.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { startServer } from '../support/spawn-server.ts'
import { ask, POLL_MS, latestOf, OK, polls, REGISTER } from '../support/bilibili.ts'

const NOT_MODIFIED = '{"code":-304,"message":"-304","ttl":1}'

test('bilibili: registers, polls, and polls again with the returned timestamp', async () => {
  await using server = await startServer()
  expect(await ask(server, 'POST', REGISTER)).toBe(OK)
  const first = await ask(server, 'GET', polls('0'))
  const digits = latestOf(first)
  expect(digits).toMatch(/^\d{19}$/)
  expect(first.replace(/\[\{.*?\}\]/, '[…]')).toBe(
    `{"code":0,"data":{"a":{"instances":{"z":[…]},"latest_timestamp":${digits}}},"error":{"-404":["b"]},"message":"0"}`,
  )
  expect(first).toContain('"hostname":"h","addrs":["http://1.1.1.1:80"]')
  const startMs = systemClock.monotonicMs()
  expect(await ask(server, 'GET', polls(digits))).toBe(NOT_MODIFIED)
  expect(systemClock.monotonicMs() - startMs).toBeGreaterThan(POLL_MS - 1_000)
})

test('bilibili: renewals of unknown instances, and from a peer that is behind or ahead', async () => {
  await using server = await startServer()
  const renew = 'renew?zone=z&env=e&appid=a&hostname=h'
  expect(await ask(server, 'POST', renew)).toMatch(/^\{"code":-404,"message":"-404","ttl":1/)
  await ask(server, 'POST', REGISTER)
  expect(await ask(server, 'POST', renew)).toMatch(/^\{"code":0,/)
  const behind = await ask(server, 'POST', `${renew}&replication=true&dirty_timestamp=1`)
  expect(behind).toMatch(/^\{"code":-409,.*"data":\{.*"hostname":"h"/)
  const ahead = `${renew}&replication=true&dirty_timestamp=9000000000000000000`
  expect(await ask(server, 'POST', ahead)).toMatch(/^\{"code":-404,/)
})
