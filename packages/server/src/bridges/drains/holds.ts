/**
 * Finds the stored drains and holds that apply to a machine or an instance.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { DrainRecords, StoredDrain } from '../../catalog/index.ts'
import { hostKey, type ServiceKey } from '../../instances/index.ts'
import type { AccessList } from '../../security/index.ts'
import type { DirectorySources, Machine, MachineDirectory } from '../locations/machine-directory.ts'
import { runsOn, type Clues } from '../locations/runs-on.ts'

export interface HoldsOptions {
  readonly catalog: Pick<DirectorySources['catalog'], 'drainedMachines'>
  readonly access?: { readonly current: AccessList } | undefined
  readonly clock: Pick<Clock, 'wallMs'>
}

export interface PlacedInstance extends ServiceKey {
  readonly clues: Clues
}

/** Returns the id with which a hold marks the instances that it drains. */
export function holdIdOf({ sinceMs }: StoredDrain): string {
  return sinceMs.toString(36)
}

export class Holds {
  readonly #options: HoldsOptions

  constructor(options: HoldsOptions) {
    this.#options = options
  }

  get records(): DrainRecords {
    return this.#options.catalog.drainedMachines.records
  }

  isInForce({ holdUntilMs = 0, undoneAtMs }: StoredDrain): boolean {
    return undoneAtMs === undefined && holdUntilMs > this.#options.clock.wallMs()
  }

  /** Whether the principal of a drain may write a service, according to the current access file. */
  covers({ principals }: StoredDrain, { env, service }: ServiceKey): boolean {
    const known = this.#options.access?.current.principals
    const need = { area: 'services', may: 'write', name: service, env } as const
    return principals?.some((name) => known?.get(name)?.rights.allows(need)) ?? true
  }

  /** Returns the drains of a machine, including those that are undone. */
  ofMachine({ key, addresses }: Machine): StoredDrain[] {
    return [...new Set([key, ...addresses])].flatMap((one) => [...this.records.of(one)])
  }

  /** Returns a hold in force that covers an instance. */
  holding(instance: PlacedInstance, directory: MachineDirectory): StoredDrain | undefined {
    if (this.records.holdCount === 0) return undefined
    return this.near(instance.clues, directory).find(
      (drain) =>
        this.isInForce(drain) &&
        this.covers(drain, instance) &&
        runsOn(instance.clues, directory.find(drain.name), directory) === true,
    )
  }

  /** Returns the drains of all machines on which an instance may run, by a few look-ups. */
  near({ hosts, source, node }: Clues, directory: MachineDirectory): StoredDrain[] {
    const { records } = this
    const found: StoredDrain[] = []
    // A container's requests come from its host, or reach a node on that host.
    const senders = source === '' ? [] : [source, directory.machineOfNode(node)]
    for (const host of [...hosts, ...senders]) {
      const key = hostKey(host)
      const owner = directory.ownerOf(key)
      found.push(
        ...records.of(key),
        ...(owner === undefined ? records.withAddress(key) : records.of(owner)),
      )
    }
    return found
  }
}
