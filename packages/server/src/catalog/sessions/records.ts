/**
 * The stored form of marks and sessions. All values are JSON.
 *
 * ```
 * m/f/<key>     the flags of a user's key, unless they are 0
 * m/h/<key>     how often the key was acquired, and the session that holds it
 * m/w/<key>     the key cannot be acquired for a while, since the session of its holder has ended
 * m/!horizon    see `index-floor.ts`
 * u/<id>        a session; it stays until its keys are released
 * u/<id>/alive  exists while the session lives; attached to an engine lease if it has a ttl
 * ```
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import type { Operation } from '../engine.ts'
import { decodeRecord, putRecord } from '../json-record.ts'
import { FAMILY } from '../key-schema.ts'
import { SESSION_LIMITS } from '../limits.ts'

const DelayMs = Type.Number({ minimum: 0, maximum: SESSION_LIMITS.lockDelayMs })

/** The schemas of marks, by their letter in the key: flags, hold, and wait (the lock delay). */
export const MARKS = {
  f: Type.Object({ flags: Type.String({ pattern: '^[1-9][0-9]{0,19}$' }) }),
  h: Type.Object({ count: Type.Integer({ minimum: 1 }), holder: Type.Optional(Type.String()) }),
  w: Type.Object({ delayMs: DelayMs }),
}
export type MarkKind = keyof typeof MARKS
export type Mark<Kind extends MarkKind> = Static<(typeof MARKS)[Kind]>

export const SessionRecord = Type.Object({
  /** What happens to the session's keys when the session ends. */
  atEnd: Type.Enum(['release', 'delete']),
  /** How long those keys cannot be acquired after the session ends. */
  lockDelayMs: DelayMs,
  /** See `note.ts`. */
  note: Type.String(),
  owner: Type.Optional(Type.String()),
  /** Set only if the owner is a subject: the principals whose limits the session counts against. */
  principals: Type.Optional(Type.Array(Type.String())),
  /**
   * The checks and nodes whose failure invalidates the session. The catalog only indexes these
   * strings.
   */
  ties: Type.Optional(Type.Array(Type.String())),
})
export type SessionRecord = Static<typeof SessionRecord>

export const INDEX_FLOOR_KEY = `${FAMILY.mark}/!horizon`
export const SESSION_PREFIX = `${FAMILY.session}/`
const ALIVE = '/alive'

export function markKey(kind: MarkKind, key: string): string {
  return `${FAMILY.mark}/${kind}/${key}`
}

/** Returns undefined for a key with another format. */
export function parseMarkKey(stored: string): { kind: MarkKind; key: string } | undefined {
  const kind = stored.charAt(2)
  const isMark = stored[3] === '/' && (kind === 'f' || kind === 'h' || kind === 'w')
  return isMark ? { kind, key: stored.slice(4) } : undefined
}

export function sessionKey(id: string): string {
  return SESSION_PREFIX + id
}

export function aliveKey(id: string): string {
  return sessionKey(id) + ALIVE
}

export function parseSessionKey(stored: string): { id: string; isAlive: boolean } {
  const isAlive = stored.endsWith(ALIVE)
  return { id: stored.slice(SESSION_PREFIX.length, isAlive ? -ALIVE.length : undefined), isAlive }
}

/** Puts a mark, or deletes it. */
export function writeMark<Kind extends MarkKind>(
  kind: Kind,
  key: string,
  mark: Mark<Kind> | undefined,
): Operation {
  const stored = markKey(kind, key)
  return mark ? putRecord(stored, mark) : { kind: 'delete', key: stored }
}

/** Returns the flags that the operations of one branch set, by the user's key. */
export function flagsWrittenBy(branch: readonly Operation[]): Map<string, string> {
  const written = new Map<string, string>()
  const prefix = markKey('f', '')
  for (const operation of branch) {
    if (operation.kind !== 'put' && operation.kind !== 'delete') continue
    if (!operation.key.startsWith(prefix)) continue
    const mark = operation.kind === 'put' ? decodeRecord(MARKS.f, operation.value) : undefined
    written.set(operation.key.slice(prefix.length), mark?.flags ?? '0')
  }
  return written
}

export function writeFlags(key: string, flags: string): Operation {
  return writeMark('f', key, flags === '0' ? undefined : { flags })
}
