import type { ChangeKind } from './change-kinds.ts'

/** A row must match every field that is set. */
export interface ChangeFilter {
  /** Epoch milliseconds. Default: an hour before `until`. */
  readonly since?: number | undefined
  readonly until?: number | undefined
  readonly kind?: ChangeKind | undefined
  /** A case-insensitive substring of the principal, user or subject. */
  readonly person?: string | undefined
  /**
   * Also selects the service's machines, its dependencies, and the keys named after these services.
   */
  readonly service?: string | undefined
  /** Only services of this env. By default, the client's env, or else all envs. */
  readonly env?: string | undefined
  /** A hostname or an IP address. Includes the instances on the machine. */
  readonly machine?: string | undefined
  readonly key?: string | undefined
  /** A key prefix. */
  readonly prefix?: string | undefined
}

export interface ChangeQuery extends ChangeFilter {
  readonly limit?: number | undefined
  readonly cursor?: string | undefined
}
