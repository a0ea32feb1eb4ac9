/**
 * Drains an instance together with its machine, and undoes exactly that drain.
 *
 * @module
 */

import type { InstancePlane } from '../plane.ts'
import type { InstanceKey, ServiceKey } from '../record/instance-key.ts'
import { ownOverride, reasonsOf } from '../record/reasons-codec.ts'
import type { MachineReason } from '../record/reasons.ts'
import type { InstanceRecord } from '../record/record.ts'
import type { Entry } from '../table/entry.ts'
import { findRemotes, findShown } from '../table/find.ts'
import { patchedOverride, writeOverride } from '../writes/overrides.ts'
import type { WriteContext } from '../writes/write-context.ts'
import { decided } from './apply-rule.ts'
import type { MachineRule } from './machine-rule.ts'

/** `kept`: the instance has a drain of its own, which outlasts the drain of its machine. */
export type DrainOutcome = 'changed' | 'unchanged' | 'kept'

/** An instance that may have ended. */
export type RecordedInstance = Readonly<Entry>

export class MachineDrains {
  readonly #plane: InstancePlane

  /** From now on, the plane applies `rule` to each record that it stores. */
  constructor(plane: InstancePlane, rule?: MachineRule) {
    this.#plane = plane
    plane.core.machineRule = rule
  }

  /** Returns the instances of a service at all sites, including hidden ones and tombstones. */
  recordsOf(key: ServiceKey): Iterable<RecordedInstance> {
    return this.#plane.core.table.service(key)?.withRemotes() ?? []
  }

  /**
   * Whether an instance has expired or is hidden, and no other site lists it. Its program has not
   * deregistered, so it may only be frozen or cut off.
   */
  isMissing(key: InstanceKey): boolean {
    const { core } = this.#plane
    const entry = core.table.find(key)
    if (entry?.record.life?.cancelled !== false || entry.isShown()) return false
    return findRemotes(core, key).every(({ hidden }) => hidden)
  }

  /**
   * Drains a listed or missing instance, and waits for a peer to have the change, since this node
   * may run on the machine. `machine` is the hash for the mark. Throws as `setAnywhere` does.
   */
  async drain(
    key: InstanceKey,
    machine: string,
    context: WriteContext = {},
  ): Promise<DrainOutcome> {
    const { core } = this.#plane
    const missing = this.isMissing(key) ? core.table.find(key) : undefined
    const record = (missing ?? findShown(core, key))?.record
    const isKept = record !== undefined && hasOwnDrain(record)
    if (record && reasonsOf(record).drain?.machine === machine) return isKept ? 'kept' : 'unchanged'
    if (missing) this.#writeUnlisted(missing, { machine }, context)
    else await this.#plane.setAnywhere(key, { machineDrain: { machine } }, context)
    await this.#plane.shipped(key)
    return isKept ? 'kept' : 'changed'
  }

  /**
   * Ends the drain of a machine for one instance, and leaves its other reasons. It also changes a
   * tombstone, whose drain would otherwise apply to the program when it registers again.
   */
  async undrain(key: InstanceKey, context: WriteContext = {}): Promise<DrainOutcome> {
    const { core } = this.#plane
    const entry = findShown(core, key) ?? core.table.find(key)
    if (!entry || !reasonsOf(entry.record).drain) return 'kept'
    const isKept = hasOwnDrain(entry.record)
    if (entry.isShown()) await this.#plane.setAnywhere(key, { machineDrain: null }, context)
    else this.#writeUnlisted(entry, null, context)
    return isKept ? 'kept' : 'changed'
  }

  /** Applies the rule again to an instance of this site, after a hold or a machine has changed. */
  review(instance: RecordedInstance): void {
    const { core } = this.#plane
    const entry = instance as Entry
    const override = decided(core, entry, entry.record)
    if (override) writeOverride(core, entry, { override })
  }

  #writeUnlisted(entry: Entry, machineDrain: MachineReason | null, context: WriteContext): void {
    const { core } = this.#plane
    const override = patchedOverride(core, entry.record, { ...context, machineDrain })
    if (override) writeOverride(core, entry, { override })
  }
}

/** Whether an instance is out of service also without the drain of its machine. */
export function hasOwnDrain(record: InstanceRecord): boolean {
  return ownOverride(record) === 'out_of_service'
}
