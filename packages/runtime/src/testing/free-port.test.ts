import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { expect, test } from 'vitest'
import { freePort, reservePort } from './free-port.ts'

test('a port stays reserved before and after its server runs', async () => {
  const port = await freePort()
  expect(await reservePort(port)).toBe(false)
  const server = createServer().listen(port, '127.0.0.1')
  await once(server, 'listening')
  await once(server.close(), 'close')
  expect(await reservePort(port)).toBe(false)
})

test('the port of another server is not free', async () => {
  await using server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  expect(await reservePort((server.address() as AddressInfo).port)).toBe(false)
})
