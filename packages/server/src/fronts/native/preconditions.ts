/**
 * The headers `If-Match` and `If-None-Match` (RFC 9110, section 13).
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import { invalidArgument, RegistryError } from '@rollcall/protocol'
import type { FastifyRequest } from 'fastify'
import { refusal } from '../../http/problem.ts'

/**
 * Throws `precondition_failed` unless a write may replace the content that has this ETag. `tag` is
 * undefined if the content does not exist.
 */
export type CheckTag = (tag: string | undefined) => void

type Name = 'if-match' | 'if-none-match'

const CONDITIONAL: ReadonlySet<string> = new Set(['PUT', 'PATCH', 'DELETE'])
const TAG = String.raw`(?:W/)?"[\x21\x23-\x7e\x80-\xff]*"`
const BLANK = String.raw`[ \t]*`
const TAGS = new RegExp(`^(?:${BLANK},)*${BLANK}${TAG}(?:${BLANK},(?:${BLANK}${TAG})?)*${BLANK}$`)
const EACH_TAG = new RegExp(TAG, 'g')
const WEAK = 'W/'

/** Returns the check that a request requires, if any. Throws `invalid_argument` for a malformed header. */
export function preconditionOf(headers: IncomingHttpHeaders): CheckTag | undefined {
  const wanted = tagsOf(headers, 'if-match')
  const unwanted = tagsOf(headers, 'if-none-match')
  if (!wanted && !unwanted) return undefined
  return (tag) => {
    // If-Match uses the strong comparison, which a weak tag never passes.
    if (wanted && !includes(wanted, tag)) throw preconditionFailed('If-Match', tag)
    if (unwanted && includes(unwanted.map(strong), tag)) {
      throw preconditionFailed('If-None-Match', tag)
    }
  }
}

/**
 * Rejects a conditional write to a route that does not check conditions, so that it never
 * overwrites content that its client meant to keep. `If-Match: *` is allowed for PATCH and DELETE,
 * which fail anyway if their target does not exist.
 */
export function mustCheck({ method, headers, routeOptions }: FastifyRequest): void {
  if (!CONDITIONAL.has(method) || routeOptions.config.checksTags === true) return
  const wanted = tagsOf(headers, 'if-match')
  const unwanted = tagsOf(headers, 'if-none-match')
  const isMet = !wanted || (wanted.includes('*') && method !== 'PUT')
  if (isMet && unwanted?.includes('*') !== true) return
  const message = `This route has no ETags; send ${isMet ? 'If-None-Match' : 'If-Match'} only to the routes of keys.`
  throw refusal('precondition_failed', message, {
    header: isMet ? 'If-None-Match' : 'If-Match',
    current: null,
  })
}

/** Returns the tags of a header with their quotes, or `*`. */
function tagsOf(headers: IncomingHttpHeaders, name: Name): readonly string[] | undefined {
  const text = headers[name]
  if (text === undefined) return undefined
  if (text.trim() === '*') return ['*']
  if (TAGS.test(text)) return text.match(EACH_TAG) ?? []
  const message = `${name} must be * or a list of ETags in double quotes, as "7", "9".`
  throw invalidArgument(message, { field: `headers.${name}` })
}

function includes(tags: readonly string[], tag: string | undefined): boolean {
  return tag !== undefined && (tags.includes('*') || tags.includes(tag))
}

function strong(tag: string): string {
  return tag.startsWith(WEAK) ? tag.slice(WEAK.length) : tag
}

function preconditionFailed(header: string, current: string | undefined): RegistryError {
  const found = current === undefined ? 'The key does not exist' : `The current ETag is ${current}`
  const message = `${found}, which ${header} excludes; read the key again.`
  const details = { header, current: current ?? null }
  return new RegistryError('precondition_failed', message, { details })
}

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Whether a write route supports `If-Match` and `If-None-Match`. */
    checksTags?: boolean
  }
}

/** Returns the text between the quotes of each tag of `If-None-Match`, weak or strong. */
export function tagsIn(header: string | undefined): string[] {
  return [...(header ?? '').matchAll(/(?:W\/)?"([^"]*)"/g)].flatMap(([, tag]) => tag ?? [])
}

/** Whether the client already has the representation with this tag. `*` matches every tag. */
export function isSeen(header: string | undefined, tag: string): boolean {
  return header?.trim() === '*' || tagsIn(header).includes(tag)
}
