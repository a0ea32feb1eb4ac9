/**
 * Follows up on the deregistrations that `Siblings` has made a node ignore. It completes those of a
 * machine that has changed its address, and describes the others for `explain`.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { getOrAdd, type Clock } from '@rollcall/runtime'
import type { Sightings } from '../bridges/index.ts'
import {
  principalText,
  type InstanceKey,
  type ServiceKey,
  type ShownInstance,
} from '../instances/index.ts'
import type { Caller } from '../security/index.ts'
import { mayBeAddressChange } from './address-change.ts'
import { isOfAgent } from './ids.ts'
import type { IndexedRegistration, RegistrationIndex } from './registration-index.ts'
import { hostIn, type Agent, type IgnoredCall } from './registration.ts'

/** The caller of a deregistration. Its writes have its rights, and leave its audit lines. */
export interface Sender {
  readonly agent: Agent
  readonly caller: Pick<Caller, 'principal' | 'by'>
  readonly remove: (target: IndexedRegistration) => Promise<void>
  /** Stores the call in the registration, so that all nodes can explain it. */
  readonly store: (target: IndexedRegistration, ignored: IgnoredCall) => Promise<void>
}

/** Where an instance listens, and the address from which it was registered. */
interface ProbedPort {
  readonly host: string
  readonly port: number
  readonly from: string
}

export interface IgnoredParts {
  /** Resolves to true only if this node may connect to the port, and that has failed. */
  readonly isSilent: (port: ProbedPort) => Promise<boolean>
  readonly index: RegistrationIndex
  readonly sightings: Pick<Sightings, 'allOf'>
  readonly clock: Clock
}

/** One registration of an id. After a deregistration, the same key has another time. */
interface Lifetime {
  readonly key: InstanceKey
  readonly sinceMs: number
}

/** The deregistrations that one caller has sent for one service in quick succession. */
interface Batch {
  readonly sender: Sender
  /** The caller's instances of the service at its first call. */
  readonly own: readonly Lifetime[]
  readonly targets: Map<ShownInstance, Lifetime & { readonly call: IgnoredCall }>
  readonly nodes: Set<string>
  cancelReview?: () => void
}

/**
 * The time between reviews of an ignored deregistration. A replica that is stopping deregisters
 * itself within this time, and all nodes learn of that.
 */
export const REVIEW_EVERY_MS = 5_000
/** Together, the reviews outlast the ttl of a machine, whose agent may need time to reconnect. */
export const REVIEWS_MAX = 24

export class IgnoredDeregistrations {
  readonly #parts: IgnoredParts
  /** The batches that wait for their first review, by service, caller and principal. */
  readonly #open = new Map<string, Batch>()
  /** The latest call that this node has received for each registration, by service. */
  readonly #received = new Map<string, Map<IndexedRegistration, IgnoredCall>>()

  constructor(parts: IgnoredParts) {
    this.#parts = parts
    parts.index.removals.add((removed) => {
      const calls = this.#received.get(removed.key.service)
      if (calls?.delete(removed) === true && calls.size === 0)
        this.#received.delete(removed.key.service)
    })
  }

  note(target: IndexedRegistration, sender: Sender): void {
    const { clock } = this.#parts
    const { agent, caller } = sender
    const principal = caller.by === 'nothing' ? undefined : caller.principal
    const call = { from: agent.name, principal, atMs: Math.round(clock.wallMs()) }
    getOrAdd(
      this.#received,
      target.key.service,
      () => new Map<IndexedRegistration, IgnoredCall>(),
    ).set(target, call)
    const service = target.key.service.toLowerCase()
    const name = [service, agent.name, caller.principal].join(' ')
    const batch: Batch = this.#open.get(name) ?? {
      sender,
      own: this.#instancesOf(agent, service),
      targets: new Map(),
      nodes: new Set(),
    }
    if (batch.own.length === 0 || batch.targets.has(target.instance)) return
    batch.targets.set(target.instance, { ...lifetimeOf(target), call })
    batch.nodes.add(target.registration.node)
    batch.cancelReview?.()
    const review = (): void => {
      this.#open.delete(name)
      void this.#review(batch, 1)
    }
    batch.cancelReview = clock.after(REVIEW_EVERY_MS, review, 'background')
    this.#open.set(name, batch)
  }

  /** Describes the latest ignored deregistration of a service or instance. Empty if there is none. */
  describe({ env, service, zone, id }: ServiceKey & Partial<InstanceKey>): string {
    // The look-up comes first, since it lets the index report its removals.
    const stored = this.#parts.index.find('ignored', service)
    const received = this.#received.get(service)
    let latest: (IgnoredCall & { readonly key: InstanceKey }) | undefined
    for (const one of [...stored, ...(received?.keys() ?? [])]) {
      const { key, registration } = one
      if (key.env !== env || (zone ?? key.zone) !== key.zone || (id ?? key.id) !== key.id) continue
      const call = received?.get(one) ?? registration.ignored
      if (call && call.atMs >= (latest?.atMs ?? 0)) latest = { ...call, key }
    }
    if (!latest) return ''
    const { from, principal, atMs, key } = latest
    const by = principal === undefined ? '' : ` by ${principalText(principal)}`
    return ` A Consul deregistration of "${key.id}", sent${by} from ${from}, was ignored at ${new Date(atMs).toISOString()}: the sender counted as another replica of this service, and some clients deregister all replicas when they stop. If the instance no longer runs at its address, run "rollcall cancel ${key.service} ${key.id}".`
  }

  #instancesOf({ name }: Agent, service: string): Lifetime[] {
    const { index } = this.#parts
    return [...index.find('node', name), ...index.find('host', name)]
      .filter((one) => isOfAgent(one) && one.key.service.toLowerCase() === service)
      .map(lifetimeOf)
  }

  async #review(batch: Batch, count: number): Promise<void> {
    for (const [instance, target] of batch.targets) {
      if (!batch.own.every((own) => this.#current(own))) return
      const current = this.#current(target)
      if (!current || (await this.#settle(current, target.call, batch)))
        batch.targets.delete(instance)
    }
    if (batch.targets.size === 0 || count === REVIEWS_MAX) return
    const next = (): void => void this.#review(batch, count + 1)
    this.#parts.clock.after(REVIEW_EVERY_MS, next, 'background')
  }

  /** Returns false if a later review must look at the target again. */
  async #settle(target: IndexedRegistration, call: IgnoredCall, batch: Batch): Promise<boolean> {
    const { index, sightings } = this.#parts
    const { sender, own, nodes } = batch
    const { registration } = target
    const machine = index.nodeNamed(registration.node)?.registration.machine
    const isOnlyNode = nodes.size === 1
    const isSuspected = mayBeAddressChange({
      caller: sender.agent,
      callerSinceMs: own.reduce((newest, { sinceMs }) => Math.max(newest, sinceMs), 0),
      isOnlyNode,
      target: registration,
      targetSinceMs: lifetimeOf(target).sinceMs,
      machine: machine === undefined ? undefined : sightings.allOf(machine).map((one) => one.shown),
    })
    const hasChanged = isSuspected && (await this.#isGone(target))
    try {
      if (hasChanged) await sender.remove(target)
      // Store the call only if the batch names a single Consul node. Otherwise a client that
      // deregisters all its siblings would cause a write to the catalog for each of them.
      else if (isOnlyNode && registration.ignored?.from !== call.from)
        await sender.store(target, call)
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      return false
    }
    return hasChanged || machine === undefined
  }

  /** An instance that still accepts connections is not removed, whatever else is known. */
  async #isGone(target: IndexedRegistration): Promise<boolean> {
    const { registration } = target
    const { node, port = 0 } = registration
    const lifetime = lifetimeOf(target)
    const isSilent = await this.#parts.isSilent({ host: hostIn(registration), port, from: node })
    return isSilent && this.#current(lifetime) !== undefined
  }

  #current({ key, sinceMs }: Lifetime): IndexedRegistration | undefined {
    const found = this.#parts.index.at(key)
    return found && lifetimeOf(found).sinceMs === sinceMs ? found : undefined
  }
}

function lifetimeOf({ key, instance }: IndexedRegistration): Lifetime {
  return { key, sinceMs: instance.record.content.registeredAtMs }
}
