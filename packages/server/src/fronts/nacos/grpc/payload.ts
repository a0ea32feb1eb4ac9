/**
 * The one protobuf message of the protocol. All its fields have a length, so it needs no library:
 *
 *     Payload  { 2: Metadata, 3: Any }
 *     Metadata { 3: type, 7: headers (repeated { 1: name, 2: value }), 8: the IP of the client }
 *     Any      { 2: JSON }
 *
 * @module
 */

import { checkLimit, invalidArgument } from '@rollcall/protocol'

export interface Payload {
  readonly type: string
  /** The headers, by lowercase name. */
  readonly headers: Readonly<Record<string, string>>
  readonly json: Buffer
}

/**
 * The length of the prefix before each gRPC message, which has a compression flag and the message's
 * length.
 */
export const PREFIX_BYTES = 5

const METADATA = 2
const BODY = 3
const TYPE = 3
const HEADER = 7
const NAME = 1
const VALUE = 2
const JSON_VALUE = 2
const VARINT = 0
const FIXED_64 = 1
const WITH_LENGTH = 2
const FIXED_32 = 5
/** The most fields of one message in the payload. Real clients send about ten headers. */
const FIELDS_MAX = 128
const VARINT_MAX_BYTES = 10
const NO_BYTES = Buffer.alloc(0)
const DAMAGED = 'The message is not a Nacos payload; use a Nacos client of version 2 or later.'

/** Reads a message without its prefix. Throws a `RegistryError`. */
export function decodePayload(bytes: Buffer): Payload {
  const headers = Object.create(NO_HEADERS) as Record<string, string>
  let type = ''
  let json: Buffer = NO_BYTES
  for (const outer = new FieldReader(bytes, 0, bytes.length); outer.next();) {
    if (outer.number !== METADATA && outer.number !== BODY) continue
    for (const inner = outer.inside(); inner.next();) {
      if (outer.number === BODY) {
        if (inner.number === JSON_VALUE) json = inner.bytes()
      } else if (inner.number === TYPE) type = inner.text()
      else if (inner.number === HEADER) readHeader(inner.inside(), headers)
    }
  }
  return { type, headers, json }
}

/** A prototype without inherited names. V8 would make an object without any prototype a slow dictionary. */
const NO_HEADERS = Object.freeze(Object.create(null) as object)

function readHeader(entry: FieldReader, headers: Record<string, string>): void {
  let name = ''
  let value = ''
  while (entry.next()) {
    if (entry.number === NAME) name = entry.text()
    else if (entry.number === VALUE) value = entry.text()
  }
  headers[name.toLowerCase()] = value
}

/** Iterates over the length-delimited fields of a protobuf message, and skips the other fields. */
class FieldReader {
  number = 0
  readonly #bytes: Buffer
  readonly #end: number
  #start = 0
  #at: number
  #count = 0

  constructor(bytes: Buffer, start: number, end: number) {
    this.#bytes = bytes
    this.#at = start
    this.#end = end
  }

  next(): boolean {
    while (this.#at < this.#end) {
      this.#count += 1
      checkLimit('headers of a gRPC request', FIELDS_MAX, this.#count)
      const tag = this.#varint()
      const length = this.#lengthOf(tag % 8)
      this.number = Math.floor(tag / 8)
      this.#start = this.#at
      this.#at += length
      if (this.#at > this.#end) throw invalidArgument(DAMAGED)
      if (tag % 8 === WITH_LENGTH) return true
    }
    return false
  }

  inside(): FieldReader {
    return new FieldReader(this.#bytes, this.#start, this.#at)
  }

  text(): string {
    return this.#bytes.toString('utf8', this.#start, this.#at)
  }

  bytes(): Buffer {
    return this.#bytes.subarray(this.#start, this.#at)
  }

  #lengthOf(wireType: number): number {
    if (wireType === WITH_LENGTH) return this.#varint()
    if (wireType === FIXED_64) return 8
    if (wireType === FIXED_32) return 4
    if (wireType !== VARINT) throw invalidArgument(DAMAGED)
    this.#varint()
    return 0
  }

  #varint(): number {
    const end = Math.min(this.#end, this.#at + VARINT_MAX_BYTES)
    for (let value = 0, factor = 1; this.#at < end; factor *= 128) {
      const byte = this.#bytes[this.#at++] ?? 0
      value += (byte & 0x7f) * factor
      if (byte < 0x80) return value
    }
    throw invalidArgument(DAMAGED)
  }
}

/** Returns a message with its prefix. `type` is ASCII, and the pieces together are JSON. */
export function encodePayload(type: string, json: readonly (string | Buffer)[]): Buffer {
  let jsonBytes = 0
  for (const piece of json) jsonBytes += Buffer.byteLength(piece)
  const metadataBytes = fieldBytes(type.length)
  const bodyBytes = fieldBytes(jsonBytes)
  const length = fieldBytes(metadataBytes) + fieldBytes(bodyBytes)
  const bytes = Buffer.allocUnsafe(PREFIX_BYTES + length)
  let at = bytes.writeUInt32BE(length, bytes.writeUInt8(0))
  const begin = (number: number, size: number): void => {
    bytes[at++] = number * 8 + WITH_LENGTH
    let rest = size
    for (; rest >= 0x80; rest >>>= 7) bytes[at++] = (rest & 0x7f) | 0x80
    bytes[at++] = rest
  }
  begin(METADATA, metadataBytes)
  begin(TYPE, type.length)
  at += bytes.write(type, at, 'latin1')
  begin(BODY, bodyBytes)
  begin(JSON_VALUE, jsonBytes)
  for (const piece of json)
    at += typeof piece === 'string' ? bytes.write(piece, at) : piece.copy(bytes, at)
  return bytes
}

/** The size of a field with its tag and its length. */
function fieldBytes(size: number): number {
  return 1 + Math.max(1, Math.ceil((32 - Math.clz32(size)) / 7)) + size
}
