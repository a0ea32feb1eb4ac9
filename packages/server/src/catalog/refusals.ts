/**
 * Errors and checks that several parts of the catalog share.
 *
 * @module
 */

import {
  checkLimit,
  invalidArgument,
  limitExceeded,
  RegistryError,
  type ErrorDetails,
} from '@rollcall/protocol/errors'
import { KV_LIMITS } from './limits.ts'

const FLAGS = /^(?:0|[1-9]\d{0,19})$/
const FLAGS_END = 2n ** 64n

export function checkFlags(flags: string): void {
  if (flags === '0' || (FLAGS.test(flags) && BigInt(flags) < FLAGS_END)) return
  throw invalidArgument('The flags must be an integer from 0 to 2^64 - 1.', { field: 'flags' })
}

export function keyNotFound(key: string): RegistryError {
  const message = `The key "${key}" does not exist; create it first.`
  return new RegistryError('key_not_found', message, { details: { key } })
}

export function sessionNotFound(session: string): RegistryError {
  const message = `Session "${session}" does not exist or has ended; list the sessions to see the present ones.`
  return new RegistryError('session_not_found', message, { details: { session } })
}

export function namespaceNotFound(path: string): RegistryError {
  const message = `The namespace "${path}" does not exist; create it first.`
  return new RegistryError('namespace_not_found', message, { details: { path } })
}

/** Names a namespace as the subject of an error message. The root's path is empty. */
export function placeName(path: string): string {
  return path === '' ? 'The root' : `"${path}"`
}

export function resourceNotFound(details: {
  readonly type: string
  readonly id: string
  readonly ns?: string
}): RegistryError {
  const { type, id, ns } = details
  const where = ns === undefined ? '' : ` in "${ns}"`
  const message = `The ${type} "${id}" does not exist${where}; create it first, or check its namespace.`
  return new RegistryError('resource_not_found', message, { details })
}

export function invalidParent(path: string, message: string): RegistryError {
  return new RegistryError('invalid_parent', message, { details: { path } })
}

export function alreadyExists(message: string, details: ErrorDetails): RegistryError {
  return new RegistryError('already_exists', message, { details })
}

export function forbidden(message: string, details: ErrorDetails): RegistryError {
  return new RegistryError('forbidden', message, { details })
}

export interface Conflict {
  readonly key: string
  readonly expected: number
  /** The key's current revision, or 0 if the key does not exist. */
  readonly actual: number
}

export function revisionConflict({ key, expected, actual }: Conflict): RegistryError {
  let message = `"${key}" is at revision ${actual}, not at ${expected}; read it again.`
  if (actual === 0) message = `"${key}" does not exist; expect the revision 0 to create it.`
  if (expected === 0) message = `"${key}" exists already, at revision ${actual}; read it first.`
  return new RegistryError('revision_conflict', message, { details: { key, expected, actual } })
}

export function restoreInProgress(): RegistryError {
  const message = 'A restore is already running; wait until it has finished.'
  return new RegistryError('restore_in_progress', message)
}

export function unavailable(message: string): RegistryError {
  return new RegistryError('unavailable', message)
}

export function shuttingDown(): RegistryError {
  return new RegistryError(
    'shutting_down',
    'This node is shutting down; ask another node, or try again later.',
  )
}

const LONE_SURROGATE = /\p{Cs}/u

/** Checks that a text of a user is well-formed Unicode with at most `bytesMax` UTF-8 bytes. */
export function checkText(what: string, text: string, bytesMax: number): void {
  const bytes = Buffer.byteLength(text)
  if (bytes > bytesMax) throw limitExceeded(`${what} bytes`, bytesMax, bytes)
  if (bytes !== text.length && LONE_SURROGATE.test(text)) {
    throw invalidArgument(`The ${what} must be well-formed Unicode.`, { field: what })
  }
}

export function checkKey(key: string, bytesMax: number = KV_LIMITS.keyBytes): void {
  if (key === '') throw invalidArgument('A key must have at least one byte.', { field: 'key' })
  checkText('key', key, bytesMax)
}

/**
 * Checks the prefix of a delete. An empty prefix is rejected, because it would delete everything.
 */
export function checkDeletePrefix(prefix: string): void {
  if (prefix === '') {
    throw invalidArgument('The prefix must have at least one byte.', { field: 'prefix' })
  }
  checkText('prefix', prefix, KV_LIMITS.keyBytes)
}

export function checkValue(value: Uint8Array): void {
  checkLimit('value bytes', KV_LIMITS.valueBytes, value.length)
}

export function checkRevision(field: string, revision: number): void {
  if (Number.isSafeInteger(revision) && revision >= 0) return
  throw invalidArgument('A revision must be an integer from 0 to 2^53 - 1.', { field })
}
