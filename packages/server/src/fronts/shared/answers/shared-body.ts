/**
 * A response body that many clients share. All clients get the same answer object, and the body is
 * compressed when the first client accepts gzip. A long answer is sent piece by piece, so a slow
 * client holds a reference, not a copy.
 *
 * @module
 */

import { andThen, Slices, stepwise, type Clock, type Later, type Steps } from '@rollcall/runtime'
import type { LongBody, PlainAnswer } from '../../../http/frequent-calls.ts'
import { GZIP_MIN_BYTES, VARY } from './gzip.ts'
import { collected } from './long-text.ts'
import { gzipOf, joinBuffers, lengthOf, type Piece } from './pieces.ts'

/**
 * The longest plain text that is kept. If a longer text is already compressed, it is decompressed
 * again for each client that does not accept gzip.
 */
export const PLAIN_MAX_BYTES = 16 * 1_024 * 1_024
/** An answer longer than this is sent as `parts` instead of one buffer. */
const JOINED_MAX_BYTES = 256 * 1_024
/** Up to this length, the `parts` may be written at once. A longer write would delay other requests. */
const ONE_WRITE_MAX_BYTES = 2 * 1_024 * 1_024
/** Shorter pieces are written together, since each write is a system call. */
const CHUNK_MIN_BYTES = 16_384
/** Compressing this many bytes counts as one step of a slice. */
const STEP_BYTES = 256

/** Links a body to its cache entry. */
export interface Slot {
  readonly clock: Clock
  /** Tells the cache to recount the body's size. Absent if the body is not cached. */
  readonly resized?: () => void
}

export interface AnswerHead extends Pick<PlainAnswer, 'status' | 'headers'> {
  /** A text shorter than this is never compressed. Default: `GZIP_MIN_BYTES`. */
  readonly gzipMinBytes?: number
}

export class SharedBody {
  readonly pieces: readonly Piece[]
  readonly #slot: Slot
  readonly #head: AnswerHead
  readonly #length: number
  #plain: Later<PlainAnswer> | undefined
  #gzip: Later<PlainAnswer> | undefined
  #heldBytes: number
  #joinedBytes = 0

  constructor(slot: Slot, head: AnswerHead, pieces: readonly Piece[]) {
    this.pieces = pieces
    this.#slot = slot
    this.#head = head
    this.#length = lengthOf(pieces)
    this.#heldBytes = this.#count()
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  answer(takesGzip: boolean): Later<PlainAnswer> {
    const { clock } = this.#slot
    if (takesGzip && this.#length >= (this.#head.gzipMinBytes ?? GZIP_MIN_BYTES)) {
      this.#gzip ??= andThen(stepwise(clock, this.#compressed()), (made) => (this.#gzip = made))
      return this.#gzip
    }
    this.#plain ??= andThen(stepwise(clock, this.#uncompressed()), (made) => (this.#plain = made))
    return this.#plain
  }

  *#compressed(): Steps<PlainAnswer> {
    for (const piece of this.pieces) {
      const steps = piece.isPacked ? 1 : piece.length / STEP_BYTES
      piece.packed()
      yield steps
    }
    const headers = { vary: VARY, ...this.#head.headers, 'content-encoding': 'gzip' }
    return this.#answerOf(gzipOf(this.pieces, this.#length), headers)
  }

  *#uncompressed(): Steps<PlainAnswer> {
    const { status, headers } = this.#head
    if (this.#length === 0) return { status, headers, isShared: true }
    if (this.#length > PLAIN_MAX_BYTES) {
      const parts = this.#partsOf(this.pieces, (piece) => piece.read())
      return { status, headers, parts, isShared: true }
    }
    const buffers: Buffer[] = []
    for (const piece of this.pieces) {
      buffers.push(piece.plain())
      yield piece.isPacked ? piece.length / STEP_BYTES : 1
    }
    return this.#answerOf(buffers, headers)
  }

  #answerOf(buffers: readonly Buffer[], headers: PlainAnswer['headers']): PlainAnswer {
    const { status } = this.#head
    const length = lengthOf(buffers)
    if (length <= JOINED_MAX_BYTES) {
      // The fast path keeps another copy of the body, joined with the response head.
      this.#grow(buffers.length > 1 ? 2 * length : length)
      const body = buffers.length > 1 ? joinBuffers(buffers) : (buffers[0] as Buffer)
      return { status, headers, body, isShared: true }
    }
    const parts = this.#partsOf(buffers, (bytes) => bytes)
    const few = this.#forOneWrite(buffers, length)
    const isCopy = few !== undefined && few !== buffers
    this.#grow(isCopy ? length : 0)
    return { status, headers, parts: few ? { ...parts, buffers: few } : parts, isShared: true }
  }

  /** Returns the body in a few long buffers, or undefined if it must be written in chunks. */
  #forOneWrite(buffers: readonly Buffer[], length: number): readonly Buffer[] | undefined {
    if (length > ONE_WRITE_MAX_BYTES) return undefined
    if (length >= buffers.length * CHUNK_MIN_BYTES) return buffers
    // A body that is not cached has a single reader, so joining is not worth the copy.
    return this.#slot.resized ? [joinBuffers(buffers)] : undefined
  }

  /** Recounts the size of the pieces, and adds the bytes of buffers that were joined from them. */
  #grow(joinedBytes: number): void {
    this.#joinedBytes += joinedBytes
    this.#heldBytes = this.#count()
    this.#slot.resized?.()
  }

  #count(): number {
    return this.pieces.reduce((sum, piece) => sum + piece.heldBytes, this.#joinedBytes)
  }

  #partsOf<Item extends Piece | Buffer>(items: readonly Item[], read: Read<Item>): LongBody {
    return { length: lengthOf(items), chunks: () => this.#chunksOf(items, read) }
  }

  /**
   * Yields the body in chunks, and pauses after each time slice. A fast client accepts each write
   * at once, so waiting for the socket would not yield to the event loop.
   */
  async *#chunksOf<Item>(items: readonly Item[], read: Read<Item>): AsyncGenerator<Buffer> {
    const slices = new Slices(this.#slot.clock)
    const held: Buffer[] = []
    for (const item of items) {
      const bytes = read(item)
      const isLong = bytes.length >= CHUNK_MIN_BYTES
      if (!isLong) held.push(bytes)
      if (lengthOf(held) >= (isLong ? 1 : CHUNK_MIN_BYTES)) yield Buffer.concat(held.splice(0))
      if (isLong) yield bytes
      if (slices.isOver(bytes.length)) await slices.pause()
    }
    if (held.length > 0) yield Buffer.concat(held)
  }
}

type Read<Item> = (item: Item) => Buffer

/**
 * Returns an uncached answer for a single request, in parts if it is long. `texts` must not change.
 */
export function ownAnswer(
  { clock, takesGzip }: { readonly clock: Clock; readonly takesGzip: boolean },
  head: AnswerHead,
  texts: Iterable<string>,
): Later<PlainAnswer> {
  return andThen(stepwise(clock, collected(texts)), (text) =>
    new SharedBody({ clock }, head, text.pieces()).answer(takesGzip),
  )
}

/** The last result of `withHeader` for each shared answer. */
const variants = new WeakMap<PlainAnswer, PlainAnswer>()

/**
 * Returns the same body with an extra header that only some clients get. Those clients share the
 * returned answer.
 */
export function withHeader(
  answer: Later<PlainAnswer>,
  name: string,
  value: string | number,
): Later<PlainAnswer> {
  return andThen(answer, (shared) => {
    const last = variants.get(shared)
    if (last?.headers[name] === value) return last
    const variant = { ...shared, headers: { ...shared.headers, [name]: value } }
    variants.set(shared, variant)
    return variant
  })
}
