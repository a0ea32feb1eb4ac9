/**
 * The errors that a caller can receive. Each protocol maps the codes to its own statuses. A code
 * never changes its meaning and has a heading in `docs/reference/errors.md`; a test checks both.
 *
 * @module
 */

/** Every code, in the order of the reference. */
export const ERROR_CODES = [
  'invalid_argument',
  'invalid_json',
  'invalid_backup',
  'unauthenticated',
  'forbidden',
  'service_not_found',
  'instance_not_found',
  'key_not_found',
  'namespace_not_found',
  'resource_not_found',
  'lease_not_found',
  'session_not_found',
  'group_not_found',
  'member_not_found',
  'route_not_found',
  'method_not_allowed',
  'not_acceptable',
  'request_timeout',
  'unsupported_media_type',
  'limit_exceeded',
  'uri_too_long',
  'headers_too_large',
  'superseded',
  'ambiguous_zone',
  'revision_conflict',
  'already_exists',
  'invalid_parent',
  'would_cycle',
  'not_empty',
  'idempotency_conflict',
  'lock_held',
  'not_holder',
  'catalog_not_shared',
  'not_a_cluster',
  'join_in_progress',
  'not_in_sync',
  'last_voter',
  'restore_in_progress',
  'lease_lost',
  'compacted',
  'precondition_failed',
  'schema_violation',
  'store_failed',
  'too_many_watchers',
  'rate_limited',
  'not_ready',
  'shutting_down',
  'unavailable',
  'quorum_lost',
  'engine_full',
  'generation_changed',
  'outcome_unknown',
  'internal',
] as const

export type ErrorCode = (typeof ERROR_CODES)[number]

/** JSON values, which clients receive unchanged. */
type ErrorDetail =
  | string
  | number
  | boolean
  | null
  | readonly ErrorDetail[]
  | { readonly [key: string]: ErrorDetail }

export type ErrorDetails = Readonly<Record<string, ErrorDetail>>

export interface RegistryErrorOptions extends ErrorOptions {
  /** Facts that help the caller act, such as a key or a limit. Never a secret. */
  readonly details?: ErrorDetails
}

/** An expected failure, safe to show to a client. Anything else thrown is a bug. */
export class RegistryError extends Error {
  override readonly name = 'RegistryError'
  readonly code: ErrorCode
  readonly details: ErrorDetails

  constructor(code: ErrorCode, message: string, options: RegistryErrorOptions = {}) {
    super(message, options)
    this.code = code
    this.details = options.details ?? {}
  }

  /** Makes `instanceof` true for the errors of another copy of the package too. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    if (this !== RegistryError) return super[Symbol.hasInstance](value)
    return value instanceof Error && value.name === 'RegistryError' && 'code' in value
  }
}

/** Returns whether the value is a `RegistryError`, from any copy of this package. */
export function isRegistryError(error: unknown): error is RegistryError {
  return error instanceof RegistryError
}

/** Returns whether the value is a `RegistryError` with this code. */
export function hasCode(error: unknown, code: ErrorCode): error is RegistryError {
  return error instanceof RegistryError && error.code === code
}

/** Returns the result of `act`, or undefined if it throws or rejects with the code. */
export function unlessCode<T>(code: Expected, act: () => Promise<T>): Promise<T | undefined>
export function unlessCode<T>(code: Expected, act: () => T): T | undefined
export function unlessCode(code: Expected, act: () => unknown): unknown {
  const pass = (error: unknown): undefined => {
    if (!(error instanceof RegistryError) || (code !== 'any' && error.code !== code)) throw error
  }
  try {
    const result = act()
    return result instanceof Promise ? result.catch(pass) : result
  } catch (error) {
    return pass(error)
  }
}

/** The code to ignore. `any` matches every `RegistryError`, but no other error. */
type Expected = ErrorCode | 'any'

/** Returns the error if it is a `RegistryError`. Rethrows any other error, which is a bug. */
export function unlessBug(error: unknown): RegistryError {
  if (error instanceof RegistryError) return error
  throw error
}

/** The fields of a log line about an expected failure. Throws any other error. */
export function failureFacts(error: unknown): { readonly code: string; readonly reason: string } {
  const { code, message } = unlessBug(error)
  return { code, reason: message }
}

/** The error for a value of the wrong form. */
export function invalidArgument(message: string, details: ErrorDetails = {}): RegistryError {
  return new RegistryError('invalid_argument', message, { details })
}

/** The error for a value that exceeds a limit. `what` names the limit as the reference does. */
export function limitExceeded(what: string, limit: number, actual: number): RegistryError {
  const message = `The limit for ${what} is ${limit}, and this request needs ${actual}. Send less, or raise the limit if it is configurable.`
  return new RegistryError('limit_exceeded', message, { details: { what, limit, actual } })
}

/** The `what` of `limitExceeded` if the queue of an election or a lock is full. The SDK then waits. */
export const QUEUE_LIMIT = 'candidates in one election'

/** Throws `limitExceeded` if `actual` is above the limit. */
export function checkLimit(what: string, limit: number, actual: number): void {
  if (actual > limit) throw limitExceeded(what, limit, actual)
}

/**
 * Like `limitExceeded`, for a limit that a smaller request cannot avoid. `setting` names the
 * configuration setting that raises the limit.
 */
export function settingExceeded(
  setting: string,
  details: { readonly what: string; readonly limit: number; readonly actual: number },
): RegistryError {
  const { what, limit, actual } = details
  const message = `The limit for ${what} is ${limit}, and this request needs ${actual}. Raise ${setting} in the configuration of the nodes.`
  return new RegistryError('limit_exceeded', message, { details })
}

export const REFUSAL_CODES: readonly string[] = ['forbidden', 'unauthenticated']

/** Whether an error code, or the result of an audit line, means that the caller lacked a right. */
export function isRefusalCode(code: string): boolean {
  return REFUSAL_CODES.includes(code)
}

const FILE_ADVICE: Readonly<Record<string, string | Record<'read' | 'write', string>>> = {
  ENOENT: {
    read: 'it does not exist, so check the path',
    write: 'its folder does not exist, so create the folder or correct the path',
  },
  EACCES: {
    read: 'this user may not read it, so check its permissions and those of its folders',
    write: 'this user may not write there, so check the permissions of the file and its folder',
  },
  EPERM: 'the system does not permit this, so check the owner and the attributes of the file',
  ENOSPC: 'the disk is full, so free some space or choose another disk',
  EDQUOT: 'the disk quota of this user is used up, so delete files or choose another disk',
  EFBIG: 'the file is too large, so raise "ulimit -f" or choose another file system',
  EROFS:
    'the file system is read-only, so choose another folder, or under systemd add the folder to ReadWritePaths= of the unit',
  EISDIR: 'it is a folder, so name a file',
  ENOTDIR: 'a part of the path is not a folder, so correct the path',
  EEXIST: 'a file or a link is in the way, so remove it or choose another path',
  ELOOP: 'its symbolic links form a loop, so correct them',
  ENAMETOOLONG: 'the name is too long, so choose a shorter name',
  EBUSY: 'it is in use or is a mount point, so choose another file, or mount its folder instead',
  ENXIO: 'it is a socket or an absent device, so name a file or a pipe',
  EPIPE: 'the reader has closed the pipe before the end, so check that program',
  EMFILE: 'this process has too many open files, so raise "ulimit -n"',
  EIO: 'the disk has reported an error, so check the log of the system',
}

/** Returns the cause of a file system error such as `ENOSPC`, and what to do, as a clause. */
export function fileAdvice(code: string | undefined, access: 'read' | 'write'): string {
  const advice = FILE_ADVICE[code ?? ''] ?? 'check the path and its disk'
  return typeof advice === 'string' ? advice : advice[access]
}

/** Whether the code of a file system error means that there is no space left for this user. */
export function isDiskFull(code: string | undefined): boolean {
  return code === 'ENOSPC' || code === 'EDQUOT'
}
