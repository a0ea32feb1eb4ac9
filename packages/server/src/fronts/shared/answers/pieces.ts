/**
 * Stores a text in pieces. The pieces are compressed separately but form one gzip stream, so after
 * a change only the changed piece is compressed again. Several gzip members would be simpler, but
 * Java's reader may stop after any member.
 *
 * @module
 */

import { constants, crc32, deflateRawSync, inflateRawSync } from 'node:zlib'

/** Compressing a piece of this length takes at most a few milliseconds. */
const PIECE_MAX_BYTES = 128 * 1_024
/** The estimated memory overhead of a piece's objects. */
const PIECE_BYTES = 400

const GZIP_HEADER = Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff])
const FINAL_BLOCK = [3, 0]
/** A zlib call costs about 0.1 ms, so a shorter text is stored as an uncompressed block. */
const DEFLATE_MIN_BYTES = 256
const BLOCK_HEAD_BYTES = 5
/** Prefers speed over size: bodies change often, and compression delays other requests. */
const LEVEL = 3
/**
 * The compression level for large pieces. Sending a long list to its readers costs more than
 * compressing the piece that has changed.
 */
const LARGE_LEVEL = 6
/**
 * For texts up to this length, zlib is given less than half of its usual memory, because it clears
 * that memory on each call.
 */
const SMALL_BYTES = 48 * 1_024
/** The CRC-32 polynomial. As in CRC-32, the highest bit holds the coefficient of x⁰. */
const POLYNOMIAL = 0xed_b8_83_20
const ONE = 0x80_00_00_00
const ONE_BYTE = ONE >>> 8

interface Checksum {
  readonly crc: number
  /** The factor by which appending this text multiplies the CRC of the text before it. */
  readonly shift: number
}

/** An immutable text, which is compressed at most once. */
export class Piece {
  /** The length of the plain text, in bytes. */
  readonly length: number
  #plain: Buffer | undefined
  #packed: Buffer | undefined
  #checksum: Checksum | undefined
  #staysPlain = false

  constructor(text: string | Buffer) {
    this.#plain = bytesOf(text)
    this.length = this.#plain.length
  }

  get heldBytes(): number {
    return PIECE_BYTES + (this.#plain?.length ?? 0) + (this.#packed?.length ?? 0)
  }

  get isPacked(): boolean {
    return this.#packed !== undefined
  }

  /** Returns the plain text, without keeping it if it must be decompressed. */
  read(): Buffer {
    const chunkSize = this.length + constants.Z_MIN_CHUNK
    const finishFlush = constants.Z_SYNC_FLUSH
    return this.#plain ?? inflateRawSync(this.#packed as Buffer, { finishFlush, chunkSize })
  }

  /** Returns the plain text, and keeps it from now on. */
  plain(): Buffer {
    this.#staysPlain = true
    return (this.#plain ??= this.read())
  }

  /**
   * Returns the text as byte-aligned deflate blocks, none of which is marked final. Frees the plain
   * text if no client needs it.
   */
  packed(): Buffer {
    if (this.#packed) return this.#packed
    this.checksum()
    this.#packed = deflated(this.read())
    if (!this.#staysPlain && this.length >= DEFLATE_MIN_BYTES) this.#plain = undefined
    return this.#packed
  }

  checksum(): Checksum {
    return (this.#checksum ??= { crc: crc32(this.read()), shift: shiftOf(this.length) })
  }
}

/** Splits a text into pieces. If the text is a buffer, the pieces share its memory. */
export function piecesOf(given: Buffer | string): Piece[] {
  const text = bytesOf(given)
  const pieces: Piece[] = []
  for (let at = 0; at < text.length; at += PIECE_MAX_BYTES) {
    pieces.push(new Piece(text.subarray(at, at + PIECE_MAX_BYTES)))
  }
  return pieces
}

/** Returns the CRC-32 of the joined texts. */
export function crcOf(pieces: readonly Piece[]): number {
  return pieces.reduce((before, piece) => {
    const { crc, shift } = piece.checksum()
    return (times(before, shift) ^ crc) >>> 0
  }, 0)
}

/** Returns the parts of the gzip stream of the joined texts, which have `length` bytes. */
export function gzipOf(pieces: readonly Piece[], length: number): Buffer[] {
  const trailer = Buffer.allocUnsafe(FINAL_BLOCK.length + 8)
  trailer.set(FINAL_BLOCK)
  trailer.writeUInt32LE(length >>> 0, trailer.writeUInt32LE(crcOf(pieces), FINAL_BLOCK.length))
  return [GZIP_HEADER, ...pieces.map((piece) => piece.packed()), trailer]
}

/**
 * Concatenates buffers into a new allocation of the exact size. A buffer from zlib or from the
 * Node.js pool would keep a larger allocation in memory.
 */
export function joinBuffers(buffers: readonly Buffer[]): Buffer {
  const whole = Buffer.allocUnsafeSlow(lengthOf(buffers))
  let at = 0
  for (const buffer of buffers) at += buffer.copy(whole, at)
  return whole
}

export function lengthOf(items: readonly { readonly length: number }[]): number {
  return items.reduce((sum, { length }) => sum + length, 0)
}

/** Converts a text to bytes. Node.js allocates short buffers from its pool, so those are copied. */
function bytesOf(text: Buffer | string): Buffer {
  if (typeof text !== 'string') return text
  const bytes = Buffer.from(text)
  return bytes.length < bytes.buffer.byteLength ? joinBuffers([bytes]) : bytes
}

function deflated(plain: Buffer): Buffer {
  const { length } = plain
  if (length < DEFLATE_MIN_BYTES) {
    const head = Buffer.alloc(BLOCK_HEAD_BYTES)
    head.writeUInt16LE(~length & 0xff_ff, head.writeUInt16LE(length, 1))
    return joinBuffers([head, plain])
  }
  const isSmall = length <= SMALL_BYTES
  const blocks = deflateRawSync(plain, {
    finishFlush: constants.Z_SYNC_FLUSH,
    level: isSmall ? LEVEL : LARGE_LEVEL,
    windowBits: isSmall ? 13 : 15,
    memLevel: isSmall ? 5 : 8,
    // Node.js allocates a buffer below 4 KiB from its pool.
    chunkSize: isSmall ? 4_000 : constants.Z_DEFAULT_CHUNK,
  })
  return joinBuffers([blocks])
}

function shiftOf(length: number): number {
  let shift = ONE
  for (let left = length, power = ONE_BYTE; left > 0; left >>>= 1, power = times(power, power)) {
    if (left & 1) shift = times(shift, power)
  }
  return shift
}

/** Multiplies two polynomials modulo the CRC-32 polynomial. */
function times(left: number, right: number): number {
  let product = 0
  for (let bits = left | 0, term = right; bits !== 0; bits <<= 1) {
    if (bits < 0) product ^= term
    term = (term >>> 1) ^ (term & 1 ? POLYNOMIAL : 0)
  }
  return product
}
