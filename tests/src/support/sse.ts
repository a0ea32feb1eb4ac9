/**
 * A minimal client of server-sent events for the watch API.
 *
 * @module
 */

import type { ChangeEvent, Removal, SnapshotEvent } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { eventsIn, until } from '@rollcall/runtime/testing'
import { Agent, request } from 'undici'

/** The id of a `resync`. A watch that resumes with it starts over. */
const NOTHING_ID = 'none'

export interface SseEvent {
  readonly event: string
  readonly id: string | undefined
  readonly data: unknown
  /** Arrival in monotonic milliseconds. */
  readonly atMs: number
}

/** Returns whether a watch that resumes with this id starts over. */
export function startsOver(lastId: string | undefined): boolean {
  return lastId === undefined || lastId === NOTHING_ID
}

/** An open stream of events. Disposing closes it. */
export class EventStream implements AsyncDisposable {
  readonly events: readonly SseEvent[]
  /** The value of the `retry:` field. */
  retryMs: number | undefined
  /** Whether the server has closed the stream, or the connection was lost. */
  hasEnded = false
  /** Resolves then. */
  whenEnded: Promise<void> = Promise.resolve()
  readonly #events: SseEvent[] = []
  readonly #agent: Agent
  readonly #onEvent: (event: SseEvent) => void

  private constructor(agent: Agent, onEvent: (event: SseEvent) => void) {
    this.#agent = agent
    this.#onEvent = onEvent
    this.events = this.#events
  }

  /** Opens a watch and passes on each event. Rejects if the response is not an event stream. */
  static async open(
    url: string,
    headers: Readonly<Record<string, string>> = {},
    onEvent: (event: SseEvent) => void = () => {},
  ): Promise<EventStream> {
    const agent = new Agent({ bodyTimeout: 0 })
    const stream = new EventStream(agent, onEvent)
    const accept = { accept: 'text/event-stream', ...headers }
    const { statusCode, body } = await request(url, { dispatcher: agent, headers: accept })
    if (statusCode !== 200) {
      const text = await body.text()
      await agent.destroy()
      throw new Error(`GET ${url} was answered with ${statusCode}: ${text}`)
    }
    stream.whenEnded = stream.#read(body)
    return stream
  }

  /** Returns the first past or future event that `find` accepts. */
  next(what: string, find: (event: SseEvent) => boolean): Promise<SseEvent> {
    return until(`the watch delivered ${what}`, () => this.#events.find(find))
  }

  /** The snapshot of a service. */
  async snapshot(): Promise<SnapshotEvent> {
    const { data } = await this.next('a snapshot', ({ event }) => event === 'snapshot')
    return data as SnapshotEvent
  }

  /** Waits for the removal of an instance, and returns its time and reason. */
  async removal(id: string): Promise<Removal & { atMs: number }> {
    const removedIn = ({ event, data }: SseEvent) =>
      event === 'change' ? (data as ChangeEvent).removed.find((one) => one.id === id) : undefined
    const event = await this.next(`that ${id} left`, (event) => removedIn(event) !== undefined)
    const removed = removedIn(event)
    if (removed === undefined) throw new Error('an event that was found holds what was looked for')
    return { ...removed, atMs: event.atMs }
  }

  /** All removals so far. */
  get removed(): readonly Removal[] {
    return this.#events.flatMap(({ event, data }) =>
      event === 'change' ? (data as ChangeEvent).removed : [],
    )
  }

  /** Waits until the server has closed the stream. */
  async end(): Promise<void> {
    await until('the watch ended', () => this.hasEnded || undefined)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#agent.destroy()
  }

  async #read(body: AsyncIterable<Buffer>): Promise<void> {
    const onRetry = (ms: number) => {
      this.retryMs = ms
    }
    try {
      for await (const { event = 'message', id, data } of eventsIn(body, onRetry)) {
        const taken = {
          event,
          id,
          data: JSON.parse(data) as unknown,
          atMs: systemClock.monotonicMs(),
        }
        this.#events.push(taken)
        this.#onEvent(taken)
      }
    } catch {
      // The server was killed or the test closed the connection.
    } finally {
      this.hasEnded = true
    }
  }
}
