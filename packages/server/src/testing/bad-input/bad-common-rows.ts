/**
 * Invalid input that many routes of the catalog have in common.
 *
 * @module
 */

import type { ErrorCode } from '@rollcall/protocol'

/** The parts of a valid request. */
export interface SoundCall {
  /** Values of path parameters, percent-encoded. */
  readonly path?: Readonly<Record<string, string>>
  readonly query?: string
  readonly body?: unknown
}

export interface Row {
  readonly what: string
  readonly code: ErrorCode
  /** The request line, if it contains the mistake. */
  readonly line?: string
  readonly body?: unknown
  readonly headers?: Readonly<Record<string, string>>
  /** The expected `details.field`. */
  readonly field?: string
}

/** One more than the greatest safe integer. */
const TOO_GREAT = '9007199254740992'

export const badLine = (what: string, line: string, code: ErrorCode = 'invalid_argument'): Row => ({
  what,
  code,
  line,
})

export const badNumbers = (name: string, line: string): Row[] =>
  ['-1', '1.5', 'x', '', TOO_GREAT].map((value) =>
    badLine(`${name} "${value}"`, `${line}${name}=${value}`),
  )

export const badWaiting = (line: string): Row[] =>
  ['30x', '-1', '1.5s', '1h', ''].map((wait) => badLine(`wait "${wait}"`, `${line}wait=${wait}`))

export const badField = (field: string, body: object): Row => ({
  what: `the body ${JSON.stringify(body)}`,
  code: 'invalid_argument',
  body,
  field,
})

export const badKeeping = (): Row[] =>
  ['', 'x'.repeat(65), 'a b', 'é'].map((key) => ({
    what: `the Idempotency-Key "${key.slice(0, 8)}" of ${key.length}`,
    code: 'invalid_argument',
    headers: { 'idempotency-key': key },
  }))

export const badFreshness = (line: string, mark = '?'): Row[] => [
  ...['none', '', 'VIEW'].map((value) =>
    badLine(`consistency "${value}"`, `${line}${mark}consistency=${value}`),
  ),
  ...['-1', '1.5', 'x', TOO_GREAT].map((value) => ({
    what: `X-Rollcall-Min-Revision "${value}"`,
    code: 'invalid_argument' as const,
    line,
    headers: { 'x-rollcall-min-revision': value },
  })),
]

export const badPages = (line: string): Row[] => [
  ...['0', '-1', '1.5', 'many', ''].map((limit) =>
    badLine(`limit "${limit}"`, `${line}limit=${limit}`),
  ),
  badLine('limit 1,001', `${line}limit=1001`, 'limit_exceeded'),
  ...['', '!!!', 'x'.repeat(1_025)].map((cursor) =>
    badLine(`cursor "${cursor.slice(0, 8)}" of ${cursor.length}`, `${line}cursor=${cursor}`),
  ),
]
