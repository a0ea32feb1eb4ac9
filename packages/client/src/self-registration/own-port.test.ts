import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { silentLog } from '@rollcall/runtime'
import { FakeClock, freePort } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { thisHost, type Probe } from './host.ts'
import { OwnPort } from './own-port.ts'

const CARD = 'http://10.0.0.1:80'
const V4 = 'http://127.0.0.1:80'
const V6 = 'http://[::1]:80'

function setUp(probe: Probe, hasRemoteRegistry = false) {
  const warnings: string[] = []
  const log = { ...silentLog, warn: (_: unknown, message: string) => warnings.push(message) }
  const host = { hostname: 'h', address: '10.0.0.1', hasRemoteRegistry, probe }
  return { port: new OwnPort(80, host, log), warnings }
}

test.each([
  [[CARD, V4, V6], CARD],
  [[CARD], CARD],
  [[V4, V6], V4],
  [[V6], V6],
  [[], undefined],
])('a port that answers at %j is found at %s', async (listening: string[], found) => {
  const { port, warnings } = setUp(async (url) => listening.includes(url))
  expect([await port.find(), warnings]).toEqual([found, []])
})

test('finds the card if the program begins to listen on all addresses between two probes', async () => {
  let probes = 0
  const { port } = setUp(async () => (probes += 1) > 1)
  expect(await port.find()).toBe(CARD)
})

test('warns once of loopback if the registry is on another machine', async () => {
  const { port, warnings } = setUp(async (url) => url === V4, true)
  expect([await port.find(), await port.find()]).toEqual([V4, V4])
  expect(warnings).toEqual(['other machines cannot reach this instance'])
})

test('a probe causes no socket error in a server that speaks first', async () => {
  const port = await freePort()
  const url = `http://127.0.0.1:${port}`
  const { probe } = await thisHost(undefined)
  expect(await probe(url, 60_000)).toBe(false)
  await using server = createServer((socket) => socket.write('x'.repeat(1_000_000)))
  await once(server.listen(port, '127.0.0.1'), 'listening')
  const closed = new Promise<boolean>((resolve) => {
    server.once('connection', (socket: Socket) => socket.resume().once('close', resolve))
  })
  expect(await probe(url, 60_000)).toBe(true)
  expect({ hadError: await closed }).toEqual({ hadError: false })
})

test('warns once if the port does not answer for 10 s', async () => {
  const { port, warnings } = setUp(async () => false)
  const clock = new FakeClock()
  void port.findLater(clock, new AbortController().signal)
  await clock.advance(9_999)
  expect(warnings).toEqual([])
  await clock.advance(60_000)
  expect(warnings).toEqual(['other machines cannot reach this instance'])
})
