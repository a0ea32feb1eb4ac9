/**
 * Tracks where a watch of services resumes after a lost connection.
 *
 * A watcher may resume from an event id only if it has the snapshots of all services. One that lost
 * its connection between two snapshots starts over; it would otherwise never see the second
 * service.
 *
 * @module
 */

/** Remembers the last event id that is safe to resume from. No I/O. */
export class ResumePoint {
  readonly #services: readonly string[]
  #missing: Set<string>
  #after: string | undefined
  #lastEventId: string | undefined

  /** With `after`, the caller already knows everything up to that token. */
  constructor(services: readonly string[], after: string | undefined) {
    this.#services = services
    this.#after = after
    this.#missing = new Set(after === undefined ? services : [])
  }

  /** The caller's token, until an event id replaces it. */
  get after(): string | undefined {
    return this.#after
  }

  /** The value of `Last-Event-ID`. */
  get lastEventId(): string | undefined {
    return this.#lastEventId
  }

  /**
   * Call this for each new connection. Without a point to resume from, all snapshots arrive again.
   */
  connected(): void {
    if (this.#after === undefined && this.#lastEventId === undefined) this.restart()
  }

  /** Call this when the server starts over. All snapshots are needed again. */
  restart(): void {
    this.#after = undefined
    this.#lastEventId = undefined
    this.#missing = new Set(this.#services)
  }

  /** Call this for the snapshot of a service. */
  complete(service: string): void {
    this.#missing.delete(service)
  }

  /** Call this for the id of each event, after `complete`. */
  reached(id: string | undefined): void {
    if (id === undefined || id === '' || this.#missing.size > 0) return
    this.#lastEventId = id
    this.#after = undefined
  }
}
