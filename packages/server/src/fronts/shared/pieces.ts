/**
 * Keeps a long text in pieces, and sends them as one body. Pieces that were compressed separately form
 * one gzip stream, so a change compresses only one piece again. Several gzip members would be simpler,
 * but Java's reader may stop after any member.
 *
 * @module
 */

import { constants, crc32, deflateRawSync, inflateRawSync } from 'node:zlib'
import { Slices, type Clock } from '@rollcall/runtime'
import type { LongBody } from '../../http/frequent-calls.ts'

export interface Piece {
  /** The text, plain or as deflate blocks that end at a byte and are not final. */
  readonly bytes: Buffer
  /** The length and the CRC-32 of the plain text. */
  readonly length: number
  readonly crc: number
  /** The factor by which appending this text multiplies the CRC of the text before it. */
  readonly shift: number
}

export const GZIP_HEADER = Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff])
const FINAL_BLOCK = [3, 0]
const FINAL_PLAIN_BLOCK = 1
const UNFINISHED = { finishFlush: constants.Z_SYNC_FLUSH }
/** Shorter pieces are written together, since each write is a call of the system. */
const CHUNK_MIN_BYTES = 16_384
/** Polynomials have the coefficient of x⁰ in the highest bit, as CRC-32 has. */
const POLYNOMIAL = 0xed_b8_83_20
const ONE = 0x80_00_00_00
const ONE_BYTE = ONE >>> 8

export function pieceOf(text: string | Buffer, isGzip: boolean, level: number = 6): Piece {
  const plain = Buffer.from(text)
  const { length } = plain
  let shift = ONE
  for (let left = length, power = ONE_BYTE; left > 0; left >>>= 1, power = times(power, power)) {
    if (left & 1) shift = times(shift, power)
  }
  return {
    bytes: isGzip ? deflated(plain, level) : plain,
    length,
    crc: crc32(plain),
    shift,
  }
}

/** Returns deflate blocks for a cache: in a buffer of their own, since that of zlib has 16 KiB. */
export function deflated(plain: Buffer | string, level: number): Buffer {
  const blocks = deflateRawSync(plain, { ...UNFINISHED, level })
  const bytes = Buffer.allocUnsafeSlow(blocks.length)
  bytes.set(blocks)
  return bytes
}

/** Reverses `deflated`. `length` is that of the plain text. */
export function inflated({ bytes, length }: Pick<Piece, 'bytes' | 'length'>): Buffer {
  return inflateRawSync(bytes, { ...UNFINISHED, chunkSize: length + constants.Z_MIN_CHUNK })
}

export interface Sending {
  readonly clock: Clock
  /** Whether the pieces are compressed. */
  readonly isGzip: boolean
  /** Decompresses such pieces while they are sent, for a client that does not accept gzip. */
  readonly inflates?: boolean
}

/** Returns the joined pieces as the `parts` of an answer. */
export function longBodyOf(pieces: readonly Piece[], sending: Sending): LongBody {
  const { clock, isGzip, inflates = false } = sending
  if (isGzip && inflates) {
    const length = pieces.reduce((sum, piece) => sum + piece.length, 0)
    return { length, chunks: () => chunksOf(clock, pieces, inflated) }
  }
  const own = pieces.map(({ bytes }) => bytes)
  return joinedBody(clock, isGzip ? [GZIP_HEADER, ...own, gzipTrailer(pieces)] : own)
}

function joinedBody(clock: Clock, buffers: readonly Buffer[]): LongBody {
  const length = buffers.reduce((sum, bytes) => sum + bytes.length, 0)
  return { length, chunks: () => chunksOf(clock, buffers, (bytes) => bytes) }
}

/** A fast client accepts each write at once, so waiting for the socket would not end the turn. */
async function* chunksOf<Item>(
  clock: Clock,
  items: readonly Item[],
  bytesOf: (item: Item) => Buffer,
): AsyncGenerator<Buffer> {
  const slices = new Slices(clock)
  const held: Buffer[] = []
  let length = 0
  for (const item of items) {
    const bytes = bytesOf(item)
    held.push(bytes)
    length += bytes.length
    if (length < CHUNK_MIN_BYTES) continue
    yield held.length === 1 ? bytes : Buffer.concat(held)
    if (slices.isOver(length)) await slices.pause()
    held.length = 0
    length = 0
  }
  if (length > 0) yield Buffer.concat(held)
}

/** Returns the CRC-32 of the joined texts. */
export function crcOf(pieces: readonly Piece[]): number {
  return pieces.reduce((before, { crc, shift }) => (times(before, shift) ^ crc) >>> 0, 0)
}

/** Returns the bytes that follow the pieces in a gzip stream. */
export function gzipTrailer(pieces: readonly Piece[]): Buffer {
  const trailer = Buffer.alloc(FINAL_BLOCK.length + 8)
  trailer.set(FINAL_BLOCK)
  const length = pieces.reduce((sum, piece) => sum + piece.length, 0)
  trailer.writeUInt32LE(length >>> 0, trailer.writeUInt32LE(crcOf(pieces), FINAL_BLOCK.length))
  return trailer
}

/** Returns the gzip stream of a compressed piece and a short end, which stays plain. It needs no compressor. */
export function gzipWithEnd({ bytes, length, crc }: Piece, end: Buffer): Buffer {
  const block = Buffer.of(FINAL_PLAIN_BLOCK, 0, 0, 0, 0)
  block.writeUInt16LE(~end.length & 0xff_ff, block.writeUInt16LE(end.length, 1))
  const trailer = Buffer.allocUnsafe(8)
  trailer.writeUInt32LE(length + end.length, trailer.writeUInt32LE(crc32(end, crc)))
  return Buffer.concat([GZIP_HEADER, bytes, block, end, trailer])
}

/** Multiplies two polynomials modulo that of CRC-32. */
function times(left: number, right: number): number {
  let product = 0
  for (let bits = left | 0, term = right; bits !== 0; bits <<= 1) {
    if (bits < 0) product ^= term
    term = (term >>> 1) ^ (term & 1 ? POLYNOMIAL : 0)
  }
  return product
}
