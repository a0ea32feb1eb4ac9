import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { soon } from '../../../testing/soon.ts'
import { Endpoint } from './endpoint.ts'
import { METHODS } from './methods.ts'

test('closes a connection to etcd whose TLS handshake stalls, and connects again', async () => {
  const sockets: Socket[] = []
  const silent = createServer((socket) => sockets.push(socket.resume())).listen(0, '127.0.0.1')
  await once(silent, 'listening')
  const url = `https://localhost:${(silent.address() as AddressInfo).port}`
  // gRPC compares deadlines with the real time, which this one never reaches.
  const clock = new FakeClock(Date.UTC(2100, 0))
  const endpoint = new Endpoint({ url, tls: {}, clock })
  onTestFinished(() => {
    endpoint.close()
    silent.close()
    for (const socket of sockets) socket.destroy()
  })
  const options = { timeoutMs: 1, token: undefined }
  const failure = endpoint.call(METHODS.range, { key: Buffer.from('a') }, options).catch(String)
  await soon('the handshake has begun', () => (sockets[0]?.bytesRead ?? 0) > 0)

  await clock.advance(5_000)

  expect(await failure).toContain('UNAVAILABLE')
  await soon('it connects again', () => sockets[0]?.closed === true && sockets.length > 1)
})
