/**
 * Serves watches to a browser's `EventSource`, which reconnects when a stream ends but gives up
 * after any other answer, even a 503. So a node that cannot serve the watch yet still answers with
 * a stream. That stream either stays open while the node starts, or ends at once and tells the
 * browser when to reconnect.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import { HEADERS, RegistryError } from '@rollcall/protocol'
import { allOf } from '@rollcall/runtime'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { endStream, keepPinging, openEventStream, PREAMBLE } from '../../../http/event-stream.ts'
import { isFromBrowser } from '../../../security/index.ts'
import { RETRY_AFTER_S } from '../../../http/problem.ts'
import { sizeOfStream } from '../../../http/waiters.ts'
import { whenGone } from '../../../http/when-gone.ts'
import type { FrontOptions } from '../../shared/front.ts'

export interface Exchange {
  readonly request: Pick<FastifyRequest, 'raw' | 'operations'>
  readonly reply: FastifyReply
}

const COMMENT = ': this node is starting\n\n'

/**
 * Whether a request comes from an `EventSource`. The SDK does not count: it identifies itself even
 * in a browser, and tries the next server after a 503.
 */
export function isEventSource(headers: IncomingHttpHeaders): boolean {
  const acceptsEvents = headers.accept?.includes('text/event-stream') === true
  return acceptsEvents && headers[HEADERS.client] === undefined && isFromBrowser(headers)
}

/** Calls `watch` once the node is ready, and turns temporary failures into a stream that ends. */
export async function watchWhenReady(
  options: FrontOptions,
  exchange: Exchange,
  watch: () => Promise<void>,
): Promise<void> {
  const { reply } = exchange
  try {
    if (options.readiness.isReady || (await untilReady(options, exchange))) await watch()
  } catch (error) {
    const retryAfterS = error instanceof RegistryError ? RETRY_AFTER_S[error.code] : undefined
    // If the stream is already open, it is too late to send a status. The client gets the status of
    // a permanent failure when it reconnects.
    if (retryAfterS === undefined && !reply.raw.headersSent) throw error
    openStream(options, reply)
    reply.raw.end(`retry: ${(retryAfterS ?? 1) * 1_000}\n\n`)
  }
}

/** Keeps a stream open until the node is ready. Resolves false when the client left or the node stops. */
function untilReady(options: FrontOptions, exchange: Exchange): Promise<boolean> {
  const { readiness, waiters, clock } = options
  const { raw } = exchange.reply
  return new Promise((resolve) => {
    const settle = (isReady: boolean) => {
      release()
      resolve(isReady)
    }
    const end = (reason: RegistryError): void => {
      endStream(raw, reason)
      settle(false)
    }
    const { request } = exchange
    const leave = waiters.enter(request.operations, end, sizeOfStream(request.raw))
    const release = allOf(
      leave,
      // Proxies close connections that are silent for a minute.
      keepPinging(clock, () => raw.write(COMMENT)),
      readiness.whenReady(() => settle(true)),
      whenGone(request.raw, raw, () => settle(false)),
    )
    openStream(options, exchange.reply)
    raw.write(PREAMBLE)
    raw.write(COMMENT)
  })
}

/** Sends the headers of a watch and takes the connection over from the framework. */
export function openStream({ node }: FrontOptions, reply: FastifyReply): void {
  // The stream is already open if an EventSource has waited in it for the node to be ready.
  if (reply.raw.headersSent) return
  const { gap } = reply.request.operations.instances
  openEventStream(reply, { [HEADERS.node]: node, ...(gap && { [HEADERS.incomplete]: gap }) })
}
