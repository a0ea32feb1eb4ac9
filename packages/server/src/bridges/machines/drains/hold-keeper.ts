/**
 * Applies the rule for drains again to the stored instances, after a hold, the rights of its principal
 * or the addresses of a drained machine have changed. Also removes the records of drains that are over.
 *
 * @module
 */

import { unlessBug } from '@rollcall/protocol/errors'
import { stepwise, type Actor, type Clock, type Steps } from '@rollcall/runtime'
import type { StoredDrain } from '../../../catalog/index.ts'
import type { InstancePlane, MachineDrains } from '../../../instances/index.ts'
import { MachineDirectory, type DirectorySources } from '../identity/machine-directory.ts'
import type { DrainList } from './drain-list.ts'
import type { Holds } from './holds.ts'

export interface HoldKeeperOptions extends DirectorySources {
  readonly instances: InstancePlane
  readonly holds: Holds
  readonly drains: MachineDrains
  readonly list: DrainList
  readonly clock: Clock
}

const LOOK_EVERY_MS = 1_000
/** The pause after a review is this many times as long as the review. */
const PAUSE_FACTOR = 4
const CLEAN_EVERY_MS = 60_000

export class HoldKeeper implements Actor {
  readonly #options: HoldKeeperOptions
  /** The states of the drains that all instances were compared with. */
  #reviewed: ReadonlySet<string> = new Set()

  constructor(options: HoldKeeperOptions) {
    this.#options = options
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options
    let cleanAtMs = clock.monotonicMs() + CLEAN_EVERY_MS
    let pauseMs: number
    do {
      const startedMs = clock.monotonicMs()
      await this.review()
      pauseMs = Math.max(LOOK_EVERY_MS, (clock.monotonicMs() - startedMs) * PAUSE_FACTOR)
      if (startedMs < cleanAtMs) continue
      await this.clean(signal)
      cleanAtMs = clock.monotonicMs() + CLEAN_EVERY_MS
    } while (await clock.sleep(pauseMs, signal))
  }

  async review(): Promise<void> {
    await stepwise(this.#options.clock, this.#review())
  }

  /** Removes each record that neither holds a machine nor explains the drain of an instance. */
  async clean(signal?: AbortSignal): Promise<void> {
    const { catalog, instances, holds, list, clock } = this.#options
    const oldestMs = clock.wallMs() - CLEAN_EVERY_MS
    const old = [...holds.records.all()].filter((one) => one.sinceMs < oldestMs)
    const isSure = instances.gapToPeers === undefined && catalog.readNow()?.staleMs === undefined
    if (!isSure || old.every((one) => holds.isInForce(one))) return
    const listed = new Set((await list.all()).map(({ stored }) => stored))
    for (const drain of old.filter((one) => !holds.isInForce(one) && !listed.has(one))) {
      const removal = catalog.drainedMachines.update(drain, (now) =>
        now === drain ? undefined : now,
      )
      if ((await removal.catch(unlessBug)) !== undefined || signal?.aborted) return
    }
  }

  /** Yields the facts about a drain that can change the result of the rule for a stored instance. */
  *#statesOf(drain: StoredDrain, directory: MachineDirectory): Iterable<unknown> {
    const { holds } = this.#options
    for (const ip of drain.addresses) {
      const owner = directory.ownerOf(ip) ?? drain.machine
      if (owner !== drain.machine && directory.find(ip).agent) yield [drain.machine, ip, owner]
    }
    if (!holds.isInForce(drain)) return
    const { key, addresses } = directory.find(drain.name)
    yield [key, drain.revision, addresses, holds.coverageOf(drain)]
  }

  *#review(): Steps {
    const { instances, holds, drains } = this.#options
    const directory = new MachineDirectory(this.#options)
    const states = new Set<string>()
    for (const drain of Array.from(holds.records.all())) {
      yield 1
      for (const state of this.#statesOf(drain, directory)) states.add(JSON.stringify(state))
    }
    const undone = holds.undone()
    const hasNews = undone.length > 0 || [...states].some((state) => !this.#reviewed.has(state))
    this.#reviewed = states
    if (!hasNews) return
    for (const key of instances.serviceKeys()) {
      for (const entry of drains.recordsOf(key)) {
        if (!entry.homeZone) drains.review(entry)
        yield 1
      }
      yield 1
    }
    for (const hold of undone) holds.forget(hold)
  }
}
