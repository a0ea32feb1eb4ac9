import { HEADERS } from '@rollcall/protocol'
import type { FastifyReply } from 'fastify'
import { openEventStream } from '../../../http/event-stream.ts'

export interface StreamSource {
  readonly node: string
}

/** Sends the headers of a watch and takes the connection over from the framework. */
export function openStream({ node }: StreamSource, reply: FastifyReply): void {
  // The stream is already open if an EventSource has waited in it for the node to be ready.
  if (reply.raw.headersSent) return
  const { gap } = reply.request.operations.instances
  openEventStream(reply, { [HEADERS.node]: node, ...(gap && { [HEADERS.incomplete]: gap }) })
}
