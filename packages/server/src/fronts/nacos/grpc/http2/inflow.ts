/**
 * Assembles gRPC messages from the bytes that a client sends on an HTTP/2 stream.
 *
 * @module
 */

import { CODES, GrpcStatus } from '../channel.ts'
import { PREFIX_BYTES } from '../payload.ts'

const NO_BYTES = Buffer.alloc(0)

const COMPRESSED = new GrpcStatus(CODES.unimplemented, 'Send the message without compression.')
const TOO_LARGE = new GrpcStatus(
  CODES.exhausted,
  'The message is too large; send less, or raise limits.catalogBodyMaxBytes.',
)

export class Inflow {
  /** The number of bytes that are not taken yet. */
  length = 0
  /** The number of ticks for which the first message has been arriving. */
  ticks = 0
  #bytes = NO_BYTES

  /** The number of bytes after the first message. Negative while that message is incomplete. */
  get surplus(): number {
    return this.length - PREFIX_BYTES - this.#messageBytes()
  }

  /**
   * Appends a copy of the piece, since keeping the piece itself would keep everything that was read
   * with it in memory. The buffer grows by doubling.
   */
  add(piece: Buffer): void {
    const needed = this.length + piece.length
    if (needed > this.#bytes.length) {
      const bytes = Buffer.allocUnsafe(needed + this.length)
      this.#bytes.copy(bytes, 0, 0, this.length)
      this.#bytes = bytes
    }
    this.#bytes.set(piece, this.length)
    this.length = needed
  }

  /** Returns why the first message is not acceptable, as soon as that is known. */
  refusal(messageMaxBytes: number): GrpcStatus | undefined {
    if (this.length < PREFIX_BYTES) return undefined
    if (this.#bytes[0] !== 0) return COMPRESSED
    return this.#messageBytes() > messageMaxBytes ? TOO_LARGE : undefined
  }

  /** Removes the first message, which must be whole, and returns it without its prefix. */
  take(): Buffer {
    const end = PREFIX_BYTES + this.#messageBytes()
    const message = this.#bytes.subarray(PREFIX_BYTES, end)
    this.length -= end
    this.#bytes = this.length === 0 ? NO_BYTES : this.#bytes.subarray(end)
    this.ticks = 0
    return message
  }

  clear(): void {
    this.length = 0
    this.#bytes = NO_BYTES
  }

  #messageBytes(): number {
    return this.length < PREFIX_BYTES ? 0 : this.#bytes.readUInt32BE(1)
  }
}
