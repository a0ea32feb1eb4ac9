/**
 * One line of the audit log.
 *
 * @module
 */

import { LIMITS, unicodeEscape, type AuditLine } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import { isChange, type AuditEvent } from '../../security/index.ts'

/**
 * Longer texts are truncated. It is the length of the longest key, so only invalid names are
 * affected.
 */
const TEXT_MAX_LENGTH = LIMITS.kvKeyMaxBytes
/**
 * JSON allows these characters, but some readers treat them as line breaks, and some control
 * terminals.
 */
const UNSAFE = /[\u007f-\u009f\u061c\u200b-\u200f\u2028-\u202e\u2066-\u2069]/g
/** Quotes inside texts are escaped, so a text cannot imitate the field. */
const RESULT = /,"result":"(\w+)"/

/**
 * Returns the rest of a line, from the field `principal` to the line break. Equal events produce
 * equal texts.
 */
export function fieldsOf(event: AuditEvent): string {
  const fields = {
    principal: event.principal,
    by: event.by,
    subject: event.subject,
    user: event.user,
    token: event.token,
    address: event.address,
    operation: event.operation,
    name: bounded(event.name),
    env: bounded(event.env),
    type: bounded(event.type),
    id: bounded(event.id),
    key: bounded(event.key),
    to: bounded(event.to),
    action: event.action,
    needs: event.needs,
    origin: bounded(event.origin),
    via: event.via,
    result: event.result,
    repeated: event.repeated,
  } satisfies Record<Exclude<keyof AuditLine, 'time' | 'node'>, unknown>
  return `${JSON.stringify(fields).slice(1).replaceAll(UNSAFE, unicodeEscape)}\n`
}

/** Returns the start of a line, which precedes the result of `fieldsOf`. */
export function startOf(wallMs: number, node: string): string {
  return `${timeFieldOf(wallMs)},"node":${JSON.stringify(node)},`
}

/** Returns the start of a line up to the end of its time. Such texts sort by their times. */
export function timeFieldOf(wallMs: number): string {
  return `{"time":"${new Date(wallMs).toISOString()}"`
}

export function isLineOfChange(line: string): boolean {
  return isChange(RESULT.exec(line)?.[1] ?? '')
}

/** Returns undefined for a line that a crash has torn, or that another program wrote. */
export function parseLine(line: string): AuditLine | undefined {
  if (!line.startsWith('{"time":') || !RESULT.test(line)) return undefined
  return tryJson(line) as AuditLine | undefined
}

function bounded(text: string | undefined): string | undefined {
  if (text === undefined || text === '') return undefined
  return text.length > TEXT_MAX_LENGTH ? `${text.slice(0, TEXT_MAX_LENGTH)}…` : text
}
