/**
 * Converts the filters of the audit log between the page's URL, the form and the API request.
 *
 * @module
 */

import {
  ACTION_WORDS,
  AUDIT_AREAS,
  originalName,
  type AuditLine,
  type ClusterAuditQuery,
} from '@rollcall/protocol'

type Filter = Exclude<keyof ClusterAuditQuery, 'limit'>

/**
 * The filters in the URL. Times are in ISO 8601, so that a link selects the same lines in every
 * time zone.
 */
export type AuditParams = Readonly<Partial<Record<Filter, string>>>

const DETAILS = ['env', 'type', 'id', 'to', 'action', 'origin', 'via'] as const

const EDIT_WORDS: ReadonlyMap<string, string> = new Map(
  Object.entries({ ...ACTION_WORDS, merge: ACTION_WORDS.update, copy: 'copied' }),
)

/** Returns the API query. Throws an error with a message for the user if a time is invalid. */
export function queryOf(params: AuditParams): ClusterAuditQuery {
  const since = timeOf(params.since)
  const until = timeOf(params.until)
  if (since !== undefined && until !== undefined && since > until)
    throw new Error('“From” is after “To”; change one of them.')
  return {
    person: params.person || undefined,
    principal: params.principal || undefined,
    name: params.name || undefined,
    area: AUDIT_AREAS.find((area) => area === params.area),
    env: params.env || undefined,
    since,
    // The form shows whole seconds, so include all of the last second.
    until: until !== undefined && until % 1_000 === 0 ? until + 999 : until,
    refused: params.refused === 'true' || undefined,
    cursor: params.cursor || undefined,
  }
}

function timeOf(text: string | undefined): number | undefined {
  if (!text) return undefined
  const atMs = /^\d{4}-/.test(text) ? Date.parse(text) : Number.NaN
  if (!Number.isNaN(atMs)) return Math.max(0, atMs)
  throw new Error('A time in the address is invalid; choose it again, and search.')
}

/** Returns `2026-01-31T14:03:09` in the time zone of the browser; empty for an invalid time. */
export function localTime(time: string | number): string {
  const at = new Date(time)
  const shifted = new Date(at.getTime() - at.getTimezoneOffset() * 60_000)
  return Number.isNaN(shifted.getTime()) ? '' : shifted.toISOString().slice(0, 19)
}

/** The reverse of `localTime`. */
export function universalTime(local: string): string {
  return local && new Date(local).toISOString().replace('.000', '')
}

/**
 * Unescapes a name from an audit line. Only service and instance names are escaped, and only their
 * lines have an env.
 */
export function shownIn({ env }: AuditLine, text: string): string {
  return env === undefined ? text : originalName(text)
}

/**
 * Returns the write of a resource as a phrase, such as `deleted machine web-4`. Returns undefined
 * for other lines, and for a write that has failed.
 */
export function editIn({
  operation,
  action,
  type,
  id,
  key = id,
  result,
}: AuditLine): string | undefined {
  const [, method] = /^catalog\.resources\.(\w+)$/.exec(operation) ?? []
  const word = method === undefined ? undefined : EDIT_WORDS.get(action ?? method)
  return word && key && result === 'ok' ? `${word} ${type} ${key}` : undefined
}

export function detailsOf(line: AuditLine): (readonly [field: string, text: string])[] {
  const shown: readonly string[] = editIn(line) === undefined ? [] : ['type', 'action']
  return DETAILS.filter((field) => !shown.includes(field)).flatMap((field) => {
    const text = line[field]
    const isSamePath = field === 'to' && text === line.name
    return text === undefined || isSamePath ? [] : [[field, shownIn(line, text)] as const]
  })
}
