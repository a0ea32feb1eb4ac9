/**
 * Keeps the services and sessions on a node of Consul in step with that node.
 *
 * ```
 *   infra.machine ──▶ liveness ──▶ infra.consul-node ──▶ node-checks ──▶ the status of its services
 *                                          │                                      │
 *                                          └────────────▶ session-ends ◀──────────┘
 * ```
 *
 * @module
 */

import { CONSUL_NODE_SERVICE, RegistryError } from '@rollcall/protocol'
import {
  chunksOf,
  together,
  withoutRepeats,
  type Actor,
  type Clock,
  type Logger,
} from '@rollcall/runtime'
import type { Catalog, Session } from '../../catalog/index.ts'
import type { InstancePlane, ServiceChanges } from '../../instances/index.ts'
import type { CallingNodes } from '../calls/calling-nodes.ts'
import { rankFor } from '../calls/division.ts'
import type { PersistentInstances } from '../checks/persistent-instances.ts'
import { isService } from './ids.ts'
import type { LocalIds, Writer } from './local-ids.ts'
import { Registrar } from './registrar.ts'
import { registrationIn } from './registration.ts'
import type { Sightings } from '../machines/sightings.ts'
import { Liveness, type DesertedNode, type Write } from './liveness.ts'
import { SessionEnds } from './session-ends.ts'

export interface ConsulNodesOptions {
  readonly instances: InstancePlane
  readonly catalog: Pick<Catalog, 'sessions' | 'definitions' | 'readNow'>
  readonly persistent: PersistentInstances
  readonly localIds: LocalIds
  readonly sightings: Sightings
  readonly nodes: Pick<CallingNodes, 'live'>
  /** Whether this node would receive the heartbeats of agents. */
  readonly isHearing: () => boolean
  readonly clock: Clock
  readonly log: Logger
}

const SESSIONS_EVERY_MS = 250
const MACHINES_EVERY_MS = 1_000
/** Limit for the share of time that each kind of look takes. */
const LOOK_SHARE = 0.02
const WRITES_AT_ONCE = 32

export class ConsulNodes implements Actor {
  readonly #options: ConsulNodesOptions
  readonly #liveness: Liveness
  readonly #sessions: SessionEnds
  readonly #failureLog: Logger

  constructor(options: ConsulNodesOptions) {
    const { localIds, log, clock } = options
    const parts = { ...options, index: localIds.index }
    const registrar = new Registrar(localIds, withAllRights(options))
    this.#options = options
    this.#liveness = new Liveness({ ...parts, registrar, binds: (name) => this.#binds(name) })
    this.#sessions = new SessionEnds(parts)
    this.#failureLog = withoutRepeats(log, clock)
  }

  /** See `SessionEnds.endless`. */
  async endlessSessions(): Promise<Session[]> {
    return this.#options.catalog.readNow() ? await this.#sessions.endless() : []
  }

  /** See `Liveness.deserted`. */
  async deserted(): Promise<DesertedNode[]> {
    const { catalog } = this.#options
    return catalog.readNow() && catalog.definitions.size > 0 ? await this.#liveness.deserted() : []
  }

  async run(signal: AbortSignal): Promise<void> {
    const { instances } = this.#options
    const key = { env: instances.place.env, service: CONSUL_NODE_SERVICE }
    const unsubscribe = instances.subscribe(key, (changes) => {
      this.#reviewServices(changes)
    })
    const listen = (): Promise<Write[]> => {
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
      this.#options.sightings.stop()
    }
  }

  #reviewServices({ changed }: ServiceChanges): void {
    const { localIds, persistent } = this.#options
    for (const { record } of changed.keys()) {
      const node = registrationIn(record.content?.foreign ?? '')?.node
      const all = node === undefined ? [] : localIds.index.find('node', node)
      for (const one of all) if (isService(one)) persistent.review(one.key)
    }
  }

  /** A registry without definitions and sessions pays nothing, and builds no index. */
  #every(everyMs: number, look: () => Promise<Write[]>): Actor {
    const { catalog, clock } = this.#options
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

  /** The next look repeats a write that has failed. */
  async #try(write: Write): Promise<void> {
    try {
      await write()
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      const { code, message: reason } = error
      this.#failureLog.warn({ code, reason }, 'failed to update a node or session of Consul')
    }
  }

  #binds(name: string): boolean {
    const { instances, nodes, localIds } = this.#options
    const isFirst = rankFor(name, nodes.live)[0] === instances.place.node
    return isFirst && instances.gapToPeers === undefined && localIds.canStoreNodes
  }
}

function withAllRights({ instances, persistent }: ConsulNodesOptions): Writer {
  const allow = (): void => {}
  const endSessions = (): Promise<void> => Promise.resolve()
  return {
    principal: '',
    instances,
    persistent,
    may: () => true,
    demand: allow,
    demandSome: allow,
    endSessions,
  }
}
