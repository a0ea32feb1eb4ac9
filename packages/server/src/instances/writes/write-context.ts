/**
 * Who sends a write, and whether this node replicates it.
 *
 * @module
 */

import type { Protocol } from '@rollcall/protocol'
import type { InstanceKey } from '../record/instance-key.ts'
import type { InstanceRecord } from '../record/record.ts'

export interface WriteContext {
  /** True: do not replicate the write, since the caller sends it to the other nodes. */
  readonly local?: boolean | undefined
  /** The principal that requests a cancel or a patch. */
  readonly principal?: string | undefined
}

export interface CancelContext extends WriteContext {
  /** The cancel also ends an override that was set through this protocol. */
  readonly protocol?: Protocol | undefined
}

export interface CancelOutcome {
  /** Whether the cancel has ended an override; see `CancelContext.protocol`. */
  readonly hasLifted: boolean
}

/** A patch or a cancel that a node of another zone has forwarded. */
export interface ZoneWrite {
  /** The zone and the id of that node, with a space between them. */
  readonly from: string
  readonly key: InstanceKey
  readonly record: InstanceRecord
  readonly principal?: string | undefined
}
