/**
 * The port through which the plane uses the other nodes. `replication/` implements it.
 *
 * @module
 */

import type { ZoneView } from '@rollcall/protocol'
import type { Entry, RemoteEntry, HomeStanding } from './table/entry.ts'
import type { ServiceKey } from './record/instance-key.ts'
import type { Patch } from './record/record.ts'
import type { Origin } from './record/stamp.ts'

/** Whether this node receives the heartbeats of the other members. */
export interface Reach {
  /** True while this node hears fewer than half of the members. */
  readonly isCutOff: boolean
  /** True in the first two hours of being cut off, during which this node removes no instance. */
  readonly isHolding: boolean
  /** True while a member is lost. */
  readonly missesMember: boolean
}

export interface Neighbours {
  /** Returns the standing of a home, which must not be the current incarnation of this node. */
  standing(home: Origin): Exclude<HomeStanding, 'own'>
  /** Plane time at which a home was lost. */
  lostAtMs(home: Origin, nowMs: number): number
  /** True when this node has heard of `node`, and so leaves the lapse of its instances to it. */
  isKnown(node: string): boolean
  /** True while peers send full messages, so that further changes probably wait behind them. */
  readonly isCatchingUp: boolean
  readonly isolation: Reach
  readonly zones?: OtherZones
  /** Called after a local write. `lifeOnly`: content and override did not change. */
  wrote(entry: Entry, lifeOnly: boolean): void
  /** Forwards a renewal to the home of an entry. Returns false when this node has to claim the entry instead. */
  forward(entry: Entry, nowMs: number): boolean
  /**
   * Calls `done` when a peer has the current state of an entry, or at once if there are no peers.
   * Returns a function that cancels the call.
   */
  whenShipped(entry: Entry, done: () => void): () => void
  /** Drops the renewal of an entry that is waiting to be forwarded. */
  forget(entry: Entry): void
  /** Called when the records on disk are in the table. */
  loaded(): void
  /** Called when this node has taken a new incarnation. */
  fenced(): void
  /** Called at each tick, before the plane handles due entries. */
  tick(nowMs: number): void
}

/** A node without peers. */
export const NO_PEERS: Neighbours = {
  standing: () => 'lost',
  lostAtMs: (_home, nowMs) => nowMs,
  isKnown: () => false,
  isCatchingUp: false,
  isolation: { isCutOff: false, isHolding: false, missesMember: false },
  wrote() {},
  forward: () => false,
  whenShipped(_entry, done) {
    done()
    return () => {}
  },
  forget() {},
  loaded() {},
  fenced() {},
  tick() {},
}

/** What the plane needs from the copies of other zones. */
interface OtherZones {
  changed(entry: Entry): void
  names(): string[]
  views(service?: ServiceKey): ZoneView[]
  readonly writes: {
    set(remote: RemoteEntry, patch: Patch, principal?: string): Promise<void>
    cancel(
      remote: RemoteEntry,
      processStartMs: number | undefined,
      principal?: string,
    ): Promise<void>
  }
}
