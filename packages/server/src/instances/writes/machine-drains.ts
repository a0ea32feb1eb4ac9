/**
 * Drains an instance together with its machine, and undoes exactly that drain.
 *
 * @module
 */

import type { InstanceStatus } from '@rollcall/protocol'
import type { InstancePlane } from '../plane.ts'
import { overrideNote } from '../reads/history.ts'
import type { InstanceKey, ServiceKey } from '../record/instance-key.ts'
import { machineLabel, machineMarkOf, type MachineMark } from '../record/machine-mark.ts'
import { stampThrough } from '../record/override-origin.ts'
import {
  isLive,
  signed,
  statusOverride,
  type InstanceRecord,
  type Override,
} from '../record/record.ts'
import type { Entry } from '../table/entry.ts'
import { findRemotes, findShown } from '../table/find.ts'
import type { WriteContext } from './write-context.ts'

/** `kept`: the instance has a drain of its own, which neither call changes. */
export type DrainOutcome = 'changed' | 'unchanged' | 'kept'

/** An instance that may have ended. */
export type RecordedInstance = Readonly<Entry>

export class MachineDrains {
  readonly #plane: InstancePlane

  constructor(plane: InstancePlane) {
    this.#plane = plane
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
    const entry = missing ?? findShown(core, key)
    if (entry && statusOverride(entry.record) === 'out_of_service') {
      const mark = machineMarkOf(entry.record)
      if (!mark) return 'kept'
      if (mark.machine === machine) return 'unchanged'
    }
    if (missing) {
      const label = machineLabel(missing.record, machine)
      this.#overrideUnlisted(missing, { value: 'out_of_service', label }, context)
    } else {
      await this.#plane.setAnywhere(key, { statusOverride: 'out_of_service', machine }, context)
    }
    await this.#plane.shipped(key)
    return 'changed'
  }

  /**
   * Restores the override that the drain of a machine has replaced. It also changes a tombstone,
   * whose drain would otherwise apply to the program when it registers again.
   */
  async undrain(key: InstanceKey, context: WriteContext = {}): Promise<DrainOutcome> {
    const { core } = this.#plane
    const entry = findShown(core, key) ?? core.table.find(key)
    const mark = entry && machineMarkOf(entry.record)
    if (!mark) return 'kept'
    const value = restoredValue(entry.record, mark)
    const protocol = value === null ? undefined : mark.protocol
    if (entry.isShown()) {
      await this.#plane.setAnywhere(key, { statusOverride: value, protocol }, context)
    } else {
      this.#overrideUnlisted(entry, { value, label: protocol }, context)
    }
    return 'changed'
  }

  /** Sets the override of a hidden instance or a tombstone, which a patch would not find. */
  #overrideUnlisted(
    entry: Entry,
    { value, label }: Pick<Override, 'value'> & { readonly label: string | undefined },
    { principal }: WriteContext,
  ): void {
    const { core } = this.#plane
    const over = stampThrough(core.stamps.next(entry.record.override?.over), label)
    const override = signed<Override>({ over, value }, principal)
    core.write(entry, { override }, overrideNote(override))
  }
}

/** A protocol's override ends with a deregistration, so a later registration does not get it back. */
function restoredValue(
  record: InstanceRecord,
  { replaced, protocol }: MachineMark,
): InstanceStatus | null {
  const isSameLife = isLive(record) && record.life.lifetime.at < (record.override?.over.at ?? 0)
  return protocol === undefined || isSameLife ? (replaced ?? null) : null
}
