/**
 * JSON with integers beyond 2^53, which `JSON.stringify` rejects. Some protocols use nanoseconds.
 *
 * @module
 */

export type WideJson =
  | string
  | number
  | boolean
  | bigint
  | null
  | readonly WideJson[]
  | { readonly [key: string]: WideJson | undefined }

/** Encodes like `JSON.stringify`, and a bigint as an integer. */
export function encodeWide(value: WideJson): string {
  if (typeof value === 'bigint') return value.toString()
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  if (isList(value)) return `[${value.map(encodeWide).join(',')}]`
  const pairs: string[] = []
  for (const [key, part] of Object.entries(value)) {
    if (part !== undefined) pairs.push(`${JSON.stringify(key)}:${encodeWide(part)}`)
  }
  return `{${pairs.join(',')}}`
}

function isList(value: object): value is readonly WideJson[] {
  return Array.isArray(value)
}
