import { Socket } from 'node:net'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { recordingLog } from '../../testing/observers/recording-log.ts'
import { ConnectionRoom, type ConnectionRoomOptions } from './connection-room.ts'

/** Returns a room in which every connection is busy. */
function setUp(max: number) {
  const { log, lines } = recordingLog()
  const counter = { inc() {} }
  const metrics = { closedConnections: { refused: counter, displaced: counter } }
  const options = { max, log, clock: new FakeClock(), metrics }
  const room = new ConnectionRoom(options as unknown as ConnectionRoomOptions)
  const sockets: Socket[] = []
  const open = (from: string) => {
    const socket = Object.defineProperty(new Socket(), 'remoteAddress', { value: from })
    sockets.push(socket)
    return room.admit(socket, () => 'busy', 1)
  }
  const close = (at: number) => sockets[at]?.destroy().emit('close')
  const remaining = () =>
    sockets.flatMap((one) => (one.destroyed ? [] : one.remoteAddress)).join('')
  return { lines, open, close, remaining }
}

test('the address with the most busy connections gives way, until the shares are even', () => {
  const { lines, open, remaining } = setUp(7)
  for (const from of 'aaaaabb') open(from)
  expect(['c', 'c', 'c'].map(open)).toEqual([true, true, false])
  expect(remaining()).toBe('aaabbcc')
  expect(lines.at(-1)).toMatch(/^warn: refused a connection .*already has 7 connections.*"c"/)
})

test('another address gives way after the largest has closed its connections', () => {
  const { open, close, remaining } = setUp(7)
  for (const from of 'aaaabbb') open(from)
  for (const at of [0, 1, 2]) close(at)
  for (const from of 'cdef') open(from)
  expect(remaining()).toBe('abbcdef')
})
