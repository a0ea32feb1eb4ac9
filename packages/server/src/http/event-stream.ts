/**
 * Server-sent events (WHATWG HTML standard, "Server-sent events").
 *
 * @module
 */

import type { Writable } from 'node:stream'
import type { RegistryError } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { FastifyReply } from 'fastify'
import { whenExpired } from './callers/expiries.ts'
import { waitOnPurpose } from './order/request-order.ts'

/** How often a stream sends a `ping`, so that the client detects a dead connection. */
export const PING_MS = 15_000

/** The first bytes of a stream, with the delay before a client reconnects. */
export const PREAMBLE = Buffer.from('retry: 1000\n\n')

const BYE = frame('bye', { reason: 'shutting_down' })

/**
 * Ends a stream because of `reason`. If the node is shutting down, it sends `bye` first. For any
 * other reason it destroys the connection, since the node needs the memory at once.
 */
export function endStream(raw: Writable, reason: RegistryError): void {
  if (reason.code === 'shutting_down') raw.end(BYE)
  else raw.destroy()
}

/** Encodes an event without an id. */
export function frame(event: string, data: unknown): Buffer {
  return frameOf(event, JSON.stringify(data))
}

/** Encodes an event from JSON, which must not contain line breaks. */
export function frameOf(event: string, json: string): Buffer {
  return Buffer.from(`event: ${event}\ndata: ${json}\n\n`)
}

/** Encodes the id of an event, from which a client may resume. */
export function idLine(token: string): Buffer {
  return Buffer.from(`id: ${token}\n`)
}

/** Sends the headers of a stream and takes the connection over from the framework. */
export function openEventStream(
  reply: FastifyReply,
  headers: Readonly<Record<string, string>>,
): void {
  waitOnPurpose(reply.raw)
  reply.hijack()
  reply.raw.writeHead(200, {
    'content-type': 'text/event-stream; charset=utf-8',
    'cache-control': 'no-store',
    'x-accel-buffering': 'no',
    ...headers,
  })
  reply.raw.socket?.setNoDelay(true)
  // When the token expires, end the stream without `bye`, since the client may return to this node.
  // Writing an event after the end fails, and the event is dropped.
  whenExpired(reply.raw, () => reply.raw.on('error', () => {}).end())
}

/** Calls `ping` every `PING_MS`, until the returned function is called. */
export function keepPinging(clock: Pick<Clock, 'after'>, ping: () => void): () => void {
  const next = (): void => {
    cancel = clock.after(PING_MS, next)
    ping()
  }
  let cancel = clock.after(PING_MS, next)
  return () => cancel()
}
