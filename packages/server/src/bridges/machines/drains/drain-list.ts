/**
 * Lists the drained machines: those with a hold in force, and those whose drain an instance still has.
 *
 * @module
 */

import { compareText, getOrAdd, stepwise, type Clock, type Steps } from '@rollcall/runtime'
import type { StoredDrain } from '../../../catalog/index.ts'
import {
  hostKey,
  type InstancePlane,
  type MachineDrains,
  type RecordedInstance,
} from '../../../instances/index.ts'
import {
  MachineDirectory,
  type DirectorySources,
  type MachineViewer,
} from '../identity/machine-directory.ts'
import { factsOf, type DescribedDrain, type DrainRule } from './drain-rule.ts'
import type { Holds } from './holds.ts'

export interface DrainListOptions extends DirectorySources {
  readonly instances: InstancePlane
  readonly holds: Holds
  readonly drains: MachineDrains
  readonly rule: DrainRule
  readonly clock: Clock
}

export interface ListedDrain extends DescribedDrain {
  readonly name: string
  /** The instances that have this drain, including those that have stopped. */
  instances: number
}

export class DrainList {
  readonly #options: DrainListOptions

  constructor(options: DrainListOptions) {
    this.#options = options
  }

  /**
   * Returns the drains by machine name. A caller with limited rights gets those of the machines and
   * instances that it may read. It reads all instances, in slices.
   */
  async all(viewer?: MachineViewer): Promise<ListedDrain[]> {
    const drains = await stepwise(this.#options.clock, this.#all(viewer))
    return drains.sort((a, b) => compareText(a.name, b.name) || a.sinceMs - b.sinceMs)
  }

  *#all(viewer: MachineViewer | undefined): Steps<ListedDrain[]> {
    const { instances, holds, drains, rule } = this.#options
    const tally = new DrainTally(rule, new MachineDirectory(this.#options))
    for (const key of instances.serviceKeys()) {
      yield 1
      if (viewer?.mayRead(key) === false) continue
      for (const entry of drains.recordsOf(key)) {
        if (!entry.homeZone && entry.record.override) tally.count(entry)
        yield 1
      }
    }
    const seen = new MachineDirectory(this.#options, viewer)
    for (const stored of Array.from(holds.records.all())) {
      yield 1
      const isVisible = viewer?.seesMachines !== false || seen.find(stored.name).isListed
      if (isVisible && holds.isInForce(stored)) tally.add(factsOf(stored, holds))
    }
    return tally.drains
  }
}

/** Counts instances by the drain that they have. */
export class DrainTally {
  readonly #rule: DrainRule
  readonly #directory: MachineDirectory
  readonly #found = new Map<StoredDrain | string, ListedDrain>()

  constructor(rule: DrainRule, directory: MachineDirectory) {
    this.#rule = rule
    this.#directory = directory
  }

  get drains(): ListedDrain[] {
    return [...this.#found.values()]
  }

  /** `name` applies if the instance no longer says which machine was drained. */
  count({ service, id, record }: RecordedInstance, name?: string): void {
    const instance = { env: service.env, service: service.name, id, record }
    const drain = this.#rule.describe(instance, this.#directory)
    const listed = drain && this.add(drain, name)
    if (listed) listed.instances += 1
  }

  add(drain: DescribedDrain, fallbackName?: string): ListedDrain | undefined {
    const name = drain.name ?? fallbackName
    if (name === undefined) return undefined
    const create = (): ListedDrain => ({ ...drain, name, instances: 0 })
    return getOrAdd(this.#found, drain.stored ?? hostKey(name), create)
  }
}
