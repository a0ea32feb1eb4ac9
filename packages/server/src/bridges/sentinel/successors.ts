/**
 * Remembers which application has last registered each address. An equal address proves nothing:
 * hosts share loopback and container addresses, and one process may report two names. So a machine
 * counts as replaced only until its next heartbeat.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { ShownInstance } from '../../instances/index.ts'

/** How long a registration counts as recent, and so for how long users see the reason. */
const RECENT_MS = 600_000

export class Successors {
  readonly #clock: Pick<Clock, 'wallMs'>
  /** The newest recent registration, by machine id. */
  readonly #newest = new Map<string, { readonly app: string; readonly atMs: number }>()

  constructor(clock: Pick<Clock, 'wallMs'>) {
    this.#clock = clock
  }

  /** Whether another application has registered a machine's address since `sinceMs`. */
  exists(app: string, id: string, sinceMs: number): boolean {
    const newest = this.#newest.get(id)
    return newest !== undefined && newest.app !== app && newest.atMs > sinceMs
  }

  /** Notes the recent registrations of an application. */
  review(app: string, machines: Iterable<ShownInstance>): void {
    const oldestMs = this.#clock.wallMs() - RECENT_MS
    for (const { id, record } of machines) {
      const atMs = record.content.registeredAtMs
      if (atMs > (this.#newest.get(id)?.atMs ?? oldestMs)) this.#newest.set(id, { app, atMs })
    }
  }

  forgetOld(): void {
    const oldestMs = this.#clock.wallMs() - RECENT_MS
    for (const [id, { atMs }] of this.#newest) if (atMs <= oldestMs) this.#newest.delete(id)
  }
}
