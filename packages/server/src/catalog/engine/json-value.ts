/** Encodes a record as the value of a stored key. */
export function encodeJson(record: object): Uint8Array {
  return Buffer.from(JSON.stringify(record))
}

/** Throws a `SyntaxError` for other bytes than JSON. */
export function decodeJson(value: Uint8Array): unknown {
  return JSON.parse(Buffer.from(value.buffer, value.byteOffset, value.length).toString())
}
