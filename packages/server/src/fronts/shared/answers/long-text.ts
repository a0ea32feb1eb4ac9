/**
 * Builds and streams answers whose length grows with the registry.
 *
 * @module
 */

import { Readable } from 'node:stream'
import { andThen, Slices, stepwise, type Clock, type Steps } from '@rollcall/runtime'
import { piecesOf, type Piece } from './pieces.ts'

/**
 * Text of this length is moved off the heap at once, so that the garbage collector need not copy
 * it.
 */
const PART_LENGTH = 64 * 1_024
/** For time slicing, a piece counts as one extra step per this many characters. */
const STEP_LENGTH = 256

/** Collects text, and encodes it part by part. */
export class LongText {
  readonly #parts: Buffer[] = []
  #rest = ''
  #separator = ''

  /** Whether `addItem` has been called. */
  get hasItems(): boolean {
    return this.#separator !== ''
  }

  add(more: string | LongText): this {
    if (typeof more === 'string') this.#rest += more
    else if (more.#parts.length === 0) this.#rest += more.#rest
    else {
      this.#flush()
      for (const part of more.#parts) this.#parts.push(part)
      this.#rest = more.#rest
    }
    if (this.#rest.length >= PART_LENGTH) this.#flush()
    return this
  }

  /** Adds a list item, preceded by a comma unless it is the first. */
  addItem(item: string | LongText): this {
    this.#rest += this.#separator
    this.#separator = ','
    return this.add(item)
  }

  bytes(): Buffer {
    const rest = Buffer.from(this.#rest)
    return this.#parts.length === 0 ? rest : Buffer.concat([...this.#parts, rest])
  }

  /** Like `bytes`, but without another copy of the text. */
  pieces(): Piece[] {
    return [...this.#parts, this.#rest].flatMap(piecesOf)
  }

  #flush(): void {
    this.#parts.push(Buffer.from(this.#rest))
    this.#rest = ''
  }
}

/**
 * Joins pieces of text in time slices. The iterable should yield an empty piece for each item that
 * it omits, so that a long search without matches also pauses.
 */
export function joinInSlices(clock: Clock, pieces: Iterable<string>): Buffer | Promise<Buffer> {
  return andThen(stepwise(clock, collected(pieces)), (text) => text.bytes())
}

/** Like `joinInSlices`, but reads the pieces at the speed of the client, so that they are never all in memory. */
export function streamOf(clock: Clock, pieces: Iterable<string>): Readable {
  return Readable.from(chunksOf(new Slices(clock), pieces), { objectMode: false })
}

/** Yields the pieces of a JSON list. Omits an item whose text is empty. */
export function* jsonListPieces<Item>(
  items: Iterable<Item>,
  encode: (item: Item) => string,
  [start, end]: readonly [string, string] = ['[', ']'],
): Iterable<string> {
  let separator = ''
  yield start
  for (const item of items) {
    const text = encode(item)
    yield text && separator + text
    if (text) separator = ','
  }
  yield end
}

export function* collected(pieces: Iterable<string>): Steps<LongText> {
  const text = new LongText()
  for (const piece of pieces) {
    text.add(piece)
    yield stepsOf(piece)
  }
  return text
}

/**
 * Joins pieces into chunks, and pauses after each time slice. A fast client accepts each write at
 * once, so waiting for the socket would not yield to the event loop.
 */
async function* chunksOf(slices: Slices, pieces: Iterable<string>): AsyncIterable<string> {
  let chunk = ''
  for (const piece of pieces) {
    chunk += piece
    if (chunk.length >= PART_LENGTH) {
      yield chunk
      chunk = ''
    }
    if (slices.isOver(stepsOf(piece))) await slices.pause()
  }
  yield chunk
}

function stepsOf(piece: string): number {
  return 1 + piece.length / STEP_LENGTH
}
