/**
 * What the instance plane needs to know about drained machines. `bridges/machines` implements it.
 *
 * @module
 */

import type { ServiceKey } from '../record/instance-key.ts'
import type { Reasons } from '../record/reasons.ts'
import type { InstanceRecord } from '../record/record.ts'

/** A record that the plane is about to store. Both records are the same if nothing has changed. */
export interface RecordChange extends ServiceKey {
  readonly id: string
  readonly before: InstanceRecord
  readonly record: InstanceRecord
}

export interface MachineDecision {
  readonly reasons: Reasons
  readonly principal?: string | undefined
}

/** What `explain` says about the drain of a machine. */
export interface MachineDrainFacts {
  /** Undefined if nothing on this node has the name any more. */
  readonly name: string | undefined
  readonly principal: string | undefined
  readonly sinceMs: number
  readonly reason?: string | undefined
  /** The end of a hold that is in force. */
  readonly holdUntilMs?: number | undefined
}

export interface MachineRule {
  /** Whether `decide` may change a record without an override. */
  readonly hasHolds: boolean
  /** Returns undefined if the record has the right reasons. */
  decide(change: RecordChange): MachineDecision | undefined
  /** Returns undefined unless the machine of the instance is a reason for its override. */
  describe(instance: Omit<RecordChange, 'before'>): MachineDrainFacts | undefined
}
