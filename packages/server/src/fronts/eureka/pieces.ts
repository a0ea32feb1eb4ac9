/**
 * Joins pieces of text that were compressed separately into one gzip stream. A change of a long list
 * then compresses only one piece again. Several gzip members would be simpler, but Java's reader may
 * stop after any member.
 *
 * @module
 */

import { constants, crc32, deflateRawSync } from 'node:zlib'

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
const DEFLATE = { level: 6, finishFlush: constants.Z_SYNC_FLUSH }
/** Polynomials have the coefficient of x⁰ in the highest bit, as CRC-32 has. */
const POLYNOMIAL = 0xed_b8_83_20
const ONE = 0x80_00_00_00
const ONE_BYTE = ONE >>> 8

export function pieceOf(text: string, isGzip: boolean): Piece {
  const plain = Buffer.from(text)
  const { length } = plain
  let shift = ONE
  for (let left = length, power = ONE_BYTE; left > 0; left >>>= 1, power = times(power, power)) {
    if (left & 1) shift = times(shift, power)
  }
  return {
    bytes: isGzip ? deflateRawSync(plain, DEFLATE) : plain,
    length,
    crc: crc32(plain),
    shift,
  }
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

/** Multiplies two polynomials modulo that of CRC-32. */
function times(left: number, right: number): number {
  let product = 0
  for (let bits = left | 0, term = right; bits !== 0; bits <<= 1) {
    if (bits < 0) product ^= term
    term = (term >>> 1) ^ (term & 1 ? POLYNOMIAL : 0)
  }
  return product
}
