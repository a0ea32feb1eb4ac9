/**
 * The frames of HTTP/2 (RFC 9113) that the listener sends, and the header blocks of gRPC.
 *
 * @module
 */

import type { Status } from '../channel.ts'

export const [DATA, HEADERS, RST_STREAM, SETTINGS, PUSH_PROMISE] = [0, 1, 3, 4, 5]
export const [PING, GOAWAY, WINDOW_UPDATE, CONTINUATION] = [6, 7, 8, 9]
export const [END_STREAM, ACK, END_HEADERS, PADDED, WITH_PRIORITY] = [1, 1, 4, 8, 0x20]
export const HEAD_BYTES = 9
/** The default, which every client accepts. */
export const FRAME_MAX_BYTES = 16_384
export const FIRST_WINDOW_BYTES = 65_535

/** Sets the size of the table to 0, which suits any setting of the client. Then status 200 and the type. */
export const ANSWER_HEAD = Buffer.from('\u0020\u0088\u000F\u0010\u0010application/grpc', 'latin1')
export const TRAILER_OK = literal('grpc-status', '0')

export interface Frame {
  readonly type: number
  readonly flags: number
  readonly id: number
  readonly content: Buffer
  /** What the reader has removed. It counts for the windows. */
  readonly paddingBytes?: number
}

export function encodeFrames(frames: readonly Frame[]): Buffer {
  let [length, at] = [0, 0]
  for (const { content } of frames) length += HEAD_BYTES + content.length
  const bytes = Buffer.allocUnsafe(length)
  for (const { type, flags, id, content } of frames) {
    bytes.writeUInt32BE(content.length * 256 + type, at)
    bytes[at + 4] = flags
    bytes.set(content, bytes.writeUInt32BE(id, at + 5))
    at += HEAD_BYTES + content.length
  }
  return bytes
}

export function words(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(values.length * 4)
  for (const [at, value] of values.entries()) bytes.writeUInt32BE(value, at * 4)
  return bytes
}

/** The message is printable ASCII without a percent sign, and has less than 255 characters. */
export function trailerOf({ code, message }: Status): Buffer {
  return Buffer.concat([literal('grpc-status', String(code)), literal('grpc-message', message)])
}

function literal(name: string, value: string): Buffer {
  const length = value.length < 127 ? [value.length] : [127, value.length - 127]
  return Buffer.from([0, name.length, ...Buffer.from(name), ...length, ...Buffer.from(value)])
}
