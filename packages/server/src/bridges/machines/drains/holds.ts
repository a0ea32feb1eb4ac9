/**
 * Finds the stored drains and holds that apply to a machine or an instance.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { DrainRecords, StoredDrain } from '../../../catalog/index.ts'
import { hostKey, type MachineReason, type ServiceKey } from '../../../instances/index.ts'
import type { AccessList } from '../../../security/index.ts'
import type { DirectorySources, Machine, MachineDirectory } from '../identity/machine-directory.ts'
import { runsOn, type Clues } from '../identity/runs-on.ts'
import { hashesOf, machineHash } from './machine-hash.ts'

export interface HoldsOptions {
  readonly catalog: Pick<DirectorySources['catalog'], 'drainedMachines'>
  readonly access?: { readonly current: AccessList } | undefined
  readonly clock: Pick<Clock, 'wallMs'>
}

export interface PlacedInstance extends ServiceKey {
  readonly clues: Clues
}

/** Returns the reason with which a hold drains an instance. */
export function markOf({ name, sinceMs }: StoredDrain): MachineReason {
  return { machine: machineHash(name), hold: sinceMs.toString(36) }
}

export class Holds {
  readonly #options: HoldsOptions
  /** The holds with which this node may have drained instances. Each node reverts its own drains. */
  readonly #applied = new Map<string, StoredDrain>()

  constructor(options: HoldsOptions) {
    this.#options = options
  }

  get records(): DrainRecords {
    return this.#options.catalog.drainedMachines.records
  }

  /** A hold has no effect if the access file no longer has its principal. */
  isInForce({ holdUntilMs = 0, principals }: StoredDrain): boolean {
    const { clock, access } = this.#options
    const isKnown = principals?.some((name) => access?.current.principals.has(name)) ?? true
    return isKnown && holdUntilMs > clock.wallMs()
  }

  noteApplied(hold: StoredDrain): void {
    this.#applied.set(textOf(markOf(hold)), hold)
  }

  /** Whether this node has applied the hold of a mark, and that hold has been undone since. */
  isUndone(mark: MachineReason): boolean {
    const hold = this.#applied.get(textOf(mark))
    return hold !== undefined && !this.#isStored(hold)
  }

  /** Returns the applied holds that have been undone. Their drains must be reverted before `forget`. */
  undone(): StoredDrain[] {
    return [...this.#applied.values()].filter((hold) => !this.#isStored(hold))
  }

  forget(hold: StoredDrain): void {
    this.#applied.delete(textOf(markOf(hold)))
  }

  /** Whether the principal of a drain may write a service, according to the current access file. */
  covers({ principals }: StoredDrain, { env, service }: ServiceKey): boolean {
    const known = this.#options.access?.current.principals
    const need = { area: 'services', may: 'write', name: service, env } as const
    return principals?.some((name) => known?.get(name)?.rights.allows(need)) ?? true
  }

  /** Returns a value that changes whenever `covers` may give other results for a drain. */
  coverageOf({ principals = [] }: StoredDrain): (string | undefined)[] {
    const known = this.#options.access?.current.principals
    return principals.map((name) => known?.get(name)?.rights.digest)
  }

  /** Returns the drains of a machine. An address that no machine has now may name a drained one. */
  ofMachine({ key, formerKeys, addresses, isListed }: Machine): StoredDrain[] {
    const { records } = this
    const named = [key, ...formerKeys, ...addresses].flatMap((one) => [...records.of(one)])
    return [...new Set([...named, ...(isListed ? [] : records.withAddress(key))])]
  }

  /** Returns a hold in force that covers an instance. */
  holding(instance: PlacedInstance, directory: MachineDirectory): StoredDrain | undefined {
    if (this.records.holdCount === 0) return undefined
    const { clues } = instance
    // A hold that was repeated after a rename has the new `name`, and the old one as `machine`.
    // A program may register under the new name of its machine before the agent has started.
    const isOn = ({ name, machine }: StoredDrain): boolean =>
      [name, machine].some((host) => runsOn(clues, directory.find(host), directory) === true) ||
      directory.find(clues.name).formerKeys.includes(machine)
    return this.near(clues, directory).find(
      (drain) => this.isInForce(drain) && this.covers(drain, instance) && isOn(drain),
    )
  }

  /** Returns the drains of all machines on which an instance may run, by a few look-ups. */
  near({ hosts }: Clues, directory: MachineDirectory): StoredDrain[] {
    const { records } = this
    const found: StoredDrain[] = []
    for (const host of hosts) {
      const key = hostKey(host)
      const owner = directory.ownerOf(key)
      found.push(
        ...records.of(key),
        ...(owner === undefined ? records.withAddress(key) : records.of(owner)),
        ...directory.formerKeysOf(owner ?? key).flatMap((former) => [...records.of(former)]),
      )
    }
    return found
  }

  /** Returns the drain that has left a mark on an instance with these addresses, if it is known. */
  originOf(mark: MachineReason, { hosts }: Clues): StoredDrain | undefined {
    const drains = hosts.flatMap((host) => [...this.records.withAddress(hostKey(host))])
    return drains.find((one) => hashesOf(one).has(mark.machine)) ?? this.#applied.get(textOf(mark))
  }

  #isStored({ machine, owner, sinceMs }: StoredDrain): boolean {
    return [...this.records.of(machine)].some(
      (one) => one.owner === owner && one.sinceMs === sinceMs,
    )
  }
}

function textOf({ machine, hold }: MachineReason): string {
  return `${machine} ${hold}`
}
