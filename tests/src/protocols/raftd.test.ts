/**
 * raftd's keys, against a real node that is killed in the middle.
 *
 * @module
 */

import { seededRandom } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { curl } from '../support/curl.ts'
import { startServer } from '../support/spawn-server.ts'

test('returns a binary value byte for byte, also after a kill', async () => {
  await using first = await startServer()
  const { http, data } = first
  const key = `${first.url}/key/node01/pic.png`
  const picture = pictureOf(200_000)
  expect(await curl(key, { method: 'PUT', bytes: picture })).toMatchObject({
    status: 200,
    text: '',
  })
  for (const level of ['', '?level=default', '?level=stale', '?level=consistent', '?level=x']) {
    const { status, bytes } = await curl(`${key}${level}`)
    expect([level, status, bytes.equals(picture)]).toEqual([level, 200, true])
  }
  await first.kill9()

  await using second = await startServer({ data, http })
  const { status, bytes } = await curl(key)
  expect([status, bytes.equals(picture)]).toEqual([200, true])
  const native = await curl(`${second.url}/registry/v1/kv/node01/pic.png`)
  expect(native.bytes.equals(picture)).toBe(true)
  for (let time = 0; time < 2; time += 1) {
    expect(await curl(key, { method: 'DELETE' })).toMatchObject({ status: 200, text: '' })
  }
  expect(await curl(key)).toMatchObject({ status: 404, text: '' })
})

/** Bytes that are not valid text. */
function pictureOf(size: number): Buffer {
  const random = seededRandom(8)
  const header = Buffer.from('\u0089PNG\r\n\u001A\n\0\r\n\n', 'latin1')
  return Buffer.concat([header, Uint8Array.from({ length: size }, () => random() * 256)])
}
