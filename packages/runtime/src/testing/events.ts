/**
 * Reads server-sent events.
 *
 * @module
 */

import { createParser, type EventSourceMessage } from 'eventsource-parser'

export type { EventSourceMessage }

/** Returns the complete events of a text. Throws for an unknown field, and for data of several lines. */
export function eventsOf(text: string): EventSourceMessage[] {
  const events: EventSourceMessage[] = []
  const onError = (error: Error) => {
    throw error
  }
  const onEvent = (event: EventSourceMessage) => {
    if (event.data.includes('\n')) throw new Error(`An event has several lines: ${event.data}`)
    events.push(event)
  }
  createParser({ onEvent, onError }).feed(text)
  return events
}

/** Yields the events of a body until it ends. */
export async function* eventsIn(
  body: AsyncIterable<Uint8Array>,
  onRetry: (ms: number) => void = () => {},
): AsyncIterable<EventSourceMessage> {
  const events: EventSourceMessage[] = []
  const parser = createParser({ onEvent: (event) => events.push(event), onRetry })
  const decoder = new TextDecoder()
  for await (const chunk of body) {
    parser.feed(decoder.decode(chunk, { stream: true }))
    yield* events.splice(0)
  }
}
