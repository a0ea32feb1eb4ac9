/**
 * The answers of a stand-in for a registry.
 *
 * @module
 */

import type { ServerResponse } from 'node:http'
import { StandIn, type Seen } from '@rollcall/runtime/testing'

/** A function writes the response itself. */
export type Answer = { status: number; body?: unknown } | ((response: ServerResponse) => void)

/** Listens on loopback. */
export function standIn(answer: (seen: Seen) => Answer): Promise<StandIn> {
  return StandIn.open((seen, response) => {
    respond(response, answer(seen))
  }, 0)
}

/** An error in the format of the registry. */
export function refusal(status: number, code: string, detail = `No: ${code}.`): Answer {
  const type = `urn:rollcall:error:${code}`
  return { status, body: { type, code, title: code, status, detail, details: { hint: 1 } } }
}

/** Begins an event stream and leaves it open. */
export function events(...list: readonly { event: string; data: unknown }[]): Answer {
  return (response) => {
    response.writeHead(200, { 'content-type': 'text/event-stream' })
    for (const { event, data } of list) {
      response.write(`event: ${event}\nid: t\ndata: ${JSON.stringify(data)}\n\n`)
    }
  }
}

function respond(response: ServerResponse, answer: Answer): void {
  if (typeof answer === 'function') {
    answer(response)
    return
  }
  const { status, body } = answer
  response.writeHead(status, { 'content-type': 'application/json' })
  response.end(body === undefined ? undefined : JSON.stringify(body))
}
