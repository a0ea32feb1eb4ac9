/**
 * Tracks where a watch of the catalog resumes after a lost connection.
 *
 * An event id received before the snapshot is complete is not safe to resume from, because the
 * remaining pages would be missed. A revision whose id was lost arrives again, so it is skipped.
 *
 * @module
 */

/**
 * Remembers the last event id that is safe to resume from and the last delivered revision. No I/O.
 */
export class CatalogPoint {
  #from: number | undefined
  /** Everything up to this revision was delivered. */
  #known: number
  #snapshot: 'awaited' | 'begun' | 'complete'
  #lastEventId: string | undefined

  /** With `from`, the caller already knows everything up to that revision. */
  constructor(from: number | undefined) {
    this.#from = from
    this.#known = from ?? 0
    this.#snapshot = from === undefined ? 'awaited' : 'complete'
  }

  /** The caller's revision, until an event id replaces it. */
  get from(): number | undefined {
    return this.#from
  }

  /** The value of `Last-Event-ID`. */
  get lastEventId(): string | undefined {
    return this.#lastEventId
  }

  /**
   * Call this for each new connection. Without a point to resume from, the snapshot starts again.
   */
  connected(): void {
    if (this.#from === undefined && this.#lastEventId === undefined) this.restart()
  }

  /**
   * Call this when the server starts over. Nothing is safe to resume from until a new snapshot is
   * complete.
   */
  restart(): void {
    this.#from = undefined
    this.#lastEventId = undefined
    this.#snapshot = 'awaited'
  }

  /** Call this for each page of a snapshot. Returns whether it is the first. */
  page({ revision, more }: { readonly revision: number; readonly more: boolean }): boolean {
    const isFirst = this.#snapshot !== 'begun'
    this.#snapshot = more ? 'begun' : 'complete'
    this.#known = revision
    return isFirst
  }

  /** Returns whether a revision was already delivered. */
  has(revision: number): boolean {
    return revision <= this.#known
  }

  /** Call this when all changes of a revision were delivered. */
  delivered(revision: number): void {
    this.#known = revision
  }

  /** Call this for the id of each event, after `page`. */
  reached(id: string | undefined): void {
    if (id === undefined || id === '' || this.#snapshot !== 'complete') return
    this.#lastEventId = id
    this.#from = undefined
  }
}
