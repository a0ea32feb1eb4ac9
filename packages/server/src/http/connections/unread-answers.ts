/**
 * Bounds the memory of the answers that clients have not read yet.
 *
 * A body counts once, however many readers share it. When a new body does not fit, the node
 * disconnects readers, the slowest first. It disconnects readers that are overdue, and the readers
 * of an address that holds most of the bytes, unless the new read comes from that address. If that
 * frees too little, the new read is refused. The limit is the smaller of `maxBytes` and the room in
 * the node's memory budget.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { RegistryError } from '@rollcall/protocol'
import {
  getOrAdd,
  type Clock,
  type Logger,
  type MemoryHolder,
  type MemoryShare,
} from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { longBodyIn } from '../frequent-calls.ts'
import { whenGone } from '../when-gone.ts'

/**
 * An answer of this size or more is counted. A socket's buffer takes a shorter answer at once, or
 * holds at most one such answer.
 */
export const LONG_BYTES = 65_536
/** A reader is overdue after this time, plus the time that its bytes take at `BYTES_PER_MS`. */
const GRACE_MS = 5_000
const BYTES_PER_MS = 4_096
/**
 * A body counts as at most this fraction of the limit, so that other answers still fit beside a
 * very large answer.
 */
const BODY_SHARE = 1 / 4
/**
 * If other parts of the node need the memory, a reader may be disconnected after only this long.
 */
const HURRIED_MS = 1_000
/** Even a node that is full of data sends this many answers of any length at the same time. */
const BODIES_GUARANTEED = 2

export interface UnreadAnswersOptions {
  readonly maxBytes: number
  readonly memory: MemoryShare
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly log: Logger
  readonly onClose: () => void
}

export interface Unread {
  readonly socket: Socket
  /** The identity of the body. Readers that share a body must pass the same object. */
  readonly body: Buffer | object
  readonly bytes: number
}

interface Reader extends Omit<Unread, 'bytes'> {
  readonly from: string | undefined
  readonly startedMs: number
  readonly dueMs: number
}

interface Sizes {
  readonly bytes: number
  /** What the body counts against `maxBytes`. */
  readonly countedBytes: number
}

/** What a body would exceed: `maxBytes`, or the memory budget of the node. */
type Shortage = 'limit' | 'memory'

export class UnreadAnswers implements MemoryHolder {
  readonly #options: UnreadAnswersOptions
  /** The oldest first. */
  readonly #readers = new Set<Reader>()
  readonly #bodies = new Map<object, { readonly sizes: Sizes; readers: number }>()
  #bytes = 0
  #heldBytes = 0

  constructor(options: UnreadAnswersOptions) {
    this.#options = options
    options.memory.add(this)
  }

  /** What the bodies count against `maxBytes`. */
  get bytes(): number {
    return this.#bytes
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  /**
   * Counts an answer as unread until the returned function is called. Throws `unavailable` if there
   * is no room for the answer to a `GET`. The answer to any other request is always accepted, since
   * the request may have had an effect that its client must learn of. An event of a stream has no
   * `method`.
   */
  track(unread: Unread, method?: string): () => void {
    const { maxBytes, clock } = this.#options
    const { socket, bytes } = unread
    // Each read of a stored value has its own view of the same memory.
    const body = Buffer.isBuffer(unread.body) ? unread.body.buffer : unread.body
    const from = socket.remoteAddress
    const sizes = { bytes, countedBytes: Math.min(bytes, Math.floor(maxBytes * BODY_SHARE)) }
    if (!this.#bodies.has(body)) {
      const shortage = this.#makeRoom(sizes, from)
      if (shortage && method === 'GET') throw noRoom(shortage, maxBytes)
      this.#count(sizes, 1)
    }
    getOrAdd(this.#bodies, body, () => ({ sizes, readers: 0 })).readers += 1
    const startedMs = clock.monotonicMs()
    const dueMs = startedMs + GRACE_MS + bytes / BYTES_PER_MS
    const reader = { socket, body, from, startedMs, dueMs }
    this.#readers.add(reader)
    return () => this.#forget(reader)
  }

  /**
   * Frees memory by disconnecting the readers that have taken longest. When only the guaranteed
   * bodies are left, their readers get their full time.
   */
  release(bytes: number): void {
    const goalBytes = this.#heldBytes - bytes
    const nowMs = this.#options.clock.monotonicMs()
    for (const reader of this.#readers) {
      const isHurried = this.#bodies.size > BODIES_GUARANTEED
      const isInTime = nowMs < (isHurried ? reader.startedMs + HURRIED_MS : reader.dueMs)
      if (isInTime || this.#heldBytes <= goalBytes) return
      this.#disconnect(reader, 'memory')
    }
  }

  /**
   * Disconnects slow readers to make room for a body. Returns the limit that the body would still
   * exceed, if any.
   */
  #makeRoom(sizes: Sizes, asker: string | undefined): Shortage | undefined {
    let shortage = this.#shortage(sizes)
    if (!shortage) return undefined
    const nowMs = this.#options.clock.monotonicMs()
    const hoarder = this.#hoarder(shortage === 'limit' ? this.#options.maxBytes : this.#bytes)
    const hadTime = ({ startedMs }: Reader): boolean =>
      shortage === 'limit' || nowMs >= startedMs + HURRIED_MS
    const isHoarding = (reader: Reader): boolean =>
      reader.from === hoarder && reader.from !== asker && hadTime(reader)
    const slow = [...this.#readers].filter((reader) => reader.dueMs <= nowMs || isHoarding(reader))
    for (const reader of slow.toSorted((one, other) => one.dueMs - other.dueMs)) {
      this.#disconnect(reader, shortage)
      shortage = this.#shortage(sizes)
      if (!shortage) break
    }
    return shortage
  }

  #shortage({ bytes, countedBytes }: Sizes): Shortage | undefined {
    const { maxBytes, memory } = this.#options
    if (this.#bytes + countedBytes > maxBytes) return 'limit'
    return memory.makeRoom(bytes) || this.#bodies.size < BODIES_GUARANTEED ? undefined : 'memory'
  }

  /**
   * Returns the address that holds more than half of `allBytes`. The bytes of a shared body are
   * divided among its readers.
   */
  #hoarder(allBytes: number): string | undefined {
    const held = new Map<string | undefined, number>()
    for (const { from, body } of this.#readers) {
      const shared = this.#bodies.get(body)
      const sum = (held.get(from) ?? 0) + (shared ? shared.sizes.countedBytes / shared.readers : 0)
      if (sum > allBytes / 2) return from
      held.set(from, sum)
    }
    return undefined
  }

  #disconnect(reader: Reader, shortage: Shortage): void {
    const { maxBytes, log, onClose } = this.#options
    const reason =
      shortage === 'limit'
        ? `Unread answers fill ${maxBytes} bytes; let the client read faster, or raise limits.unreadMaxBytes.`
        : 'The node is short of memory; let the client read faster, or give the node more memory.'
    log.warn({ reason, from: reader.from }, 'disconnected a slow reader')
    onClose()
    reader.socket.destroy()
    this.#forget(reader)
  }

  #forget(reader: Reader): void {
    const shared = this.#bodies.get(reader.body)
    if (!this.#readers.delete(reader) || !shared) return
    shared.readers -= 1
    if (shared.readers > 0) return
    this.#bodies.delete(reader.body)
    this.#count(shared.sizes, -1)
  }

  #count({ bytes, countedBytes }: Sizes, sign: 1 | -1): void {
    this.#bytes += sign * countedBytes
    this.#heldBytes += sign * bytes
  }
}

/**
 * Adds a hook that counts the long answers of the framework. Call it after adding the hooks that
 * compress answers.
 */
export function countUnread(app: FastifyInstance, unread: UnreadAnswers): void {
  app.addHook('onSend', async ({ socket, method, raw }, reply, payload: unknown) => {
    const body =
      typeof payload === 'string' || Buffer.isBuffer(payload) ? payload : longBodyIn(payload)
    if (!body || body.length < LONG_BYTES || socket.destroyed) return payload
    try {
      const held = { socket, body: typeof body === 'string' ? reply : body, bytes: body.length }
      whenGone(raw, reply.raw, unread.track(held, method))
      return payload
    } catch (error) {
      // These headers describe the body that the error replaces.
      void reply.removeHeader('content-encoding').removeHeader('etag')
      throw error
    }
  })
}

function noRoom(shortage: Shortage, limit: number): RegistryError {
  if (shortage === 'memory') {
    const message =
      'This node is still sending other long answers, and has no memory for another; try again in a few seconds.'
    return new RegistryError('unavailable', message, { details: { reason: 'memory' } })
  }
  const message = `This node is still sending other long answers, which fill its ${limit} bytes of limits.unreadMaxBytes; try again in a few seconds.`
  return new RegistryError('unavailable', message, { details: { limit } })
}
