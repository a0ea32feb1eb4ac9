/**
 * Bounds the memory of the answers that clients have not read yet.
 *
 * A body counts once, however many readers share it. When a new body does not fit, readers lose their
 * connections, the slowest first: those that are overdue, and those of another address that holds most
 * of the bytes. If that frees too little, the new read is refused.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { RegistryError } from '@rollcall/protocol'
import type { Clock, Logger } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { longBodyIn } from '../frequent-calls.ts'
import { whenGone } from '../when-gone.ts'

/** The buffer of a socket takes a shorter answer at once, or holds no more than one. */
export const LONG_BYTES = 65_536
/** A reader is overdue after this time, plus the time for its bytes at the following rate. */
const GRACE_MS = 5_000
const BYTES_PER_MS = 4_096
/** An answer that is larger than this part of the limit counts only that much, so that others still fit. */
const BODY_SHARE = 1 / 4

export interface UnreadAnswersOptions {
  readonly maxBytes: number
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly log: Logger
  readonly onClose: () => void
}

export interface Unread {
  readonly socket: Socket
  /** Readers that share a body give the same object. */
  readonly body: Buffer | object
  readonly bytes: number
}

interface Reader extends Unread {
  readonly from: string | undefined
  readonly dueMs: number
}

export class UnreadAnswers {
  readonly #options: UnreadAnswersOptions
  readonly #readers = new Set<Reader>()
  /** The number of readers of each body. */
  readonly #bodies = new Map<object, number>()
  #bytes = 0

  constructor(options: UnreadAnswersOptions) {
    this.#options = options
  }

  get bytes(): number {
    return this.#bytes
  }

  /**
   * Counts an answer until the result is called. Throws `unavailable` if there is no room for the
   * answer to a `GET`. Any other request may have had an effect, which its client must learn. An
   * event of a stream has no method.
   */
  hold(unread: Unread, method?: string): () => void {
    const { maxBytes, clock } = this.#options
    const { socket } = unread
    // Each read of a stored value has its own view of the same memory.
    const body = Buffer.isBuffer(unread.body) ? unread.body.buffer : unread.body
    const from = socket.remoteAddress
    const bytes = Math.min(unread.bytes, Math.floor(maxBytes * BODY_SHARE))
    if (!this.#bodies.has(body)) {
      if (!this.#makeRoom(bytes, from) && method === 'GET') throw noRoom(maxBytes)
      this.#bytes += bytes
    }
    const dueMs = clock.monotonicMs() + GRACE_MS + unread.bytes / BYTES_PER_MS
    const reader = { socket, body, bytes, from, dueMs }
    this.#readers.add(reader)
    this.#bodies.set(body, (this.#bodies.get(body) ?? 0) + 1)
    return () => this.#release(reader)
  }

  #makeRoom(bytes: number, asker: string | undefined): boolean {
    const { maxBytes, clock, log, onClose } = this.#options
    const fits = (): boolean => this.#bytes + bytes <= maxBytes
    if (fits()) return true
    const [nowMs, hoarder] = [clock.monotonicMs(), this.#hoarder()]
    const slow = [...this.#readers].filter(
      ({ dueMs, from }) => dueMs <= nowMs || (from === hoarder && from !== asker),
    )
    for (const reader of slow.toSorted((one, other) => one.dueMs - other.dueMs)) {
      const reason = `Unread answers fill ${maxBytes} bytes; let the client read faster, or raise limits.unreadMaxBytes.`
      log.warn({ reason, from: reader.from }, 'disconnected a slow reader')
      onClose()
      reader.socket.destroy()
      this.#release(reader)
      if (fits()) return true
    }
    return false
  }

  /** Returns the address that holds more than half of the limit. The readers of a body share its bytes. */
  #hoarder(): string | undefined {
    const held = new Map<string | undefined, number>()
    for (const { from, body, bytes } of this.#readers) {
      const sum = (held.get(from) ?? 0) + bytes / (this.#bodies.get(body) ?? 1)
      if (sum > this.#options.maxBytes / 2) return from
      held.set(from, sum)
    }
    return undefined
  }

  #release(reader: Reader): void {
    if (!this.#readers.delete(reader)) return
    const left = (this.#bodies.get(reader.body) ?? 0) - 1
    if (left > 0) this.#bodies.set(reader.body, left)
    else {
      this.#bodies.delete(reader.body)
      this.#bytes -= reader.bytes
    }
  }
}

/** Counts the long answers of the framework. Add it after the hooks that compress them. */
export function countUnread(app: FastifyInstance, unread: UnreadAnswers): void {
  app.addHook('onSend', async ({ socket, method, raw }, reply, payload: unknown) => {
    const body =
      typeof payload === 'string' || Buffer.isBuffer(payload) ? payload : longBodyIn(payload)
    if (!body || body.length < LONG_BYTES || socket.destroyed) return payload
    try {
      const held = { socket, body: typeof body === 'string' ? reply : body, bytes: body.length }
      whenGone(raw, reply.raw, unread.hold(held, method))
      return payload
    } catch (error) {
      // These describe the body that the error replaces.
      void reply.removeHeader('content-encoding').removeHeader('etag')
      throw error
    }
  })
}

function noRoom(limit: number): RegistryError {
  const message = `This node is still sending other long answers, which fill its ${limit} bytes of limits.unreadMaxBytes; try again in a few seconds.`
  return new RegistryError('unavailable', message, { details: { limit } })
}
