/**
 * Lets callers wait until pending items are settled.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'

interface Waiter<T> {
  readonly open: Set<T>
  readonly resolve: () => void
  readonly reject: (error: RegistryError) => void
}

/** Each promise covers the items that were open when it was created. */
export class SettlementWaiters<T> {
  #waiters: readonly Waiter<T>[] = []
  #stopped = false

  /**
   * Resolves when none of these items is open. Rejects with `unavailable` if `stop` is called
   * first.
   */
  of(open: ReadonlySet<T>): Promise<void> {
    if (open.size === 0) return Promise.resolve()
    if (this.#stopped) return Promise.reject(stoppedBefore(open.size))
    return new Promise((resolve, reject) => {
      this.#waiters = [...this.#waiters, { open: new Set(open), resolve, reject }]
    })
  }

  /** Resolves the promises whose items are all settled. */
  check(isOpen: (item: T) => boolean): void {
    this.#waiters = this.#waiters.filter(({ open, resolve }) => {
      for (const item of open) if (!isOpen(item)) open.delete(item)
      if (open.size === 0) resolve()
      return open.size > 0
    })
  }

  /** Rejects all pending and future promises. */
  stop(): void {
    this.#stopped = true
    for (const { open, reject } of this.#waiters) reject(stoppedBefore(open.size))
    this.#waiters = []
  }
}

function stoppedBefore(count: number): RegistryError {
  const message = 'The registrar stopped before a server confirmed all changes.'
  return new RegistryError('unavailable', message, { details: { count } })
}
