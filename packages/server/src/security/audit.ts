/**
 * Receives the changes and refusals of callers. It counts the refusals, and passes both to the
 * audit log if the node has one.
 *
 * @module
 */

import {
  isRefusalCode,
  RegistryError,
  type AuditFilter,
  type AuditLine,
  type AuditQuery,
} from '@rollcall/protocol'
import type { Caller } from './caller.ts'

type Field = Exclude<keyof AuditLine, 'time' | 'node' | 'principal' | 'by' | 'operation' | 'result'>

/** The names that a call concerns. They never include a stored value. */
export type AuditSubject = { readonly [K in Field]?: AuditLine[K] | undefined }

export interface AuditAttempt extends AuditSubject {
  readonly principal: string
  readonly by: string
  readonly operation: string
}

export interface AuditEvent extends AuditAttempt {
  readonly result: string
}

/** Where a line is in the files of a node. A rotation may move or delete the line. */
export type AuditPlace = readonly [timeMs: number, inode: number, start: number, end: number]

export interface AuditSearch extends AuditFilter {
  /** `name` in the escaped form in which services are stored. A line may match either form. */
  readonly escapedName?: string | undefined
  /**
   * The line at which the search starts. If that line is no longer there, the search starts at its
   * time.
   */
  readonly from?: AuditPlace | undefined
  /**
   * Ends the search at the first line before `since`. It then reads far less, but may miss lines if
   * the clock was set back.
   */
  readonly endsAtSince?: boolean | undefined
  readonly limit: number
}

export interface FoundLine {
  readonly line: AuditLine
  readonly place: AuditPlace
}

export interface AuditWriter {
  /** Never throws, and never waits. */
  write(event: AuditEvent): void
  /** Returns the matching lines, most recently written first. */
  search(search: AuditSearch): Promise<FoundLine[]>
}

export interface AuditOptions {
  readonly log: AuditWriter | undefined
  readonly refusals: { inc(): void }
  /** Is called when a known principal lacks the right for a write. */
  readonly onRefusedWrite?: ((attempt: AuditAttempt, error: RegistryError) => void) | undefined
  /** Is called when a request has no valid credentials. */
  readonly onUnauthenticated?: ((attempt: AuditAttempt, error: RegistryError) => void) | undefined
  /** Whether the node has an access file. Without one, there are only the built-in principals. */
  readonly hasPrincipals: boolean
}

export const AUDIT_DEFAULT_LIMIT = 100

/** A write with one of these results has changed something, or may have. */
const CHANGING: ReadonlySet<string> = new Set(['ok', 'outcome_unknown', 'internal'])

/** Returns the fields of a line that say who has called. */
export function attributionOf(caller: Caller): Omit<AuditAttempt, 'operation'> {
  const { principal, by, subject, tokenName: token, address } = caller
  return {
    principal,
    by,
    ...(subject && { subject: subject.id, user: subject.user }),
    ...(token !== undefined && { token }),
    address,
  }
}

export function isChange(result: string): boolean {
  return CHANGING.has(result)
}

export function isRefusal(error: unknown): error is RegistryError {
  return error instanceof RegistryError && isRefusalCode(error.code)
}

/** Returns the result of a read, or undefined if the caller lacks the right for it. */
export function unlessRefused<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (isRefusal(error)) return undefined
    throw error
  }
}

export class Audit {
  readonly hasLog: boolean
  readonly hasPrincipals: boolean
  readonly #options: AuditOptions
  readonly #recorded = new WeakSet<RegistryError>()

  constructor(options: AuditOptions) {
    this.#options = options
    this.hasLog = options.log !== undefined
    this.hasPrincipals = options.hasPrincipals
  }

  record(event: AuditEvent): void {
    this.#options.log?.write(event)
  }

  /**
   * Records a refusal only once. Each layer that the error passes reports it, and the first layer
   * knows most about the call.
   */
  refused(error: RegistryError, attempt: AuditAttempt): void {
    if (this.#recorded.has(error)) return
    this.#recorded.add(error)
    this.#options.refusals.inc()
    const isOfWrite = error.code === 'forbidden' && error.details['may'] === 'write'
    if (isOfWrite) this.#options.onRefusedWrite?.(attempt, error)
    if (error.code === 'unauthenticated') this.#options.onUnauthenticated?.(attempt, error)
    this.record({ ...attempt, result: error.code })
  }

  /** Returns the newest lines of this node, oldest first. Rejects like `search`. */
  async recent({ limit = AUDIT_DEFAULT_LIMIT, ...filter }: AuditQuery): Promise<AuditLine[]> {
    return (await this.search({ ...filter, limit })).map(({ line }) => line).reverse()
  }

  /** Rejects with `precondition_failed` unless the log is in a file. */
  async search(search: AuditSearch): Promise<FoundLine[]> {
    const { log } = this.#options
    if (log) return await log.search(search)
    const message = 'This node has no audit log; start it with --access or with --audit-log FILE.'
    throw new RegistryError('precondition_failed', message)
  }
}
