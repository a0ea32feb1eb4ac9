import { once } from 'node:events'
import { createServer as createHttpServer, type IncomingMessage } from 'node:http'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { systemClock } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { dial, soon } from '../testing/index.ts'
import { CatchUp } from './catch-up.ts'
import { FastConnections } from './fast-connections.ts'

const BODY = Array.from({ length: 20_000 }, (_, at) => at).join()
const REQUEST = `PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: ${BODY.length}\r\n\r\n${BODY}`

test('keeps the order of an upload whose first parts have waited for the hand-over', async () => {
  const clock = new FakeClock()
  const catchUp = new CatchUp({ clock, sinceStallMs: () => 0 })
  const connections = new FastConnections(() => undefined, catchUp)
  const parser = createHttpServer()
  await using server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const accepted = once(server, 'connection')
  await using wire = await dial((server.address() as AddressInfo).port)
  const [socket] = (await accepted) as [Socket]
  connections.serve(socket, () => {
    parser.emit('connection', socket)
    socket.resume()
  })
  const send = async (from: number, to: number) => {
    wire.send(REQUEST.slice(from, to))
    await soon('the part has arrived', () => socket.bytesRead === to)
  }
  // The first part makes the parser pause, while the second waits in the socket.
  await send(0, 30_000)
  await send(30_000, 30_201)
  const asked = once(parser, 'request')
  await clock.advance(0)
  const [request] = (await asked) as [IncomingMessage]
  wire.send(REQUEST.slice(30_201))
  // Two turns of the event loop, in which the parser may read from the system.
  for (const _ of [1, 2]) await systemClock.sleep(0, new AbortController().signal)
  expect((await text(request)) === BODY).toBe(true)
  socket.destroy()
})
