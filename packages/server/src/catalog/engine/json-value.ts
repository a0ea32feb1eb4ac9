/** The byte that ends a line of JSON. It never occurs inside the line. */
export const LINE_FEED = 10

/** Encodes a record as the value of a stored key. */
export function encodeJson(record: object): Buffer {
  return Buffer.from(JSON.stringify(record))
}

/** Decodes a stored value. Throws a `SyntaxError` if it is not JSON. */
export function decodeJson(value: Uint8Array): unknown {
  return JSON.parse(Buffer.from(value.buffer, value.byteOffset, value.length).toString())
}

/** Duplicates `isObject` of the `protocol` package, from which this folder may import only errors. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
