/**
 * The form in which the answers of all protocols are recorded and compared.
 *
 * @module
 */

export type Json = null | boolean | number | string | readonly Json[] | JsonObject

export interface JsonObject {
  readonly [field: string]: Json
}

export type Answer = {
  /** The HTTP status, the result code of a gRPC call, or the response code of DNS. */
  readonly status: number | string
  readonly headers: Readonly<Record<string, string>>
  readonly body: Json
}

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

export function isList(value: unknown): value is readonly Json[] {
  return Array.isArray(value)
}

/** Returns the value at a path such as `instances.0.id`, or undefined if there is none. */
export function valueAt(root: Json, path: string): Json | undefined {
  let value: Json | undefined = root
  for (const step of path.split('.')) {
    if (isList(value)) value = value[Number(step)]
    else value = isObject(value) ? value[step] : undefined
  }
  return value
}
