/**
 * Reads a watch from a real connection, one event after the other.
 *
 * @module
 */

import { request, type IncomingHttpHeaders, type IncomingMessage } from 'node:http'
import { API_BASE } from '@rollcall/protocol'
import { eventsOf } from '@rollcall/runtime/testing'
import type { Json } from '../app-harness.ts'
import { soon } from '../soon.ts'

export interface WatchEvent {
  readonly event: string
  readonly id?: string
  readonly data: Json
}

export interface WatchReader extends AsyncDisposable {
  readonly status: number | undefined
  readonly headers: IncomingHttpHeaders
  /** The received text. */
  text(): string
  /** The received events that `next` has not returned yet. */
  pending(): readonly WatchEvent[]
  /** Waits for the next event, and returns it. */
  next(): Promise<WatchEvent>
  /** Stops reading, so that data is queued at the server. */
  pause(): void
  /** Resolves when the server has closed the stream. */
  readonly ended: Promise<void>
}

/** Opens a watch. Resolves with the response headers, for any status. */
export function openWatch(
  port: number,
  query: string,
  headers?: Readonly<Record<string, string>>,
): Promise<WatchReader> {
  return openEvents(port, `/watch?${query}`, headers)
}

/** Opens another stream of events, below the base path of the API. */
export async function openEvents(
  port: number,
  route: string,
  headers: Readonly<Record<string, string>> = {},
): Promise<WatchReader> {
  const path = API_BASE + route
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request({ port, host: '127.0.0.1', path, headers, agent: false })
      .on('response', resolve)
      .on('error', reject)
      .end()
  })
  return readerOf(response)
}

function readerOf(response: IncomingMessage): WatchReader {
  let text = ''
  let taken = 0
  response.setEncoding('utf8').on('data', (more: string) => {
    text += more
  })
  // Tests may expect the server to abort the stream.
  response.on('error', () => {})
  const ended = new Promise<void>((resolve) => {
    response.once('close', resolve)
  })
  const pending = (): WatchEvent[] =>
    eventsOf(text)
      .slice(taken)
      .map(({ event = '', id, data }) => ({
        event,
        data: JSON.parse(data) as Json,
        ...(id !== undefined && { id }),
      }))
  return {
    status: response.statusCode,
    headers: response.headers,
    ended,
    text: () => text,
    pending,
    pause: () => {
      response.pause()
    },
    async next() {
      await soon('the next event comes', () => pending().length > 0)
      const [event] = pending()
      taken += 1
      return event as WatchEvent
    },
    async [Symbol.asyncDispose]() {
      response.destroy()
      await ended
    },
  }
}
