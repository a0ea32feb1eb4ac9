/**
 * Keeps the `ip` of machines equal to the addresses that their agents report. As for the status, it
 * compares the current states, so the next pass repeats whatever could not be written.
 *
 * @module
 */

import { unlessBug, type RegistryError } from '@rollcall/protocol/errors'
import {
  chunksOf,
  withoutRepeats,
  type Actor,
  type ClockAndLog,
  type Logger,
} from '@rollcall/runtime'
import type { AddressChange, Machines } from '../../../catalog/index.ts'
import type { MachineAgents } from './machine-agents.ts'
import type { Sightings } from './sightings.ts'
import { AT_ONCE, LATE, NOT_NOW } from './writer.ts'

export interface AddressFollowerOptions extends ClockAndLog {
  readonly catalog: {
    readonly machines: Pick<Machines, 'addresses'>
    /** Returns undefined before the first view exists. */
    readNow(): object | undefined
  }
  readonly sightings: Sightings
  readonly agents: MachineAgents
  /** Whether to write addresses now. A node that receives no heartbeats may have outdated ones. */
  readonly isFollowing: () => boolean
}

/** Interval of the passes over the agents that have changed. */
const LOOK_EVERY_MS = 1_000
/** Interval of the passes over all agents, which notice changes of the inventory. */
const REVIEW_EVERY_MS = 5_000
/** With many machines, the interval grows by this much for each of them. */
const REVIEW_MS_PER_MACHINE = 1
/** Machines that are processed in one turn of the event loop. Their records fill five commits. */
const SLICE = 480

export class AddressFollower implements Actor {
  readonly #options: AddressFollowerOptions
  readonly #changeLog: Logger
  readonly #changed = new Set<string>()
  /** The code of the last logged failure, so that a lasting failure is logged only once. */
  #failure: string | undefined

  constructor(options: AddressFollowerOptions) {
    this.#options = options
    this.#changeLog = withoutRepeats(options.log, options.clock)
  }

  /** Call it when the instance of a machine has appeared or changed. */
  changed(id: string): void {
    this.#changed.add(id)
  }

  async run(signal: AbortSignal): Promise<void> {
    const { catalog, sightings, clock } = this.#options
    let reviewAtMs = 0
    while (await clock.sleep(LOOK_EVERY_MS, signal)) {
      const isReview = clock.monotonicMs() >= reviewAtMs
      const ids = [...(isReview ? sightings.hostnames : this.#changed)]
      this.#changed.clear()
      if (catalog.readNow() === undefined) continue
      const failures = await this.#follow(ids, signal)
      if (!isReview || signal.aborted) continue
      const failure = await catalog.machines.addresses.sweep().catch(unlessBug)
      this.#log(failures[0] ?? failure ?? undefined)
      const pauseMs = Math.max(REVIEW_EVERY_MS, ids.length * REVIEW_MS_PER_MACHINE)
      reviewAtMs = clock.monotonicMs() + pauseMs
    }
  }

  /** Returns the failures. Stops early if the catalog is not writable. */
  async #follow(ids: readonly string[], signal: AbortSignal): Promise<RegistryError[]> {
    const { catalog, clock, isFollowing } = this.#options
    const { addresses } = catalog.machines
    const failures: RegistryError[] = []
    for (const some of chunksOf(ids, SLICE)) {
      if (!isFollowing() || catalog.readNow() === undefined) break
      const changes = this.#changesOf(some)
      const writes = [
        () => addresses.note(changes.filter(({ patch }) => !patch)),
        ...changes.filter(({ patch }) => patch).map((change) => () => this.#write(change)),
      ]
      for (const together of chunksOf(writes, AT_ONCE)) {
        const ends = await Promise.all(together.map((write) => write().catch(unlessBug)))
        for (const end of ends) if (end && !LATE.has(end.code)) failures.push(end)
        if (signal.aborted || ends.some((end) => end && NOT_NOW.has(end.code))) return failures
      }
      await clock.sleep(0, signal)
    }
    return failures
  }

  #changesOf(ids: readonly string[]): AddressChange[] {
    const { catalog, sightings, agents } = this.#options
    const hasAgent = (hostname: string): boolean => sightings.of(hostname) !== undefined
    return [...new Set(ids.map((id) => agents.hostnameOf(id)))].flatMap((hostname) => {
      const report = agents.reportOf(hostname)
      return (report && catalog.machines.addresses.plan(report, hasAgent)) ?? []
    })
  }

  async #write(change: AddressChange): Promise<void> {
    await this.#options.catalog.machines.addresses.write(change)
    this.#changeLog.info(
      { machine: change.report.hostname, ...change.patch },
      'updated a machine from its agent',
    )
  }

  #log(failure: RegistryError | undefined): void {
    if (failure && failure.code !== this.#failure) {
      const facts = { code: failure.code, reason: failure.message }
      this.#options.log.warn(facts, 'failed to write the addresses of machines; trying again later')
    }
    this.#failure = failure?.code
  }
}
