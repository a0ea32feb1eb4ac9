import { once } from 'node:events'
import { createServer } from 'node:http2'
import type { AddressInfo, Socket } from 'node:net'
import { until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { payload } from '../peers/nacos-connection.ts'
import { NacosSession } from './nacos-session.ts'
import { retried } from './retried.ts'

test('counts each reset, connects again, and repeats the registration', async () => {
  const sockets: Socket[] = []
  /** The number of the connection on which each registration has arrived. */
  const registrations: number[] = []
  const server = createServer().on('connection', (socket: Socket) => sockets.push(socket))
  server.on('stream', (stream) => {
    stream.on('error', () => {})
    stream.on('data', (message: Buffer) => {
      if (message.includes('ConnectionSetup')) return
      if (message.includes('InstanceRequest')) registrations.push(sockets.length)
      if (registrations.length === 1 && sockets.length === 1) sockets[0]?.resetAndDestroy()
      else stream.end(payload('Response', { resultCode: 200 }))
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const target = {
    url: '',
    grpcPort: (server.address() as AddressInfo).port,
    requests: 0,
    failed: 0,
  }
  const session = new NacosSession({
    target,
    address: '127.0.0.1',
    module: 'naming',
    onList() {},
    onSetUp() {},
  })
  onTestFinished(() => {
    session.close()
    server.close()
  })

  await retried(target, () => session.keep(payload('InstanceRequest', {})))
  sockets[1]?.resetAndDestroy()

  await until('it has registered again', () => registrations[2])
  expect([registrations, target.failed]).toEqual([[1, 2, 3], 2])
})

test('does not repeat a request that has failed for another reason', async () => {
  const wrong = retried({ failed: 0 }, () => Promise.reject(new Error('a wrong answer')))
  await expect(wrong).rejects.toThrow('a wrong answer')
})
