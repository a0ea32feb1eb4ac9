import { Socket } from 'node:net'
import { expect, test } from 'vitest'
import { joinBatch, writeBatch } from './write-batch.ts'

test('holds at most eight answers that are not counted as unread yet', () => {
  const sockets = Array.from({ length: 9 }, () => new Socket())
  const checked: number[] = []

  for (const [at, socket] of sockets.entries()) joinBatch(socket, () => checked.push(at))

  expect(checked).toEqual([0, 1, 2, 3, 4, 5, 6, 7])
  expect(sockets.map((socket) => socket.writableCorked)).toEqual([0, 0, 0, 0, 0, 0, 0, 0, 1])
  writeBatch()
  expect(checked).toHaveLength(9)
})
