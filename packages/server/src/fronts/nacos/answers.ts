/**
 * Answers in the forms of Nacos' HTTP API: bare in v1, and inside a result in v2 and v3.
 *
 * @module
 */

import type { PlainAnswer } from '../../http/frequent-calls.ts'
import { jsonAnswer } from '../shared/json-type.ts'

export const TEXT_HEADERS: PlainAnswer['headers'] = { 'content-type': 'text/plain; charset=utf-8' }

export const NOT_CACHED: PlainAnswer['headers'] = {
  'cache-control': 'no-cache,no-store',
  pragma: 'no-cache',
  expires: new Date(0).toUTCString(),
}

export function textAnswer(text: string): PlainAnswer {
  return { status: 200, headers: TEXT_HEADERS, body: text }
}

export function resultAnswer(data: unknown): PlainAnswer {
  return jsonAnswer({ code: 0, message: 'success', data })
}

/** Marks an answer that many requests get. */
export function shared(answer: PlainAnswer): PlainAnswer {
  return { ...answer, isShared: true }
}
