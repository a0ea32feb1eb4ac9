/**
 * The machines that run a client of Alibaba Sentinel, by application.
 *
 * ```
 *   heartbeats ──▶ instances ──┬──▶ Listing ──▶ pages of the dashboard
 *                              └──▶ review ⇄ catalog     unhealthy machines
 * ```
 *
 * The instance plane shows each machine on every node, and forgets it when its heartbeats end. The
 * catalog remembers it until it is removed.
 *
 * @module
 */

import { failureFacts } from '@rollcall/protocol'
import {
  chunksOf,
  Listeners,
  together,
  withoutRepeats,
  type Actor,
  type ClockAndLog,
  type Logger,
} from '@rollcall/runtime'
import type { Catalog } from '../../catalog/index.ts'
import type {
  InstancePlane,
  RegistrantFields,
  ShownInstance,
  WriteContext,
} from '../../instances/index.ts'
import {
  silentSinceMs,
  machineAddressOf,
  heartbeatFacts,
  sentinelIdOf,
  SENTINEL_ENV,
  type HealthOptions,
  type Heartbeat,
  type MachineAddress,
  type SentinelMachine,
} from './machine.ts'
import {
  listApps,
  AppListing,
  type AppQuery,
  type AppSummary,
  type ListedMachine,
} from './listing.ts'
import { review, type RecordChange } from './review.ts'
import { ORIGIN_KEY, type Origins } from './origin.ts'
import { Successors } from './successors.ts'

export interface SentinelSettings {
  /** Time without a heartbeat after which a machine is unhealthy. */
  readonly unhealthyAfterMs: number
  /** Time since its last heartbeat after which a machine is removed. 0: never. */
  readonly removeAfterMs: number
  /** Time since its last heartbeat after which an application is hidden. 0: never. */
  readonly hideAppAfterMs: number
  /** Time since its last heartbeat after which an application is removed. 0: never. */
  readonly removeAppAfterMs: number
}

export interface SentinelDirectoryOptions extends ClockAndLog {
  readonly instances: InstancePlane
  readonly catalog: Pick<Catalog, 'sentinel' | 'sentinelRules' | 'status'>
  /**
   * Whether this node would receive heartbeats: it serves requests and is connected to most peers.
   */
  readonly isHearing: () => boolean
  readonly origins: Pick<Origins, 'write'>
  readonly settings: SentinelSettings
}

/** An application with its machines. */
export interface SentinelApp {
  readonly app: string
  readonly machines: readonly ListedMachine[]
  /** False if it has had no healthy machine for `hideAppAfterMs`. */
  readonly isShown: boolean
}

/** Shorter settings are raised to these values, as in Sentinel's dashboard. */
const MINIMUMS = { removeAfterMs: 300_000, hideAppAfterMs: 60_000, removeAppAfterMs: 120_000 }

/**
 * If the catalog has more machines than this, unhealthy machines are removed after
 * `CROWDED_REMOVE_AFTER_MS`.
 */
const STORED_MAX = 100_000
const CROWDED_REMOVE_AFTER_MS = 3_600_000

const LOOK_EVERY_MS = 1_000
const REVIEW_EVERY_MS = 5_000
/** The maximum share of time that reviews may take. */
const REVIEW_SHARE = 0.05
/** Commits that are sent together share a write to the disk. */
const WRITES_AT_ONCE = 32

export class SentinelDirectory implements Actor {
  /** Notifies of each heartbeat that this node accepts. */
  readonly beats = new Listeners<[app: string, id: string]>()
  readonly #options: SentinelDirectoryOptions
  readonly #settings: SentinelSettings
  readonly #listing: AppListing
  readonly #successors: Successors
  readonly #log: Logger
  #version = 0
  /** Monotonic time since which `isCertain` is true. */
  #certainSinceMs: number | undefined

  constructor(options: SentinelDirectoryOptions) {
    this.#options = options
    this.#settings = withMinimums(options.settings)
    this.#log = withoutRepeats(options.log, options.clock)
    this.#successors = new Successors(options.clock)
    this.#listing = new AppListing({
      ...options,
      stored: options.catalog.sentinel,
      health: () => this.#health,
      hasListened: () => this.#hasListened,
    })
    options.instances.subscribeAll(({ env }) => {
      if (env === SENTINEL_ENV) this.#version += 1
    })
  }

  /**
   * Whether a machine that `live` omits is gone. False while this node may lack machines: after a
   * start, and while it is cut off from the other nodes.
   */
  get isCertain(): boolean {
    const { instances, isHearing } = this.#options
    return isHearing() && instances.gap === undefined
  }

  /**
   * Yields the machines of all applications that send heartbeats, or that protection holds. It
   * reads the live table of instances, so consume it before any `await`.
   */
  *live(): Iterable<SentinelMachine> {
    const { instances } = this.#options
    for (const { service: app } of instances.list({ env: SENTINEL_ENV })) {
      for (const { id, record } of this.#shown(app)) {
        const address = machineAddressOf(id)
        if (address) yield { app, id, ...address, hostname: record.content.hostname }
      }
    }
  }

  /** The time without a heartbeat after which a machine is unhealthy. */
  get unhealthyAfterMs(): number {
    return this.#settings.unhealthyAfterMs
  }

  /** A counter that increases with each change of `live`, and sometimes without a change. */
  get version(): number {
    return this.#version
  }

  /** The instances of the healthy machines of an application. */
  healthy(app: string): readonly ShownInstance[] {
    const stored = this.#options.catalog.sentinel.apps.get(app)
    const health = this.#health
    return Array.from(this.#shown(app)).filter(
      (shown) => silentSinceMs(shown, stored?.get(shown.id), health) === undefined,
    )
  }

  /**
   * Stores a heartbeat. Returns true if the machine had no instance, because it is new or was
   * unhealthy. `from` is the result of `directAddress`. Throws as `InstancePlane.register` does.
   */
  beat(heartbeat: Heartbeat, from?: string, caller: RegistrantFields = {}): boolean {
    const { instances, origins } = this.#options
    const { zone } = instances.place
    const ref = { env: SENTINEL_ENV, zone, service: heartbeat.app, id: sentinelIdOf(heartbeat) }
    const facts = heartbeatFacts(heartbeat)
    const origin = origins.write({ ...heartbeat, id: ref.id }, from)
    const metadata = { ...facts.metadata, [ORIGIN_KEY]: origin }
    const ttlMs = this.#settings.unhealthyAfterMs
    const request = { ...caller, ref, facts: { ...facts, metadata, ttlMs } }
    const { created } = instances.register({ protocol: 'sentinel', ...request })
    this.beats.notify(heartbeat.app, ref.id)
    return created
  }

  /** The names of all applications, sorted. */
  names(): readonly string[] {
    return this.#listing.apps()
  }

  /** Lists the applications, including those that have only rules. See `listApps`. */
  list(query: AppQuery): Iterable<AppSummary | undefined> {
    return listApps(this.#listing, this.#options.catalog.sentinelRules, query)
  }

  /** Returns undefined for an unknown application. */
  find(app: string): SentinelApp | undefined {
    const { clock } = this.#options
    const machines = this.#listing.machines(app)
    if (machines.length === 0) return undefined
    const { hideAppAfterMs } = this.#settings
    const isRecent = ({ isHealthy, lastHeartbeatMs }: ListedMachine) =>
      isHealthy || clock.wallMs() - lastHeartbeatMs < hideAppAfterMs
    return { app, machines, isShown: hideAppAfterMs === 0 || machines.some(isRecent) }
  }

  /** Whether another application has recently taken a machine's address, after its last heartbeat. */
  isReplaced({ app, id }: Pick<SentinelMachine, 'app' | 'id'>, lastHeartbeatMs: number): boolean {
    return this.#successors.exists(app, id, lastHeartbeatMs)
  }

  /**
   * Removes a machine until its next heartbeat. Returns false if it does not exist. Rejects with the
   * errors of the catalog.
   */
  async remove(app: string, address: MachineAddress, context: WriteContext = {}): Promise<boolean> {
    return (await this.#remove(app, [sentinelIdOf(address)], context)).length > 0
  }

  /**
   * Like `remove`, for the machine with the id `IP:PORT`. Returns a list with that id, or an empty
   * list if the machine is unknown.
   */
  removeById(app: string, id: string, context: WriteContext = {}): Promise<string[]> {
    return this.#remove(app, [id], context)
  }

  /** Like `remove`, for all unhealthy machines of an application. Returns their ids. */
  removeUnhealthy(app: string, context: WriteContext = {}): Promise<string[]> {
    const unhealthy = this.#listing.machines(app).filter(({ isHealthy }) => !isHealthy)
    return this.#remove(app, unhealthy.map(sentinelIdOf), context)
  }

  /** Updates the catalog until `signal` aborts. Rejects only for bugs. */
  run(signal: AbortSignal): Promise<void> {
    return together(
      { run: (either) => this.#look(either) },
      { run: (either) => this.#review(either) },
    ).run(signal)
  }

  /**
   * Cancels all instances before the first `await`. So a machine that sends a heartbeat during the
   * removal stays listed, and the next review writes its record again.
   */
  async #remove(
    app: string,
    ids: readonly string[],
    { principal }: WriteContext,
  ): Promise<string[]> {
    const { instances, catalog } = this.#options
    const chosen = new Set(ids)
    const refs = Array.from(this.#shown(app))
      .filter(({ id }) => chosen.has(id) && machineAddressOf(id))
      .map(({ zone, id }) => ({ env: SENTINEL_ENV, zone, service: app, id }))
    const stored = ids.filter((id) => catalog.sentinel.apps.get(app)?.has(id))
    for (const ref of refs) instances.cancel(ref, undefined, { principal })
    // Wait until the cancels are replicated. Otherwise another node could still see a machine, and
    // write its record again.
    await Promise.all(refs.map((ref) => instances.shipped(ref)))
    for (const some of chunksOf(stored, WRITES_AT_ONCE)) {
      await Promise.all(some.map((id) => catalog.sentinel.put({ app, id }, undefined)))
    }
    const removed = new Set([...stored, ...refs.map(({ id }) => id)])
    return ids.filter((id) => removed.has(id))
  }

  async #look(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options
    do {
      if (!this.isCertain) this.#certainSinceMs = undefined
      else this.#certainSinceMs ??= clock.monotonicMs()
    } while (await clock.sleep(LOOK_EVERY_MS, signal))
  }

  /**
   * Each review compares the current states, so the next review corrects whatever could not be
   * written.
   */
  async #review(signal: AbortSignal): Promise<void> {
    const { catalog, clock } = this.#options
    let pauseMs = REVIEW_EVERY_MS
    while (await clock.sleep(pauseMs, signal)) {
      const startedMs = clock.monotonicMs()
      const removeAfterMs = this.#removeAfterMs
      this.#successors.forgetOld()
      for (const app of this.names()) {
        this.#successors.review(app, this.#shown(app))
        const changes = review(this.#shown(app), catalog.sentinel.apps.get(app) ?? new Map(), {
          ...this.#settings,
          removeAfterMs,
          ...this.#health,
          hasListened: this.#hasListened,
          wallMs: clock.wallMs(),
        })
        if (!(await this.#write(app, changes)) || !(await clock.sleep(0, signal))) break
      }
      pauseMs = Math.max(REVIEW_EVERY_MS, (clock.monotonicMs() - startedMs) / REVIEW_SHARE)
    }
  }

  /** Returns false if the catalog is not writable. */
  async #write(app: string, changes: readonly RecordChange[]): Promise<boolean> {
    const { sentinel } = this.#options.catalog
    try {
      for (const some of chunksOf(changes, WRITES_AT_ONCE)) {
        await Promise.all(
          some.map(({ id, record, ifRevision }) => sentinel.put({ app, id }, record, ifRevision)),
        )
      }
      return true
    } catch (error) {
      const message =
        'failed to write the machines of Sentinel clients; the next review tries again'
      this.#log.warn(failureFacts(error), message)
      return false
    }
  }

  /** Whether every machine that is alive would have sent a heartbeat to the registry by now. */
  get #hasListened(): boolean {
    const { clock } = this.#options
    const sinceMs = this.#certainSinceMs
    return sinceMs !== undefined && clock.monotonicMs() - sinceMs >= this.#settings.unhealthyAfterMs
  }

  get #health(): HealthOptions {
    const { instances, catalog } = this.#options
    return {
      node: instances.place.node,
      isShared: catalog.status().engine === 'etcd',
      unhealthyAfterMs: this.#settings.unhealthyAfterMs,
    }
  }

  get #removeAfterMs(): number {
    const { removeAfterMs } = this.#settings
    let count = 0
    for (const machines of this.#options.catalog.sentinel.apps.values()) count += machines.size
    if (count <= STORED_MAX) return removeAfterMs
    return Math.min(removeAfterMs || CROWDED_REMOVE_AFTER_MS, CROWDED_REMOVE_AFTER_MS)
  }

  #shown(app: string) {
    return this.#options.instances.snapshot({ env: SENTINEL_ENV, service: app }).own
  }
}

function withMinimums(settings: SentinelSettings): SentinelSettings {
  const atLeast = (name: keyof typeof MINIMUMS) =>
    settings[name] === 0 ? 0 : Math.max(settings[name], MINIMUMS[name])
  return {
    unhealthyAfterMs: settings.unhealthyAfterMs,
    removeAfterMs: atLeast('removeAfterMs'),
    hideAppAfterMs: atLeast('hideAppAfterMs'),
    removeAppAfterMs: atLeast('removeAppAfterMs'),
  }
}
