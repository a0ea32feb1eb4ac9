/**
 * Why a check has failed.
 *
 * @module
 */

import { isError } from '@rollcall/runtime'

export interface Problem {
  /**
   * Describes the fault; the same fault always gives the same text. The text is published, so it
   * contains no query, body or output.
   */
  readonly reason: string
  /** Nothing listens, which is normal while a program starts. */
  readonly isClosed: boolean
  /** The checker lacks a resource or a resolver, which says nothing about the target. */
  readonly isOwnFault?: boolean
  /** The target works, and asks for less load. */
  readonly isWarning?: boolean
}

/** The errors which mean that this machine has run out of files, memory or processes. */
const SHORTAGES = new Set(['EMFILE', 'ENFILE', 'ENOBUFS', 'ENOMEM', 'ENOSPC', 'EAGAIN'])
/**
 * Other local errors: this machine has no port or address to connect from, it forbids the
 * connection, or the check's program file is being written.
 */
const OBSTACLES = new Set([
  'EADDRNOTAVAIL',
  'EADDRINUSE',
  'EAFNOSUPPORT',
  'ENETDOWN',
  'EPERM',
  'ETXTBSY',
])

/** Returns a failure with the given reason. */
export function problem(reason: string): Problem {
  return { reason, isClosed: false }
}

/**
 * Converts an error to a failure. The reason has only the error's code, if there is one, because a
 * library's message may quote the target.
 */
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
