import { expect, test } from 'vitest'
import { PEER_VERSION } from '../../instances/index.ts'
import { soon } from '../../testing/index.ts'
import { Handshake } from './handshake.ts'
import { acceptRaw, dialRaw, startNode, type RawSocket } from './testing/set-up.ts'

const OPEN = { secret: undefined, isSecretRequired: false }
const OTHER = { node: 'b', zone: 'z1', inc: 1, address: 'b:1', version: PEER_VERSION }

test('connects to a busy node that needs four seconds for each step of the handshake', async () => {
  const handshake = new Handshake('accepter', OTHER, OPEN)
  await using accepter = await acceptRaw(() => {})
  await using a = await startNode({ node: 'a' })
  await a.connect(accepter.address)
  for (const at of [0, 1]) {
    await soon('the message has arrived', () => accepter.connections[0]?.received[at] !== undefined)
    await a.clock.advance(4_000)
    const { socket, received } = accepter.connections[0] as RawSocket
    const step = handshake.take(received[at] ?? '')
    if (step.kind !== 'refuse') socket.send(step.text ?? '')
  }
  await soon('a is connected', () => a.events.connected.length + a.events.refused.length > 0)
  expect([a.events.refused, accepter.connections.length]).toEqual([[], 1])
})

test('does not count its own stall against the handshake of a peer', async () => {
  await using b = await startNode({ node: 'b' })
  const client = await dialRaw(b.address)
  b.clock.stall(8_000)
  await b.clock.advance(0)
  client.socket.send(new Handshake('dialler', { ...OTHER, node: 'a' }, OPEN).greeting())
  await soon('b has reacted', () => client.received.length > 0 || client.code() !== undefined)
  expect(client.code()).toBeUndefined()
  client.socket.terminate()
})
