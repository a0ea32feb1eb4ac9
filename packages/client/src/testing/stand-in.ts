/**
 * The answers of a stand-in for a registry.
 *
 * @module
 */

import type { ServerResponse } from 'node:http'
import { StandIn, type Seen } from '@rollcall/runtime/testing'

/** Returns a port on which nothing listens. */
export async function deadPort(): Promise<number> {
  await using far = await StandIn.open(() => {})
  return far.port
}

export function pathOf({ path }: Seen): string {
  return path
}

export function queryOf({ query }: Seen): Record<string, string> {
  return query
}

export function json(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body))
}

export function problem(
  response: ServerResponse,
  status: number,
  { code, details = {} }: { code: string; details?: Record<string, unknown> },
): void {
  const type = `urn:rollcall:error:${code}`
  const body = {
    type,
    code,
    title: code,
    status,
    detail: `The test server answers ${code}.`,
    details,
  }
  response
    .writeHead(status, { 'content-type': 'application/problem+json' })
    .end(JSON.stringify(body))
}

export interface SentEvent {
  readonly event: string
  readonly id?: string
  readonly data: unknown
}

/** Starts or continues an event stream. */
export function send(response: ServerResponse, ...events: readonly SentEvent[]): void {
  if (!response.headersSent) {
    response.writeHead(200, { 'content-type': 'text/event-stream' })
    response.write('retry: 1000\n\n')
  }
  for (const { event, id, data } of events) {
    const idLine = id === undefined ? '' : `id: ${id}\n`
    response.write(`event: ${event}\n${idLine}data: ${JSON.stringify(data)}\n\n`)
  }
}
