/**
 * Serves the requests of Consul clients, and keeps the services and sessions of a Consul node
 * consistent with the state of that node.
 *
 * @module
 */

import { CONSUL_NODE_SERVICE, RegistryError } from '@rollcall/protocol'
import { chunksOf, together, withoutRepeats, type Actor, type Logger } from '@rollcall/runtime'
import { WriteQueue, type Session } from '../catalog/index.ts'
import type { InstanceKey, ServiceChanges, ServiceKey } from '../instances/index.ts'
import type { Operations } from '../operations/index.ts'
import { CALLERS, unlessRefused } from '../security/index.ts'
import { hasEarlierRelease } from '../bridges/index.ts'
import { CatalogWriter } from './catalog-writer.ts'
import { isService } from './ids.ts'
import { IgnoredDeregistrations } from './ignored-deregistrations.ts'
import { Liveness, type DesertedNode } from './liveness.ts'
import type { ConsulModelOptions, ConsulParts, DueWrite } from './parts.ts'
import { Registrar } from './registrar.ts'
import { RegistrationIndex } from './registration-index.ts'
import { registrationIn } from './registration.ts'
import { Resolver } from './resolver.ts'
import { SessionEnds } from './session-ends.ts'
import { Siblings } from './siblings.ts'
import { nodeTie, tiesFor, type WantedTies } from './ties.ts'
import { findUnwatched, type Unwatched } from './unwatched.ts'

/**
 * The methods that fronts use. Each takes the operations of the caller, and has only the caller's
 * rights.
 */
export type ConsulCalls = Omit<ConsulModel, 'run' | 'endlessSessions' | 'deserted' | 'unwatched'>

const SESSIONS_EVERY_MS = 250
const MACHINES_EVERY_MS = 1_000
/** The maximum share of time that each kind of periodic scan may take. */
const LOOK_SHARE = 0.02
const WRITES_AT_ONCE = 32

export class ConsulModel implements Actor {
  readonly #parts: ConsulParts
  readonly #liveness: Liveness
  readonly #sessions: SessionEnds
  readonly #failureLog: Logger

  constructor(options: ConsulModelOptions) {
    const { instances, persistent, log, clock } = options
    const index = new RegistrationIndex(instances)
    const canStoreNodes = (): boolean => !hasEarlierRelease(instances)
    const siblings = new Siblings(index, options)
    const ignored = new IgnoredDeregistrations({ ...options, index })
    const parts = { ...options, index, siblings, ignored, queue: new WriteQueue(), canStoreNodes }
    // The node writes for itself, so it calls the planes without limits and audit lines.
    const own = { instances, persistent, caller: CALLERS.node, demand() {} }
    this.#parts = parts
    this.#liveness = new Liveness(parts, new Registrar(parts, own))
    this.#sessions = new SessionEnds(parts)
    this.#failureLog = withoutRepeats(log, clock)
  }

  resolver(operations: Operations): Resolver {
    return new Resolver(this.#parts, operations)
  }

  registrar(operations: Operations): Registrar {
    return new Registrar(this.#parts, operations)
  }

  catalogWriter(operations: Operations): CatalogWriter {
    return new CatalogWriter(this.#parts, operations)
  }

  /** See `tiesFor`. */
  tiesFor(operations: Operations, wanted: WantedTies): string[] {
    return tiesFor({ index: this.#parts.index, resolver: this.resolver(operations) }, wanted)
  }

  /** Deregisters a node, and those of its services and sessions that the caller may remove. */
  async deregisterNode(operations: Operations, node: string): Promise<void> {
    await this.registrar(operations).deregister({ node })
    const { sessions } = operations.catalog
    const tied = [...(this.#parts.catalog.sessions.byTie().get(nodeTie(node)) ?? [])]
    await Promise.all(tied.map(async (id) => unlessRefused(() => sessions.destroy(id))))
  }

  /** See `SessionEnds.endless`. */
  async endlessSessions(): Promise<Session[]> {
    return this.#parts.catalog.readNow() ? await this.#sessions.endless() : []
  }

  /** See `Liveness.deserted`. */
  async deserted(): Promise<DesertedNode[]> {
    return this.#parts.catalog.readNow() ? await this.#liveness.deserted() : []
  }

  /** See `findUnwatched`. */
  unwatched(): Promise<Unwatched> {
    return findUnwatched(this.#parts)
  }

  /** Returns the sentences of `explain` about a deregistration that was ignored, or no text. */
  explainIgnored(operations: Operations, query: ServiceKey & Partial<InstanceKey>): string {
    return this.resolver(operations).rights.may('read', query)
      ? this.#parts.ignored.describe(query)
      : ''
  }

  async run(signal: AbortSignal): Promise<void> {
    const { instances } = this.#parts
    const key = { env: instances.place.env, service: CONSUL_NODE_SERVICE }
    const unsubscribe = instances.subscribe(key, (changes) => {
      this.#reviewServices(changes)
    })
    const listen = (): Promise<DueWrite[]> => {
      this.#liveness.listen()
      return Promise.resolve([])
    }
    try {
      await together(
        this.#every(MACHINES_EVERY_MS, listen),
        this.#every(MACHINES_EVERY_MS, () => this.#liveness.look()),
        this.#every(SESSIONS_EVERY_MS, () => this.#sessions.look()),
      ).run(signal)
    } finally {
      unsubscribe()
      this.#parts.sightings.stop()
    }
  }

  #reviewServices({ changed }: ServiceChanges): void {
    const { index, persistent } = this.#parts
    for (const { record } of changed.keys()) {
      const node = registrationIn(record.content?.foreign ?? '')?.node
      const all = node === undefined ? [] : index.find('node', node)
      for (const one of all) if (isService(one)) persistent.review(one.key)
    }
  }

  /**
   * Runs `look` periodically, and performs the writes that it returns. It is skipped while the
   * catalog has no definitions and no tied sessions, so that it costs nothing then.
   */
  #every(everyMs: number, look: () => Promise<DueWrite[]>): Actor {
    const { catalog, clock } = this.#parts
    const run = async (signal: AbortSignal): Promise<void> => {
      let pauseMs = everyMs
      while (await clock.sleep(pauseMs, signal)) {
        if (!catalog.readNow() || catalog.definitions.size + catalog.sessions.byTie().size === 0)
          continue
        const startMs = clock.monotonicMs()
        const writes = await look()
        pauseMs = Math.max(everyMs, (clock.monotonicMs() - startMs) / LOOK_SHARE)
        for (const some of chunksOf(writes, WRITES_AT_ONCE)) {
          if (signal.aborted) break
          await Promise.all(some.map((write) => this.#try(write)))
        }
      }
    }
    return { run }
  }

  async #try(write: DueWrite): Promise<void> {
    try {
      await write()
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      const { code, message: reason } = error
      this.#failureLog.warn({ code, reason }, 'failed to update a node or session of Consul')
    }
  }
}
