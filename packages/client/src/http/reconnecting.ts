/**
 * An event stream that reconnects and resumes.
 *
 * @module
 */

import type { EventSourceMessage } from 'eventsource-parser'
import { HEADERS, RegistryError, hasCode } from '@rollcall/protocol'
import { Backoff, LinkedSignal, messageOf, type Surroundings } from '@rollcall/runtime'
import { readEvents } from './event-stream.ts'
import type { HttpTransport, OpenStream } from './http-transport.ts'
import { mayPass, retryAfterMs } from './problems.ts'

export interface WatchOptions extends Surroundings {
  readonly transport: HttpTransport
}

/** The state of one watch: what to request, and where to resume. No I/O. */
export interface WatchFeed<Event> {
  /** The path of the next connection. */
  path(): string
  /**
   * Called when a node rejects the path. Returns true if `path` has switched to a form that older
   * nodes accept.
   */
  fallBack?(): boolean
  /** The value of `Last-Event-ID`. */
  readonly lastEventId: string | undefined
  /** Called for each new connection. `isComplete` is false if the node may lack instances. */
  connected(isComplete: boolean): void
  /** True when the delivered state may be outdated, and another connection may correct it. */
  readonly isOutdated?: boolean
  /** Delivered after each connection that has ended or failed. */
  readonly disconnected?: Event
  /** Discards the resume position. */
  restart(): void
  /** The known event types. Other types, which newer servers may send, are ignored. */
  readonly kinds: ReadonlySet<string>
  /**
   * Processes an event and advances the resume position. Returns undefined if there is nothing to
   * deliver yet.
   */
  take(message: EventMessage): Event | undefined
}

export interface EventMessage {
  readonly event: string
  readonly id: string | undefined
  /** The parsed JSON. */
  readonly data: unknown
}

/** The first delay equals the `retry` field of the server. */
const RECONNECT_FIRST_MS = 1_000
const RECONNECT_MAX_MS = 15_000

/**
 * Yields events until `until` aborts or the client is closed. Reconnects after a failure and
 * resumes after the last event. Throws only errors that a retry cannot fix, such as an invalid
 * query or token.
 */
export async function* follow<Event>(
  options: WatchOptions,
  feed: WatchFeed<Event>,
  until: AbortSignal,
): AsyncGenerator<Event, void, undefined> {
  const { transport, clock, random, log } = options
  const stop = new LinkedSignal(until, transport.closing)
  const backoff = new Backoff({ firstMs: RECONNECT_FIRST_MS, maxMs: RECONNECT_MAX_MS, random })
  try {
    for (;;) {
      const own = new LinkedSignal(stop.signal, transport.renamed)
      let leastMs = 0
      try {
        for await (const event of connection(options, feed, own.signal)) {
          backoff.reset()
          if (event !== undefined) yield event
        }
      } catch (error) {
        if (stop.signal.aborted) return
        if (own.signal.aborted) continue
        if (!isWorthRetrying(error, feed)) throw error
        leastMs = retryAfterMs(error)
        log.warn({ reason: messageOf(error) }, 'lost the connection of a watch, reconnecting')
      } finally {
        own.release()
      }
      if (feed.disconnected) yield feed.disconnected
      if (!(await clock.sleep(leastMs + backoff.nextMs(), stop.signal))) return
    }
  } finally {
    stop.release()
  }
}

/** A server may reject an event id that it no longer knows; the watch then starts over. */
function isWorthRetrying(error: unknown, feed: WatchFeed<unknown>): boolean {
  if (hasCode(error, 'invalid_argument') && feed.lastEventId !== undefined) {
    feed.restart()
    return true
  }
  return mayPass(error)
}

/** Yields the events of one connection, and undefined for events that deliver nothing. */
async function* connection<Event>(
  { transport, clock }: WatchOptions,
  feed: WatchFeed<Event>,
  signal: AbortSignal,
): AsyncGenerator<Event | undefined, void, undefined> {
  const id = feed.lastEventId
  const headers = {
    accept: 'text/event-stream',
    [HEADERS.client]: 'sdk',
    ...(id === undefined ? {} : { 'last-event-id': id }),
  }
  const open = () => transport.open({ method: 'GET', path: feed.path(), headers, signal })
  const stream = await open().catch((error: unknown) => {
    if (hasCode(error, 'invalid_argument') && feed.fallBack?.()) return open()
    throw error
  })
  feed.connected(stream.header(HEADERS.incomplete) === undefined)
  const leave = () => {
    transport.leave(stream.server)
  }
  // After a lost connection, the same server is tried first, because only it can resume.
  for await (const message of readEvents(stream, { clock, onSilence: leave })) {
    if (message.event === 'bye') {
      leave()
      return
    }
    // Pings arrive every 15 s.
    if (message.event === 'ping' && feed.isOutdated === true) {
      feed.restart()
      leave()
      return
    }
    const { event = '', id: reached } = message
    if (!feed.kinds.has(event)) yield undefined
    else yield feed.take({ event, id: reached, data: parse(message, stream) })
  }
}

function parse({ event, data }: EventSourceMessage, stream: OpenStream): unknown {
  try {
    return JSON.parse(data)
  } catch (error) {
    const message = `${stream.server.url} sent a ${event} event that is not JSON.`
    throw new RegistryError('internal', message, { cause: error })
  }
}
