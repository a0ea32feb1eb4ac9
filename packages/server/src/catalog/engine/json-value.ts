/** The byte that ends a line of JSON, which contains no other. */
export const LINE_FEED = 10

/** Encodes a record as the value of a stored key. */
export function encodeJson(record: object): Buffer {
  return Buffer.from(JSON.stringify(record))
}

/** Throws a `SyntaxError` for other bytes than JSON. */
export function decodeJson(value: Uint8Array): unknown {
  return JSON.parse(Buffer.from(value.buffer, value.byteOffset, value.length).toString())
}

/** The catalog does not import the `isObject` of `protocol`. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
