import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { systemClock } from '../index.ts'
import { freePort, until } from './index.ts'
import { expect, test } from 'vitest'
import { TcpProxy } from './tcp-proxy.ts'

/** Much longer than data takes on loopback. */
const QUIET_MS = 100

/** An echo server behind a proxy. */
async function setUp() {
  const accepted: Socket[] = []
  const clients: Client[] = []
  const server = createServer((socket) => {
    accepted.push(socket)
    socket.on('error', () => {})
    socket.pipe(socket)
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const proxy = await TcpProxy.open(`127.0.0.1:${(server.address() as AddressInfo).port}`)
  const open = () => {
    const client = new Client(proxy.address)
    clients.push(client)
    return client
  }
  const dispose = async () => {
    await proxy[Symbol.asyncDispose]()
    for (const { socket } of clients) socket.destroy()
    for (const socket of accepted) socket.destroy()
    server.close()
    await once(server, 'close')
  }
  return { proxy, accepted, open, [Symbol.asyncDispose]: dispose }
}

class Client {
  readonly socket: Socket
  received = ''
  hasEnded = false
  isClosed = false

  constructor(address: string) {
    const { hostname, port } = new URL(`tcp://${address}`)
    this.socket = connect({ host: hostname, port: Number(port) })
    this.socket.on('error', () => {})
    this.socket.on('data', (chunk) => {
      this.received += chunk.toString()
    })
    this.socket.once('end', () => {
      this.hasEnded = true
    })
    this.socket.once('close', () => {
      this.isClosed = true
    })
  }

  receives(text: string): Promise<true> {
    return until(`"${text}" came back`, () => this.received.endsWith(text) || undefined)
  }

  closes(): Promise<true> {
    return until('it was closed', () => this.isClosed || undefined)
  }
}

test('forwards data in both directions', async () => {
  await using at = await setUp()
  const client = at.open()
  client.socket.write('hello')
  await client.receives('hello')
  expect(at.proxy.connections).toBe(1)
})

test('forwards more data than any buffer can hold', async () => {
  await using at = await setUp()
  const client = at.open()
  client.socket.write('x'.repeat(20_000_000))
  client.socket.end('the end')
  await client.receives('the end')
  expect(client.received).toHaveLength(20_000_007)
  await client.closes()
  await until('nothing is left', () => at.proxy.connections === 0 || undefined)
})

test('holds all data during a cut and forwards it afterwards', async () => {
  await using at = await setUp()
  const client = at.open()
  client.socket.write('before')
  await client.receives('before')
  at.proxy.cut()
  client.socket.write('during')
  at.accepted[0]?.write('there')
  const late = at.open()
  late.socket.write('late')
  await systemClock.sleep(QUIET_MS, new AbortController().signal)
  expect([client.received, client.isClosed, late.received]).toEqual(['before', false, ''])
  expect(at.accepted).toHaveLength(1)

  at.proxy.mend()
  await client.receives('during')
  expect(client.received).toContain('there')
  await late.receives('late')
})

test('does not forward the end of a connection during a cut', async () => {
  await using at = await setUp()
  const client = at.open()
  client.socket.write('before')
  await client.receives('before')
  at.proxy.cut()
  at.accepted[0]?.destroy()
  await systemClock.sleep(QUIET_MS, new AbortController().signal)
  expect(client.isClosed).toBe(false)
  at.proxy.mend()
  await client.closes()
})

test('delays data and keeps its order', async () => {
  await using at = await setUp()
  const client = at.open()
  const sinceMs = systemClock.monotonicMs()
  for (let n = 0; n < 10; n += 1) {
    at.proxy.delayMs = 60 - n
    client.socket.write(`${n}`)
    await systemClock.sleep(1, new AbortController().signal)
  }
  await client.receives('9')
  expect(client.received).toBe('0123456789')
  expect(systemClock.monotonicMs() - sinceMs).toBeGreaterThan(100)
})

test('breaks all connections', async () => {
  await using at = await setUp()
  const client = at.open()
  client.socket.write('before')
  await client.receives('before')
  at.proxy.breakAll()
  await client.closes()
  const next = at.open()
  next.socket.write('after')
  await next.receives('after')
})

test('closes connections without a target, and while nothing listens there', async () => {
  for (const target of [undefined, `127.0.0.1:${await freePort()}`]) {
    await using proxy = await TcpProxy.open(target)
    await new Client(proxy.address).closes()
  }
})
