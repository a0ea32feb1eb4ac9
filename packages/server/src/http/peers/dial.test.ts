import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { expect, test } from 'vitest'
import { soon } from '../../testing/index.ts'
import { ID_TAKEN_MS } from './constants.ts'
import { drive, startNode } from './testing/set-up.ts'

test('reports a process that accepts the connection, and that it has disappeared', async () => {
  await using a = await startNode({ node: 'a' })
  const sockets: Socket[] = []
  const busy = createServer((socket) => sockets.push(socket)).listen(0, '127.0.0.1')
  await once(busy, 'listening')
  const address = `127.0.0.1:${(busy.address() as AddressInfo).port}`
  await a.connect(address)
  await soon('it is reached', () => a.events.reached.length === 1)
  const driver = drive(a.clock)
  await soon('it is dialled again, because it did not answer', () => sockets.length > 1)
  expect(a.events.reached.filter(([, isReached]) => !isReached)).toEqual([])
  busy.close()
  for (const socket of sockets) socket.destroy()
  await soon('it is unreachable', () => a.events.reached.at(-1)?.[1] === false)
  driver.stop()
  expect([a.events.reached[0], a.events.refused]).toEqual([[address, true], []])
})

test('reports after some seconds of refusals that another node has its id', async () => {
  await using b = await startNode({ node: 'b', takenAt: '10.0.0.2:7070' })
  await using a = await startNode({ node: 'a' })
  await a.connect(b.address)
  await soon('it is refused', () => a.events.refused.length === 1)
  expect([a.events.idTaken, b.events.accepted, b.events.counted]).toEqual([[], [], ['id_taken']])
  expect(a.events.refused[0]?.[1]).toContain('--id')
  const driver = drive(a.clock)
  await soon('it gives up', () => a.events.idTaken.length > 0)
  driver.stop()
  expect(a.events.idTaken[0]).toBe('10.0.0.2:7070')
})

test('opens no channel to a second process with the id of a peer, and does not blame its own id', async () => {
  await using b = await startNode({ node: 'b' })
  await using a = await startNode({ node: 'a', takenAt: '10.0.0.2:7070' })
  await a.connect(b.address)
  await soon('it refuses', () => a.events.refused.length === 1)
  const untilMs = a.clock.monotonicMs() + ID_TAKEN_MS
  const refusals = () => a.events.counted.filter((reason) => reason === 'id_taken').length
  const driver = drive(a.clock)
  await soon('a refused node would give up', () => a.clock.monotonicMs() > untilMs)
  const before = refusals()
  await soon('it refuses again', () => refusals() > before)
  driver.stop()
  expect([a.events.connected, a.events.idTaken]).toEqual([[], []])
})
