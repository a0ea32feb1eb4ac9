/**
 * Counts the memory of long request bodies, from their first byte until the request is answered.
 *
 * No request is refused here. A node that is short of memory disconnects slow senders instead.
 * Their requests are incomplete, so they have had no effect.
 *
 * @module
 */

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Clock, Logger, MemoryHolder, MemoryShare } from '@rollcall/runtime'
import { isUploadingLong } from '../long-requests.ts'
import { whenGone } from '../when-gone.ts'
import { bodyBytes } from './unread-bodies.ts'

/** A shorter body is not counted, since it usually arrives together with the request head. */
const LONG_BODY_BYTES = 16_384
/**
 * The most that one body counts. Only a restore has a longer body, which is written to a file as it
 * arrives.
 */
const BODY_MAX_BYTES = 8 * 1_024 * 1_024
/** On a node that is short of memory, a sender is slow if its body is incomplete after this time. */
const SLOW_AFTER_MS = 1_000

export interface RequestBodiesOptions {
  readonly memory: MemoryShare
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly log: Logger
  readonly onClose: () => void
}

interface Upload {
  readonly request: IncomingMessage
  readonly startedMs: number
  bytes: number
}

export class RequestBodies implements MemoryHolder {
  readonly #options: RequestBodiesOptions
  /** The oldest first. */
  readonly #uploads = new Set<Upload>()
  #bytes = 0

  constructor(options: RequestBodiesOptions) {
    this.#options = options
    options.memory.add(this)
  }

  get heldBytes(): number {
    return this.#bytes
  }

  /**
   * Starts counting the body of a request. Only bytes that have arrived count, since a client can
   * announce any length.
   */
  count(request: IncomingMessage, response: ServerResponse): void {
    if (bodyBytes(request) < LONG_BODY_BYTES) return
    const upload: Upload = { request, startedMs: this.#options.clock.monotonicMs(), bytes: 0 }
    this.#uploads.add(upload)
    const push = request.push.bind(request)
    request.push = (chunk: Buffer | null, encoding?: BufferEncoding): boolean => {
      // When the body ends, it is copied into one buffer or string, which doubles its memory.
      this.#grow(upload, chunk?.length ?? upload.bytes)
      return push(chunk, encoding)
    }
    whenGone(request, response, () => this.#forget(upload))
  }

  release(bytes: number): void {
    const { clock, log, onClose } = this.#options
    const goalBytes = this.#bytes - bytes
    const slowIfBeforeMs = clock.monotonicMs() - SLOW_AFTER_MS
    for (const upload of this.#uploads) {
      if (this.#bytes <= goalBytes || upload.startedMs > slowIfBeforeMs) return
      const { complete, socket } = upload.request
      if (complete || isUploadingLong(socket)) continue
      const reason =
        'The node is short of memory; let the client send faster, or give the node more memory.'
      log.warn({ reason, from: socket.remoteAddress }, 'disconnected a slow sender')
      onClose()
      this.#forget(upload)
      socket.destroy()
    }
  }

  #grow(upload: Upload, bytes: number): void {
    if (!this.#uploads.has(upload)) return
    const growth = Math.min(bytes, BODY_MAX_BYTES - upload.bytes)
    upload.bytes += growth
    this.#bytes += growth
  }

  #forget(upload: Upload): void {
    if (this.#uploads.delete(upload)) this.#bytes -= upload.bytes
  }
}
