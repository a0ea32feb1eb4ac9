/**
 * An instance on this node: the record that all nodes share, and the local state of this node.
 *
 * @module
 */

import type { HomeGroup } from './homes.ts'
import { NO_HISTORY, type History } from './history.ts'
import { EMPTY_RECORD, isLive, type InstanceRecord, type LiveRecord } from './record/record.ts'
import type { ServiceTable } from './service-table.ts'
import { NOT_DUE, type Timed } from './timing-wheel.ts'
import type { HomeZone } from './zones/guest.ts'

/** The part of a visible entry that readers of the plane use. */
export interface ShownInstance {
  readonly service: Readonly<Pick<ServiceTable, 'env' | 'name' | 'changedAtMs' | 'changedSeq'>>
  readonly zone: string
  readonly id: string
  readonly record: LiveRecord
  /** The revision of its last visible change on this node. */
  readonly revision: number
  /** Epoch milliseconds at which protection began to hold it, or 0. */
  readonly heldSinceMs: number
  /** Only for an instance that the nodes of another zone hold. */
  readonly homeZone?: HomeZone
}

/** An unknown plane time. */
export const UNKNOWN = -1

export class Entry implements Timed<Entry> {
  readonly service: ServiceTable
  readonly zone: string
  readonly id: string
  record: InstanceRecord = EMPTY_RECORD
  /** Plane time of its deadline, hide time or horizon, depending on its state. */
  dueAtMs = NOT_DUE
  wheelNext: Entry | null = null
  wheelPrevious: Entry | null = null
  /** Plane time of the last renewal on this node. */
  evidenceAtMs = UNKNOWN
  /** Plane time at which this node first saw its current life. Protection uses it to recognize new instances. */
  bornAtMs = UNKNOWN
  /** Links of the group of its home. Only `homes.ts` writes them. */
  home: HomeGroup | null = null
  homeNext: Entry | null = null
  homePrevious: Entry | null = null
  /** Links of its bucket in the digest. Only `digest.ts` writes them. */
  bucketNext: Entry | null = null
  inDigest = false
  /** Plane time at which this node hides it. Known while its home is lost. */
  hideAtMs = UNKNOWN
  /** Set when `hideAtMs` has passed; cleared by a renewal or by a trusted home. */
  hidden = false
  /** Greater than 0 when the client sends its renewals to several nodes. Only `roaming.ts` writes it. */
  roaming = 0
  /** True when another node received the last renewal. Only `roaming.ts` writes it. */
  wasForwarded = false
  /** The sets of protection that count it. Only `protection.ts` writes it. */
  countedIn = 0
  heldSinceMs = 0
  revision = 0
  history: History = NO_HISTORY
  /** Only a `Guest` has it. */
  declare readonly homeZone?: HomeZone

  constructor(service: ServiceTable, zone: string, id: string) {
    this.service = service
    this.zone = zone
    this.id = id
  }

  /** True when clients see the instance. */
  isShown(): this is ShownInstance & Entry {
    return !this.hidden && isLive(this.record)
  }
}
