/**
 * Why a check has failed.
 *
 * @module
 */

import { isError } from '@rollcall/runtime'

export interface Problem {
  /** The same for the same fault. It is published, so it contains no query, body or output. */
  readonly reason: string
  /** Nothing listens, which is normal while a program starts. */
  readonly isClosed: boolean
  /** The checker lacks a resource or a resolver, which says nothing about the target. */
  readonly isOwnFault?: boolean
  /** The target works, and asks for less load. */
  readonly isWarning?: boolean
}

/** This machine has no file, memory or process left. */
const SHORTAGES = new Set(['EMFILE', 'ENFILE', 'ENOBUFS', 'ENOMEM', 'ENOSPC', 'EAGAIN'])
/** It has no port or address to call from, forbids the call, or is writing the program of a check. */
const OBSTACLES = new Set([
  'EADDRNOTAVAIL',
  'EADDRINUSE',
  'EAFNOSUPPORT',
  'ENETDOWN',
  'EPERM',
  'ETXTBSY',
])

/** A failure with a sentence of its own. */
export function problem(reason: string): Problem {
  return { reason, isClosed: false }
}

/** Names only the code of an error of a library, since its message may quote the target. */
export function problemOfError(what: string, error: unknown): Problem {
  const cause = causeOf(error)
  return {
    reason: `${what} (${cause})`,
    isClosed: cause === 'ECONNREFUSED',
    ...((SHORTAGES.has(cause) || OBSTACLES.has(cause)) && { isOwnFault: true }),
  }
}

/** Whether this machine has run out of files, memory or processes. */
export function isShortage(error: unknown): boolean {
  return SHORTAGES.has(causeOf(error))
}

/** The code of an error, or else its message. */
export function causeOf(error: unknown): string {
  const { code, message }: Partial<NodeJS.ErrnoException> = isError(error) ? error : {}
  return code ?? message ?? 'unknown error'
}
