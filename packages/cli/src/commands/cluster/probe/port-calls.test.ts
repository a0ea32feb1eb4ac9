import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { systemClock } from '@rollcall/runtime'
import { freePort, until } from '@rollcall/runtime/testing'
import { setUpApp, setUpNacosGrpc } from '@rollcall/server/testing'
import { expect, onTestFinished, test } from 'vitest'
import { askOverTcp, askOverUdp, checkGrpc, type PortCall } from './port-calls.ts'

function at(port: number, withinMs: number = 30_000): PortCall {
  return { host: '127.0.0.1', port, clock: systemClock, withinMs }
}

test('tells a ready gRPC port from one that is not ready, and from an HTTP port', async () => {
  await using t = await setUpApp()
  await using grpc = await setUpNacosGrpc(t)
  const check = (port: number) => t.withTurns(checkGrpc(at(port), 'http'))
  expect(await check(grpc.port)).toEqual({ kind: 'answered' })
  expect((await check((await t.listen()).port)).kind).toMatch(/silent|wrong/)
  t.readiness.block('instances', 'loading instances')
  expect(await check(grpc.port)).toMatchObject({ kind: 'unready' })
})

test('names the error of a closed port', async () => {
  const call = at(await freePort())
  const refused = { kind: 'silent', reason: 'ECONNREFUSED' }
  expect([await askOverTcp(call, 'rollcall'), await checkGrpc(call, 'http')]).toEqual([
    refused,
    refused,
  ])
})

test('closes the connection to a gRPC port that never finishes the TLS handshake', async () => {
  let hasEnded = false
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.resume().on('end', () => {
      hasEnded = true
      socket.end()
    })
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  expect(await checkGrpc(at(port, 200), 'https')).toMatchObject({ kind: 'silent' })
  await until('the connection has ended', () => hasEnded || undefined)
})

test('gives up on a silent UDP port, and does not accept any datagram as an answer', async () => {
  const socket = createSocket('udp4').bind(0, '127.0.0.1')
  onTestFinished(() => void socket.close())
  await once(socket, 'listening')
  const { port } = socket.address()
  expect(await askOverUdp(at(port, 50), 'rollcall')).toMatchObject({ kind: 'silent' })
  socket.on('message', (_, from) => socket.send('hello', from.port, from.address))
  expect(await askOverUdp(at(port), 'rollcall')).toMatchObject({ kind: 'wrong' })
})
