/**
 * Combines the changes of services, so that a tab keeps up with a large registry. A page sorts and
 * counts all services after each event, and the node sends up to 25 events a second.
 *
 * @module
 */

/** The pause after an event, for each known service. It is a few times what a page needs for one. */
const REST_PER_SERVICE_MS = 0.04

export class PacedChanges<Change> {
  readonly #known: { readonly size: number }
  readonly #send: (changes: readonly Change[]) => void
  #pending: Change[] = []
  #resting: ReturnType<typeof setTimeout> | undefined

  constructor(known: { readonly size: number }, send: (changes: readonly Change[]) => void) {
    this.#known = known
    this.#send = send
  }

  /** Sends the changes at once, or at the end of the current pause. */
  add(changes: readonly Change[]): void {
    this.#pending = this.#pending.concat(changes)
    if (this.#resting === undefined) this.#flush()
  }

  /** Drops the changes that have not been sent. */
  clear(): void {
    this.#pending = []
  }

  #flush(): void {
    this.#resting = undefined
    if (this.#pending.length === 0) return
    this.#resting = setTimeout(() => this.#flush(), REST_PER_SERVICE_MS * this.#known.size)
    this.#send(this.#pending.splice(0))
  }
}
