import type { ChangeKind } from './change-kinds.ts'

/** A row must match every field that is set. */
export interface ChangeFilter {
  /** Epoch milliseconds. Default: an hour before `until`. */
  readonly since?: number | undefined
  readonly until?: number | undefined
  readonly kind?: ChangeKind | undefined
  /** A part of the principal, user or subject, in any letter case. */
  readonly person?: string | undefined
  /** Includes the machines of the service, the services that it uses, and keys with their names. */
  readonly service?: string | undefined
  readonly env?: string | undefined
  /** A hostname or an IP address. Includes the instances on the machine. */
  readonly machine?: string | undefined
  readonly key?: string | undefined
  /** The start of keys. */
  readonly prefix?: string | undefined
}

export interface ChangeQuery extends ChangeFilter {
  readonly limit?: number | undefined
  readonly cursor?: string | undefined
}
