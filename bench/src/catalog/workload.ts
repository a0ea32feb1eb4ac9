/**
 * The names and values of the keys in all scenarios, for our own drivers and, as Lua, for wrk.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'

/** The start of the name of every key. */
export const KEY_PREFIX = 'catalog/bench/entry-'
export const KEY_DIGITS = 12
export const VALUE_BYTES = 256
/** The default number of keys, which are used in turn. */
export const KEYS = 10_000
/** The size of the transactions that fill a catalog. They are small enough not to delay other requests. */
export const FILLING = { valueBytes: VALUE_BYTES, batch: 500, connections: 4 } as const

/** Returns the name of key number `n`, with 32 bytes. */
export function keyOf(n: number): string {
  return KEY_PREFIX + String(n).padStart(KEY_DIGITS, '0')
}

/** Returns the path of a key that needs no escaping. */
export function kvPath(key: string): string {
  return `${API_BASE}/kv/${key}`
}

const BYTES = 'application/octet-stream'

/** A script for wrk that puts a value of this size under `keys` names in turn. */
export function puttingLua(keys: number, valueBytes: number): string {
  return `
local n = -1
local value = string.rep("x", ${valueBytes})
local headers = { ["content-type"] = "${BYTES}" }
function request()
  n = (n + 1) % ${keys}
  local path = string.format("${kvPath(KEY_PREFIX)}%0${KEY_DIGITS}d", n)
  return wrk.format("PUT", path, headers, value)
end
`
}

/** A script for wrk that reads `keys` names in turn. `query` is appended to each path. */
export function gettingLua(keys: number, query = ''): string {
  return `
local n = -1
function request()
  n = (n + 1) % ${keys}
  return wrk.format("GET", string.format("${kvPath(KEY_PREFIX)}%0${KEY_DIGITS}d", n) .. "${query}")
end
`
}

/** Returns the JSON body of a transaction that puts `size` keys, starting at number `first`. */
export function txnOf(first: number, size: number, valueBytes: number): string {
  const valueBase64 = Buffer.alloc(valueBytes, 'x').toString('base64')
  const then = Array.from({ length: size }, (_, at) => ({
    put: { key: keyOf(first + at), valueBase64 },
  }))
  return JSON.stringify({ then })
}
