/**
 * Warns when another application has taken the address of a machine, and so may have received its
 * rules. The machine keeps its ttl, since it may only be paused on a host with an equal address.
 *
 * An equal address proves nothing: hosts share loopback and container addresses, and one process may
 * report two names. So a machine counts as replaced only if it has sent no heartbeat since the other
 * one registered, and its next heartbeat is overdue.
 *
 * @module
 */

import type { Clock, Logger } from '@rollcall/runtime'
import type { SentinelRuleSets } from '../../catalog/index.ts'
import type { InstancePlane, ShownInstance } from '../../instances/index.ts'

export interface SuccessorsOptions {
  readonly instances: Pick<InstancePlane, 'heard'>
  readonly rules: Pick<SentinelRuleSets, 'of'>
  readonly clock: Pick<Clock, 'wallMs'>
  readonly log: Logger
}

/** How long a registration counts as recent, and so for how long users see the reason. */
const RECENT_MS = 600_000
/** A heartbeat within this time of the registration is the registration itself. */
const FIRST_BEAT_MS = 1_000

interface Newcomer {
  readonly app: string
  readonly atMs: number
  isReported: boolean
}

export class Successors {
  readonly #options: SuccessorsOptions
  /** The newest recent registration, by machine id. */
  readonly #newest = new Map<string, Newcomer>()

  constructor(options: SuccessorsOptions) {
    this.#options = options
  }

  /** Returns the other application that has registered a machine's address since `sinceMs`. */
  of(app: string, id: string, sinceMs: number): string | undefined {
    const newest = this.#newest.get(id)
    return newest && newest.app !== app && newest.atMs > sinceMs ? newest.app : undefined
  }

  /** Notes the recent registrations of an application, and warns of its replaced machines. */
  review(app: string, machines: Iterable<ShownInstance>): void {
    const oldestMs = this.#options.clock.wallMs() - RECENT_MS
    for (const shown of Array.from(machines)) {
      const atMs = shown.record.content.registeredAtMs
      const newest = this.#newest.get(shown.id)
      if (atMs > (newest?.atMs ?? oldestMs))
        this.#newest.set(shown.id, { app, atMs, isReported: false })
      else if (newest?.isReported === false) newest.isReported = this.#warnIfReplaced(app, shown)
    }
  }

  forgetOld(): void {
    const oldestMs = this.#options.clock.wallMs() - RECENT_MS
    for (const [id, { atMs }] of this.#newest) if (atMs <= oldestMs) this.#newest.delete(id)
  }

  /** Returns whether it has warned. Only the home of an instance knows its last heartbeat. */
  #warnIfReplaced(app: string, shown: ShownInstance): boolean {
    const { instances, rules, clock, log } = this.#options
    const { id, record } = shown
    const silence = instances.heard(shown)
    if (typeof silence !== 'object' || silence.forMs === undefined) return false
    const heardAtMs = clock.wallMs() - silence.forMs
    // After a single heartbeat the interval is unknown, so the client may only be slow.
    if (heardAtMs < record.content.registeredAtMs + FIRST_BEAT_MS) return false
    const successor = this.of(app, id, heardAtMs)
    if (successor === undefined || rules.of(app).size === 0) return false
    log.warn(
      { app, machine: id, successor },
      'another application has taken the address of a machine of Sentinel, and may have received its rules; restart the successor',
    )
    return true
  }
}
