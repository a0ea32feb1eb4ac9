import type { PlainAnswer } from '../../http/frequent-calls.ts'

/** The content type of JSON that is sent as text or bytes, equal to the one that the framework sets. */
export const JSON_TYPE = 'application/json; charset=utf-8'

export const JSON_HEADERS: PlainAnswer['headers'] = { 'content-type': JSON_TYPE }

/** Returns an answer with `value` as its JSON body. */
export function jsonAnswer<Value>(value: Value, status: number = 200): PlainAnswer<Value> {
  return { status, headers: JSON_HEADERS, body: JSON.stringify(value) }
}
