/**
 * The targets of checks: one port that answers, and one that hangs. It reports how many requests
 * each has received, and the longest time between two requests for the same path that it answers.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { systemClock } from '@rollcall/runtime'
import { command, listen, report } from '../conversation.ts'

export interface TargetPorts {
  readonly answering: number
  readonly hanging: number
}

export interface TargetCounts {
  readonly answered: number
  readonly hung: number
  readonly longestGapMs: number
}

const ANSWER = 'HTTP/1.1 200 OK\r\ncontent-length: 2\r\nconnection: close\r\n\r\nok'

const lastAtMs = new Map<string, number>()
let counts = { answered: 0, hung: 0, longestGapMs: 0 }

async function serve(onRequest: (socket: Socket, path: string) => void): Promise<number> {
  const server = createServer((socket) => {
    socket.on('error', () => {})
    socket.once('data', (bytes) => onRequest(socket, bytes.toString().split(' ')[1] ?? ''))
  })
  await once(server.listen({ host: '127.0.0.1', port: 0, backlog: 4_096 }), 'listening')
  return (server.address() as AddressInfo).port
}

listen()
const ports: TargetPorts = {
  answering: await serve((socket, path) => {
    const nowMs = systemClock.monotonicMs()
    counts.answered += 1
    counts.longestGapMs = Math.max(counts.longestGapMs, nowMs - (lastAtMs.get(path) ?? nowMs))
    lastAtMs.set(path, nowMs)
    socket.end(ANSWER)
  }),
  hanging: await serve(() => (counts.hung += 1)),
}
report('ports', ports)
await command('begin')
counts = { answered: 0, hung: 0, longestGapMs: 0 }
await command('end')
report('counts', counts)
