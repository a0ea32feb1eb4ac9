/**
 * The fact that marks a persistent instance. Clients cannot set it. The nodes that check the
 * instance also talk through it, so they need no messages of their own.
 *
 * @module
 */

/**
 * Whose checks decide the status. `none`: it has no checks. `home`: those of its home. `asked`: they
 * fail, and the home waits for a second node. `second`: those of that node, for as long as the
 * checks of the home fail. `nobody`: no live node can run them.
 */
export type Checker = 'none' | 'home' | 'asked' | 'second' | 'nobody'

export interface Persistence {
  /** The revision of its definition in the catalog. */
  readonly revision: number
  readonly checker: Checker
  /** The id of the node, if `checker` is `second`. */
  readonly second?: string
}

export function isPersistence(value: unknown): boolean {
  if (value === null) return true
  const { revision, checker, second = '' } = (value ?? {}) as Partial<Persistence>
  return Number.isSafeInteger(revision) && typeof checker === 'string' && typeof second === 'string'
}

export function isSamePersistence(left: Persistence | null, right: Persistence | null): boolean {
  return (
    left?.revision === right?.revision &&
    left?.checker === right?.checker &&
    left?.second === right?.second
  )
}
