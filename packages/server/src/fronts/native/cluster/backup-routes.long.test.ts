import { once } from 'node:events'
import { request as httpRequest, type IncomingMessage } from 'node:http'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { BACKUPS_AT_ONCE } from '../../../catalog/limits.ts'
import { gathered } from '../../../testing/catalog/backup-files.ts'
import { setUpApp, type Answer } from '../../../testing/index.ts'
import { put, VALUE, WAIT } from '../testing/backup-content.ts'

test('a slow client gets the whole backup, and a disconnected one frees its slot', async () => {
  await using t = await setUpApp()
  for (let at = 0; at < 30; at += 1) await put(t, `large/${at}`, VALUE)
  const { url } = await t.listen()
  const readers = await Promise.all(
    Array.from({ length: BACKUPS_AT_ONCE }, async () => {
      const request = httpRequest(`${url}/registry/v1/backup`, { agent: false }).end()
      const [response] = (await once(request, 'response')) as [IncomingMessage]
      return response
    }),
  )
  const refused = await t.api('GET /backup')
  expect([refused.status, refused.body['code']]).toEqual([503, 'unavailable'])
  for (const reader of readers.slice(1)) {
    reader.on('error', () => {})
    reader.destroy()
  }
  const isServed = async () => {
    const next: Answer = await t.api('GET /backup')
    return next.status === 200 || undefined
  }
  await until('a place is free', isServed, WAIT)
  const [slow] = readers
  const whole = slow ? await gathered(slow) : Buffer.alloc(0)
  expect(whole.toString().trimEnd().split('\n')).toHaveLength(32)
  expect(whole.toString()).toMatch(/\{"end":true,"count":30,.*\}\n$/)
})
