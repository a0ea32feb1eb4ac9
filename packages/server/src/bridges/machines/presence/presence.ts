/**
 * Keeps the status of `machine` resources in the catalog equal to the instances of `infra.machine`,
 * whose ids are hostnames. `AddressFollower` does the same for their `ip`.
 *
 * ```
 *     instances ──▶ Sightings ─┐            ┌─▶ machines.register
 *         time ───▶ Absences ──┼─▶ review ──┼─▶ machines.merge     one commit for all resources
 *     catalog ─────────────────┘            └─▶ machines.remove
 * ```
 *
 * Heartbeats are not written to the catalog, only changes of the status. Each review compares the
 * current states and does not depend on events. So the next review corrects whatever was missed or
 * could not be written. `docs/adr/0010-machine-presence.md` contains the reasons.
 *
 * @module
 */

import { chunksOf, together, type Actor, type ClockAndLog } from '@rollcall/runtime'
import { Absences } from './absences.ts'
import { AddressFollower } from './address-follower.ts'
import type { PresenceSettings } from './judgement.ts'
import { MachineAgents } from './machine-agents.ts'
import {
  reviewAll,
  reviewSeen,
  type MachineCatalog,
  type ReviewOptions,
  type Task,
} from './review.ts'
import { Sightings, type SeenPlane } from './sightings.ts'
import { UnplacedMachines, type UnplacedOptions } from './unplaced.ts'
import { PresenceWriter, type NewMachine } from './writer.ts'

export interface MachinePresenceSettings extends PresenceSettings {
  /** Whether to update the status and the addresses of machines. */
  readonly presence: boolean
  /** Whether to register machines that are in no namespace, by the rules of the namespaces. */
  readonly register: boolean
  /**
   * The longest interval between reports of an agent. After a start of the node, no absence begins
   * earlier.
   */
  readonly graceMs: number
}

export interface MachinePresenceOptions extends ClockAndLog {
  readonly instances: SeenPlane & UnplacedOptions['instances']
  readonly catalog: MachineCatalog &
    UnplacedOptions['catalog'] & {
      /** Returns undefined before the first view exists. */
      readNow(): { readonly revision: number } | undefined
    }
  /**
   * Whether this node would receive heartbeats: it serves requests and is connected to most peers.
   */
  readonly isHearing: () => boolean
  readonly settings: MachinePresenceSettings
}

/** Interval of the checks for new machines. A new machine is registered at the second check. */
const LOOK_EVERY_MS = 1_000
/** Shortest interval between reviews of all machines. */
const REVIEW_EVERY_MS = 5_000
/** The maximum share of time that reviews may take. */
const REVIEW_SHARE = 0.05
/** Machines that are processed in one turn of the event loop. */
const SLICE = 500

export class MachinePresence implements Actor {
  /** The machines that have instances. Other bridges that follow machines share this object. */
  readonly sightings: Sightings
  readonly agents: MachineAgents
  readonly #options: MachinePresenceOptions
  readonly #addresses: AddressFollower
  readonly #absences: Absences
  readonly #unplaced: UnplacedMachines
  readonly #writer: PresenceWriter
  /** Machines that appeared since the last check. */
  readonly #appeared = new Set<string>()
  /** Machines that the last check found in no namespace for the first time. */
  #newcomers: ReadonlySet<string> = new Set()
  /** Machines that were in no namespace at the last review. */
  #unregistered: ReadonlySet<string> = new Set()
  #heldBack = 0
  /** Duration of the last review, without its writes. */
  #reviewTookMs = 0

  constructor(options: MachinePresenceOptions) {
    const { instances, catalog, settings, clock, log } = options
    this.#options = options
    this.#absences = new Absences(settings)
    this.#unplaced = new UnplacedMachines({ instances, catalog, clock })
    this.sightings = new Sightings({
      plane: instances,
      onAppeared: (shown) => {
        this.#appeared.add(shown.id)
        this.#unplaced.appeared(shown)
      },
      onChanged: (id) => {
        this.#addresses.changed(id)
      },
    })
    this.agents = new MachineAgents(this.sightings, catalog.machines)
    this.#addresses = new AddressFollower({
      catalog,
      sightings: this.sightings,
      agents: this.agents,
      isFollowing: () => settings.presence && options.isHearing(),
      clock,
      log,
    })
    this.#writer = new PresenceWriter({
      machines: catalog.machines,
      absences: this.#absences,
      clock,
      log,
    })
  }

  /**
   * The number of machines that would have been declared dead without the limit of `deathsAllowed`.
   */
  get heldBack(): number {
    return this.#heldBack
  }

  /** Updates the catalog until `signal` aborts. Rejects only for bugs. */
  run(signal: AbortSignal): Promise<void> {
    return together(
      { run: (either) => this.#listen(either) },
      { run: (either) => this.#act(either) },
      this.#addresses,
    ).run(signal)
  }

  /** Runs concurrently with the writes, so that a slow commit does not count as a stall. */
  async #listen(signal: AbortSignal): Promise<void> {
    const { clock, isHearing } = this.#options
    const { sightings } = this
    try {
      do {
        await sightings.follow(() => clock.sleep(0, signal))
        this.#absences.listen(clock.monotonicMs(), isHearing() && !sightings.isProtected)
      } while (await clock.sleep(LOOK_EVERY_MS, signal))
    } finally {
      sightings.stop()
    }
  }

  async #act(signal: AbortSignal): Promise<void> {
    const { clock, catalog } = this.#options
    let reviewAtMs = clock.monotonicMs()
    do {
      if (catalog.readNow() === undefined) continue
      await this.#updateAppeared(signal)
      if (clock.monotonicMs() < reviewAtMs) continue
      await this.#review(signal)
      const pauseMs = Math.max(REVIEW_EVERY_MS, this.#reviewTookMs / REVIEW_SHARE)
      reviewAtMs = clock.monotonicMs() + pauseMs
    } while (await clock.sleep(LOOK_EVERY_MS, signal))
  }

  /** Returns what to do for the machine of an instance. */
  #tasksFor(id: string): readonly (Task | NewMachine)[] {
    const { catalog, settings } = this.#options
    const sighting = this.sightings.of(id)
    if (!sighting) return []
    const hostname = this.agents.hostnameOf(id)
    const rows = catalog.machines.findExact(hostname)
    if (rows.length === 0) {
      const { shown } = sighting
      this.#unplaced.dropReport(shown, catalog.readNow()?.revision ?? 0)
      const isDue = settings.register && this.#unplaced.isAlive(shown)
      return isDue ? [{ hostname, verdict: 'register', shown }] : []
    }
    this.#unplaced.forget(id)
    if (settings.register && catalog.machines.missedLeaves(id).length > 0)
      return [{ hostname, verdict: 'place', shown: sighting.shown }]
    if (!settings.presence) return []
    return reviewSeen(hostname, rows, this.#reviewOptions())
  }

  async #updateAppeared(signal: AbortSignal): Promise<void> {
    const before = this.#newcomers
    const hostnames = [...new Set([...this.#appeared, ...before])]
    this.#appeared.clear()
    const unregistered = await this.#updatePresent(hostnames, before, signal)
    // The next review handles machines that could not be registered.
    this.#newcomers = new Set([...unregistered].filter((hostname) => !before.has(hostname)))
  }

  async #review(signal: AbortSignal): Promise<void> {
    const { settings } = this.#options
    if (settings.presence && !(await this.#followAll(signal))) return
    this.#unplaced.keep((hostname) => this.sightings.of(hostname) !== undefined)
    const all = [...this.sightings.hostnames]
    this.#unregistered = await this.#updatePresent(all, this.#unregistered, signal)
  }

  async #followAll(signal: AbortSignal): Promise<boolean> {
    const { clock } = this.#options
    const startedMs = clock.monotonicMs()
    const review = await reviewAll(this.#reviewOptions(), () => clock.sleep(0, signal))
    if (!review) return false
    this.#reviewTookMs = clock.monotonicMs() - startedMs
    this.#logHeldBack(review.heldBack)
    await this.#writer.write(review.tasks)
    return !signal.aborted
  }

  #reviewOptions(): ReviewOptions {
    const { catalog, settings, clock } = this.#options
    const { agents } = this
    return { catalog, agents, absences: this.#absences, settings, wallMs: clock.wallMs() }
  }

  /**
   * Writes the changes for machines that are present, and returns the machines that are in no
   * namespace. Such a machine is registered only if it was also in no namespace at the previous
   * check (`before`), because it could be in the middle of a rename.
   */
  async #updatePresent(
    hostnames: readonly string[],
    before: ReadonlySet<string>,
    signal: AbortSignal,
  ): Promise<ReadonlySet<string>> {
    const { catalog, clock } = this.#options
    const unregistered = new Set<string>()
    for (const some of chunksOf(hostnames, SLICE)) {
      if (signal.aborted) break
      const tasks = some.flatMap((hostname) => this.#tasksFor(hostname))
      for (const task of tasks) if (task.verdict === 'register') unregistered.add(task.hostname)
      const due = tasks.filter(
        ({ verdict, hostname }) => verdict !== 'register' || before.has(hostname),
      )
      await this.#writer.write(due)
      for (const { hostname } of due) {
        if (catalog.machines.findExact(hostname).length > 0) this.#unplaced.forget(hostname)
      }
      await clock.sleep(0, signal)
    }
    return unregistered
  }

  #logHeldBack(count: number): void {
    const { log } = this.#options
    if (count > 0 && this.#heldBack === 0) {
      log.warn({ count }, 'many machines are absent at once; they are declared dead gradually')
    } else if (count === 0 && this.#heldBack > 0) {
      log.info({}, 'all absent machines can be declared dead again')
    }
    this.#heldBack = count
  }
}
