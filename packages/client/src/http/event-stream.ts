/**
 * Reads server-sent events and detects a dead connection.
 *
 * @module
 */

import { createParser, type EventSourceMessage, type ParseError } from 'eventsource-parser'
import { RegistryError } from '@rollcall/protocol'
import { messageOf, type Clock } from '@rollcall/runtime'
import type { OpenStream } from './http-transport.ts'

/** Three times the server's ping interval of 15 s. */
const SILENCE_MS = 45_000

/** Limits an endless event. The snapshot of a service with 2 million instances still fits. */
const EVENT_MAX_LENGTH = 2 ** 28

export interface ReadOptions {
  readonly clock: Clock
  /** Called before the stream ends because of silence. */
  readonly onSilence: () => void
}

/**
 * Yields events until the server ends the stream. Throws `unavailable` if the connection breaks or
 * no bytes arrive for 45 s; a single event may take longer. Reads only as fast as its consumer, and
 * ends the stream when the consumer leaves the loop.
 */
export async function* readEvents(
  stream: OpenStream,
  options: ReadOptions,
): AsyncGenerator<EventSourceMessage, void, undefined> {
  const complete: EventSourceMessage[] = []
  let broken: ParseError | undefined
  const parser = createParser({
    maxBufferSize: EVENT_MAX_LENGTH,
    onEvent: (event) => {
      complete.push(event)
    },
    onError: (error) => {
      // The format requires that unknown fields are ignored.
      if (error.type === 'max-buffer-size-exceeded') broken = error
    },
  })
  const decoder = new TextDecoder()
  const chunks = stream.chunks[Symbol.asyncIterator]()
  try {
    for (;;) {
      const step = await nextChunk(chunks, stream, options)
      if (step.done === true) return
      parser.feed(decoder.decode(step.value, { stream: true }))
      if (broken) throw interrupted(stream, broken)
      yield* complete.splice(0)
    }
  } finally {
    stream.end()
  }
}

async function nextChunk(
  chunks: AsyncIterator<Uint8Array>,
  stream: OpenStream,
  { clock, onSilence }: ReadOptions,
): Promise<IteratorResult<Uint8Array>> {
  // The timer runs only while we wait for data, so that a slow consumer does not count as silence.
  const disarm = clock.after(SILENCE_MS, () => {
    onSilence()
    stream.end(interrupted(stream, new Error(`silent for ${SILENCE_MS} ms`)))
  })
  try {
    return await chunks.next()
  } catch (error) {
    throw error instanceof RegistryError ? error : interrupted(stream, error)
  } finally {
    disarm()
  }
}

function interrupted({ server }: OpenStream, cause: unknown): RegistryError {
  const message = `The watch on ${server.url} was interrupted: ${messageOf(cause)}.`
  return new RegistryError('unavailable', message, { cause, details: { server: server.url } })
}
