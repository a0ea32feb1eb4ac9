/**
 * Writes Consul registrations on behalf of one caller. A request consists of several operations.
 * Each operation checks the rights and limits of the caller, and writes its own audit line.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import { MAINTENANCE_KEY, NODE_MAINTENANCE_KEY, RegistryError } from '@rollcall/protocol'
import { checkNewName, type InstanceKey, type RegistrantFields } from '../instances/index.ts'
import type { CheckReport, PersistentRequest } from '../bridges/index.ts'
import { isNeedless, nodeKeyOf } from './node-record.ts'
import {
  checksIn,
  definitionOf,
  merged,
  type ServiceFacts,
  type WantedCheck,
} from './definition.ts'
import {
  isOfAgent,
  isSamePlace,
  isService,
  mayBeReplica,
  replacedBy,
  sharersOf,
  storedIdOf,
  UNIQUE_IDS,
  type LocalId,
} from './ids.ts'
import type { Sender } from './ignored-deregistrations.ts'
import { hasNodeMaintenance, inheritedMaintenance, isSameNode } from './inherited-maintenance.ts'
import type { SharedState } from './parts.ts'
import {
  beginMaintenance,
  endMaintenance,
  isCheckOfNode,
  type MaintenanceKey,
} from './maintenance.ts'
import type { IndexedRegistration } from './registration-index.ts'
import { foreignOf, isNode, NODE_ID, type Agent, type Registration } from './registration.ts'
import { Resolver, type AskedRegistrations } from './resolver.ts'
import type { CallerOperations, ServiceRights } from './service-rights.ts'

export interface ServiceRegistration {
  /** The service name in its stored form. */
  readonly service: string
  readonly facts: ServiceFacts
  readonly registration: Registration
  readonly checks: readonly WantedCheck[]
  /** Whether all earlier checks are removed. Otherwise, earlier checks with other ids remain. */
  readonly replacesChecks: boolean
  /** See `directAddress`. */
  readonly from: string | undefined
}

export interface RegistrationChange extends Pick<ServiceRegistration, 'from'> {
  readonly added?: readonly WantedCheck[]
  /** The id of a check to remove. */
  readonly removed?: string
  readonly tags?: ServiceFacts['tags']
  /** Receives the stored registration, and returns the one to store in its place. */
  readonly edit?: (registration: Registration) => Registration
  /** Changes nothing, but rejects as the change would. */
  readonly isDryRun?: boolean
}

type Stored = Omit<ServiceRegistration, 'service' | 'replacesChecks'> &
  Pick<RegistrantFields, 'protocol'> &
  Pick<PersistentRequest, 'keepsOrigin'> &
  Pick<RegistrationChange, 'isDryRun'>

/** After this time, the registrations that other nodes accepted at the same moment have arrived. */
const REVIEW_AFTER_MS = 1_000

export class Registrar {
  readonly resolver: Resolver
  readonly #shared: SharedState
  readonly #rights: ServiceRights
  readonly #caller: CallerOperations['caller']
  readonly #instances: CallerOperations['instances']
  readonly #persistent: CallerOperations['persistent']

  constructor(shared: SharedState, operations: CallerOperations) {
    this.resolver = new Resolver(shared, operations)
    this.#shared = shared
    this.#rights = this.resolver.rights
    this.#caller = operations.caller
    this.#instances = operations.instances
    this.#persistent = operations.persistent
  }

  async register(wanted: ServiceRegistration): Promise<void> {
    const { service, registration } = wanted
    const { env } = this.#instances.place
    this.#rights.demand('persistent.register', { env, service, id: registration.id })
    checkNewName(wanted)
    if (NODE_MAINTENANCE_KEY in (wanted.facts.metadata ?? {}) && !this.#rights.may('write')) {
      const message = `The key "${NODE_MAINTENANCE_KEY}" puts a whole node into maintenance, which needs the right to write all services; omit it from Meta.`
      throw new RegistryError('invalid_argument', message)
    }
    await this.#inTurn(registration, () => this.#register(wanted))
  }

  async deregister(target: AskedRegistrations): Promise<'done' | 'sibling'> {
    const found = this.resolver.toWrite('instances.cancelAnywhere', target)
    if ('node' in target || !this.resolver.areSiblings(found, target)) {
      await this.#remove(found)
      return 'done'
    }
    const sender: Sender = {
      agent: target.agent,
      caller: this.#caller,
      remove: (one) => this.#remove([one]),
      store: (one, ignored) => this.#replace(one, { ignored }),
    }
    for (const one of found) this.#shared.ignored.note(one, sender)
    return 'sibling'
  }

  /** Changes the registrations that `target` means. Returns false if the target is unknown. */
  change(target: AskedRegistrations, change: RegistrationChange): Promise<boolean> {
    return this.changeAll(this.resolver.toWrite('persistent.register', target), change)
  }

  /** Returns false if all these registrations were removed while the change was queued. */
  changeAll(all: readonly IndexedRegistration[], change: RegistrationChange): Promise<boolean> {
    return this.#eachInTurn(all, (current) => this.#change(current, change))
  }

  /**
   * Changes the registration of the node itself. If there is none, applies the change to `initial`
   * and stores the result.
   */
  async changeNode(initial: Omit<Registration, 'id'>, change: RegistrationChange): Promise<void> {
    const fresh = { id: NODE_ID, ...initial }
    const key = nodeKeyOf(this.#instances.place, fresh.node)
    this.#rights.demand('persistent.register', { env: key.env, service: key.service, id: key.id })
    await this.#inTurn(fresh, async () => {
      const known = this.#shared.index.nodeNamed(fresh.node)
      if (known) {
        await this.#change(known, change)
        return
      }
      if (!this.#shared.canStoreNodes()) {
        const message =
          'Nodes without a service, and their checks, need release 0.4.0 on all nodes; finish the upgrade.'
        throw new RegistryError('invalid_argument', message)
      }
      const { added: checks = [], edit, ...others } = change
      const registration = edit?.(fresh) ?? fresh
      await this.#store(key, { protocol: 'consul', facts: {}, registration, checks, ...others })
      await this.#instances.shipped(key)
    })
  }

  /** Records the result of a TTL check. Also returns `unknown` for a check that the nodes call. */
  report(agent: Agent, report: CheckReport): 'done' | 'unknown' | 'ambiguous' {
    const asked = { agent, by: 'check', id: report.key } as const
    const meant = this.resolver.meantToWrite('persistent.report', asked)
    if (typeof meant === 'string') return meant === 'ambiguous' ? meant : 'unknown'
    const outcome = this.#persistent.report(meant.key, report)
    return outcome === 'unknown' || outcome === 'called' ? 'unknown' : 'done'
  }

  /** Starts the maintenance of a service, or ends it if `reason` is undefined. */
  async maintain(
    asked: LocalId,
    reason: string | undefined,
  ): Promise<'done' | 'unknown' | 'sibling'> {
    const found = this.resolver.toWrite('instances.set', asked)
    if (reason !== undefined && this.resolver.areSiblings(found, asked)) return 'sibling'
    await this.#maintain(found, MAINTENANCE_KEY, reason)
    return found.length > 0 ? 'done' : 'unknown'
  }

  /**
   * Like `maintain`, for a node and all services of its agent. Clients apply the maintenance to the
   * whole node, so the caller needs the right to write all services registered from that node.
   */
  async maintainNode(ofAgent: Omit<Registration, 'id'>, reason: string | undefined): Promise<void> {
    const { index } = this.#shared
    const { node } = ofAgent
    this.#rights.demandSome('instances.set', node)
    const writable = (): IndexedRegistration[] =>
      [...index.find('node', node)].filter(isOfAgent).filter(this.resolver.writable.among)
    if (reason === undefined) {
      await this.#maintain(writable().filter(hasNodeMaintenance), NODE_MAINTENANCE_KEY, reason)
      await Promise.all(
        writable()
          .filter(isNeedless)
          .map((one) => this.#cancel(one)),
      )
      return
    }
    for (const one of index.find('node', node)) {
      if (isService(one) && one.registration.via === undefined)
        this.#rights.demand('instances.set', one.key)
    }
    if (writable().length === 0) await this.changeNode(ofAgent, { from: undefined })
    await this.#maintain(writable(), NODE_MAINTENANCE_KEY, reason)
  }

  async #remove(all: readonly IndexedRegistration[]): Promise<void> {
    await this.#eachInTurn(all, async (current) => {
      // An earlier update of `agents` in the registrations that share this id may have failed.
      await this.#updateSharers(current.registration)
      await this.#cancel(current)
    })
  }

  async #change(
    { key, registration: old }: IndexedRegistration,
    change: RegistrationChange,
  ): Promise<void> {
    const { added = [], removed, tags, edit, from, isDryRun = false } = change
    const body = this.#persistent.bodyOf(key)
    if (!body) throw new RegistryError('not_ready', 'This node lacks the registration; retry.')
    const before = checksIn(body, old).filter(({ kept }) => kept.id !== removed)
    const registration = edit?.(old) ?? old
    const checks = merged(before, added)
    const facts = tags ? { ...body, tags } : body
    const keepsOrigin = added.every(({ called }) => !called)
    await this.#store(key, { facts, registration, checks, from, keepsOrigin, isDryRun })
    if (isDryRun) return
    await this.#updateSharers({ ...registration, checks: keptOf(checks) })
    const changed = this.#shared.index.at(key)
    if (changed && isNeedless(changed)) await this.#cancel(changed)
  }

  async #register(wanted: ServiceRegistration): Promise<void> {
    const instances = this.#instances
    const { writable } = this.resolver
    const { service } = wanted
    const nowMs = this.#shared.clock.wallMs()
    const arrival = { service, registration: wanted.registration, nowMs }
    const replaced = replacedBy(writable, wanted.registration)
    const replica = replaced.find((old) => mayBeReplica(old, arrival))
    if (replica) await this.#refuseBeside(replica)
    const id = storedIdOf(writable, arrival, replaced)
    const same = replaced.find(({ key }) => key.service === service && key.id === id)
    const key = same?.key ?? { env: instances.place.env, zone: instances.place.zone, service, id }
    const stays = replaced.find((old) => isSamePlace(old.registration, wanted.registration))
    const keeps = stays && !wanted.replacesChecks
    const before = keeps ? checksIn(this.#persistent.bodyOf(stays.key), stays.registration) : []
    const checks = merged(before, wanted.checks)
    const checked = Object.assign({}, wanted.registration, { checks: keptOf(checks) })
    const { agents } = sharersOf(writable, checked)
    const registration = agents ? { ...checked, agents } : checked
    const { facts, from } = wanted
    const stored = { protocol: 'consul', facts, registration, checks, from } as const
    const hasMoved = same !== undefined && !isSameNode(same.registration, registration)
    const neighbourOn = (node: string): IndexedRegistration | undefined =>
      this.resolver.firstOn(node) ?? this.#shared.index.nodeNamed(node)
    const inherited =
      same && !hasMoved ? [] : inheritedMaintenance(registration, replaced[0], neighbourOn)
    if (hasMoved && hasNodeMaintenance(same)) {
      // End the maintenance before the move, so that no reader sees the old node's maintenance on
      // the new node.
      await this.#store(key, { ...stored, isDryRun: true })
      instances.set(key, endMaintenance(NODE_MAINTENANCE_KEY, same.instance))
    }
    await this.#store(key, stored)
    for (const old of replaced) this.#shared.siblings.noteReplaced(old, arrival)
    for (const [kind, reason] of inherited) instances.set(key, beginMaintenance(kind, reason))
    await Promise.all(replaced.filter((old) => old !== same).map((old) => this.#cancel(old)))
    await this.#updateSharers(registration)
    if (same) return
    if (registration.via !== 'catalog') this.#reviewLater(key)
    // The next call of the client may reach another node.
    await instances.shipped(key)
  }

  async #store(
    key: InstanceKey,
    { facts, registration, checks, from, protocol, keepsOrigin, isDryRun }: Stored,
  ): Promise<void> {
    const persistent = this.#persistent
    const ofNode = checks.find(({ kept }) => isCheckOfNode(kept.id))?.kept.id
    if (ofNode !== undefined && !isNode(registration) && !this.#rights.may('write')) {
      const message = `Clients apply a check "${ofNode}" to all services of its node, which needs the right to write all services; choose another id.`
      throw new RegistryError('invalid_argument', message)
    }
    const body = definitionOf(facts, registration, checks)
    const request = { ref: key, body, from, protocol, keepsOrigin }
    if (isDryRun === true) {
      await persistent.validate(request)
      return
    }
    await persistent.register(request)
    for (const { kept, result } of checks) {
      if (result) persistent.report(key, { key: kept.id, ...result })
    }
  }

  /** Runs the changes of one service id, or of one node, in the order of their arrival. */
  #inTurn<T>(registration: Registration, change: () => Promise<T>): Promise<T> {
    const name = isNode(registration) ? `\0${registration.node.toLowerCase()}` : registration.id
    return this.#shared.queue.run({ exclusive: [name] }, change)
  }

  /** Returns false if all these registrations were removed while the change was queued. */
  async #eachInTurn(
    all: readonly IndexedRegistration[],
    change: (current: IndexedRegistration) => Promise<void>,
  ): Promise<boolean> {
    const changes = all.map(({ key, registration }) =>
      this.#inTurn(registration, async () => {
        const current = this.#shared.index.at(key)
        if (current) await change(current)
        return current !== undefined
      }),
    )
    return (await Promise.all(changes)).includes(true)
  }

  /**
   * Passes the protocol, so that the cancel ends a Consul maintenance but not an operator's drain.
   */
  async #cancel({ key }: IndexedRegistration): Promise<void> {
    await this.#instances.cancelAnywhere(key, undefined, { protocol: 'consul' })
  }

  async #maintain(
    all: readonly IndexedRegistration[],
    kind: MaintenanceKey,
    reason: string | undefined,
  ): Promise<void> {
    const instances = this.#instances
    for (const { key, instance } of all) {
      if (reason === undefined) instances.set(key, endMaintenance(kind, instance))
      else instances.set(key, beginMaintenance(kind, reason, instance))
    }
    await Promise.all(all.map(({ key }) => instances.shipped(key)))
  }

  /**
   * Refuses a second replica. Sets `isContested` on the first replica, so that the refused replica
   * cannot deregister it.
   */
  async #refuseBeside(first: IndexedRegistration): Promise<never> {
    await this.#replace(first, { isContested: true })
    const message = `An instance with another address and working checks has this id, and was registered from the same address, as behind a proxy or NAT. ${UNIQUE_IDS} To move an instance, remove it with "rollcall cancel" first.`
    throw new RegistryError('already_exists', message)
  }

  /**
   * Updates `agents` again after a delay, because replicas that register at the same time on
   * different nodes do not see each other at first.
   */
  #reviewLater(key: InstanceKey): void {
    const review = (): void => {
      const registration = this.#shared.index.at(key)?.registration
      if (!registration) return
      this.#updateSharers(registration).catch((error: unknown) => {
        // The next registration or deregistration with this id repeats the update.
        if (!(error instanceof RegistryError)) throw error
      })
    }
    this.#shared.clock.after(REVIEW_AFTER_MS, review, 'background')
  }

  async #updateSharers(registration: Registration): Promise<void> {
    const { sharers, agents } = sharersOf(this.resolver.writable, registration)
    const outdated = sharers.filter((one) => !isDeepStrictEqual(one.registration.agents, agents))
    await Promise.all(outdated.map((one) => this.#replace(one, { agents })))
  }

  #replace(
    { key, foreign: before, registration }: IndexedRegistration,
    fields: object,
  ): Promise<void> {
    const after = foreignOf({ ...registration, ...fields })
    return this.#persistent.replaceForeign(key, { before, after })
  }
}

function keptOf(checks: readonly WantedCheck[]): NonNullable<Registration['checks']> {
  return checks.map(({ kept }) => kept)
}
