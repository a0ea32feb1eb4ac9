/**
 * Sends a call, and removes from the answer what no two servers have in common: times, the version of
 * a delta, `MODIFIED` in place of `ADDED`, the order of lists and maps, and the layout of XML.
 *
 * @module
 */

import type { Call } from './calls.ts'

export type Type = 'application/json' | 'application/xml'

export interface Seen {
  readonly status: number
  readonly type: string | undefined
  readonly body: unknown
}

const TIMES =
  'registrationTimestamp|lastRenewalTimestamp|lastUpdatedTimestamp|evictionTimestamp|serviceUpTimestamp'
const JSON_TIME = new RegExp(`("(?:${TIMES})":"?)\\d{13}`, 'g')
const XML_TIME = new RegExp(`(<(?:${TIMES})>)\\d{13}`, 'g')

export async function send(url: string, { line, body }: Call, accept: Type): Promise<Seen> {
  const [method = '', path = ''] = line.split(' ')
  const type = body?.startsWith('<') === true ? 'application/xml' : 'application/json'
  const answer = await fetch(`${url}/eureka/${path}`, {
    method,
    headers: { accept, ...(body !== undefined && { 'content-type': type }) },
    ...(body !== undefined && { body }),
  })
  const { status, headers } = answer
  let text = await answer.text()
  // Spring fills an empty error with a page of its own.
  if (method !== 'GET' || status !== 200) {
    return { status, type: undefined, body: status === 400 || status < 300 ? text : undefined }
  }
  if (path === 'apps/delta') text = withoutVersion(text)
  text = text.replaceAll(/(actionType\W+)MODIFIED/g, '$1ADDED')
  const shown = accept === 'application/json' ? plainJson(text) : plainXml(text)
  return { status, type: headers.get('content-type') ?? undefined, body: shown }
}

/** Eureka's version is a small counter, so a version that does not fit an `int` stays a difference. */
function withoutVersion(text: string): string {
  return text.replace(/(?<=versions__delta\W{1,3})\d+/, (digits) =>
    Number(digits) < 2 ** 31 ? '0' : digits,
  )
}

function plainJson(text: string): unknown {
  const keyOf = (item: Record<string, string>): string => item['name'] ?? item['instanceId'] ?? ''
  return JSON.parse(text.replaceAll(JSON_TIME, '$11'), (_key, value: unknown) =>
    Array.isArray(value)
      ? (value as Record<string, string>[]).toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
      : value,
  )
}

/** Returns each element that has no children as a line with its application and instance, sorted. */
function plainXml(text: string): string[] {
  const xml = text
    .replaceAll(XML_TIME, '$11')
    .replaceAll('&quot;', '"')
    .replaceAll('&apos;', "'")
    .replaceAll(/<([^\s<>/]+)([^<>]*)\/>/g, '<$1$2></$1>')
  const lines: string[] = []
  const open: string[] = []
  for (const [, tag, name, content, opened] of xml.matchAll(
    /<(([^\s<>/]+)[^<>]*)>([^<]*)<\/\2>|<([^<>/][^<>]*)>|<\/[^<>]+>/g,
  )) {
    if (opened !== undefined) open.push(opened)
    else if (tag === undefined) open.pop()
    else {
      if (name === 'instanceId' || (name === 'name' && open.at(-1) === 'application')) {
        open.push(`${open.pop()}=${content}`)
      }
      lines.push(`${open.join('/')}/${tag}: ${content}`)
    }
  }
  return lines.sort()
}
