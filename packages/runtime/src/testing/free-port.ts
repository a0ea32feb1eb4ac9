/**
 * Reserves ports for servers whose address must be known before their start, or must outlast a
 * restart.
 *
 * @module
 */

import { createSocket } from 'node:dgram'
import { once, type EventEmitter } from 'node:events'
import { createServer } from 'node:net'

/** Below the dynamic ports, which the system may give to any connection at any time. */
const PORTS = { first: 20_000, count: 12_000 }

/** Processes begin at different ports, so that one rarely meets the last clients of another. */
let next = process.pid * 101

/** Returns a free TCP port on loopback that no other caller gets while this process runs. */
export async function freePort(): Promise<number> {
  for (let tried = 0; tried < PORTS.count; tried += 1) {
    next += 1
    const port = PORTS.first + (next % PORTS.count)
    if (await reservePort(port)) return port
  }
  throw new Error(`None of the ${PORTS.count} ports from ${PORTS.first} is free.`)
}

/** Returns two such ports, 1000 apart, as the clients of Nacos expect them. */
export async function freeNacosPorts(): Promise<{ readonly http: number; readonly grpc: number }> {
  for (;;) {
    const http = await freePort()
    const grpc = http + 1_000
    if (grpc < PORTS.first + PORTS.count && (await reservePort(grpc))) return { http, grpc }
    // The last thousand ports have no partner, and each attempt keeps its port.
    if (grpc >= PORTS.first + PORTS.count) next += 1_000
  }
}

/** The UDP port of the same number is the lock: all processes see it, and it ends with its owner. */
export async function reservePort(port: number): Promise<boolean> {
  const lock = createSocket('udp4').bind(port, '127.0.0.1').unref()
  if ((await listens(lock)) && (await isFree(port))) return true
  lock.close()
  return false
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer((socket) => socket.destroy()).listen(port, '127.0.0.1')
  if (!(await listens(server))) return false
  await once(server.close(), 'close')
  return true
}

function listens(socket: EventEmitter): Promise<boolean> {
  return once(socket, 'listening').then(
    () => true,
    () => false,
  )
}
