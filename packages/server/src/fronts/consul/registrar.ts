/**
 * Applies the registrations of both APIs, the agent's and the catalog's.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import { invalidArgument, RegistryError } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { PlainRequest } from '../../http/frequent-calls.ts'
import {
  directAddress,
  toWrite,
  toWriteSome,
  type InstanceKey,
  type Operations,
} from '../../operations/index.ts'
import { foreignFact } from '../shared/foreign-fact.ts'
import { agentOf } from './agent.ts'
import type { WantedCheck } from './check-body.ts'
import {
  mayBeReplica,
  meantByOther,
  ownedBy,
  replacedBy,
  sharersOf,
  storedIdOf,
  UNIQUE_IDS,
} from './ids.ts'
import type { Asked, Meant } from './ids.ts'
import { beginMaintenance, maintenanceOf } from './maintenance.ts'
import type { Indexed, RegistrationIndex } from './registration-index.ts'
import { addressIn, agentIn, NODE_MAINTENANCE_KEY, type Registration } from './registration.ts'
import { definitionOf, type WantedService } from './service-body.ts'

export type Asking = Pick<PlainRequest, 'operations' | 'socket' | 'headers'>

export interface Wanted extends Omit<WantedService, 'kept'> {
  readonly registration: Registration
  readonly checks: readonly WantedCheck[]
  /** Otherwise, earlier checks with other ids stay. */
  readonly replacesChecks: boolean
}

export interface CheckChange {
  readonly added?: readonly WantedCheck[]
  readonly removed?: string
}

/** By then, the registrations of the same moment on other nodes have arrived. */
const REVIEW_AFTER_MS = 1_000

export class Registrar implements Disposable {
  readonly index: RegistrationIndex
  readonly #clock: Pick<Clock, 'wallMs' | 'after'>
  /** Each cancels a timer. */
  readonly #reviews = new Set<() => void>()
  /** The end of the last change of each id. */
  readonly #changing = new Map<string, Promise<unknown>>()

  constructor(index: RegistrationIndex, clock: Pick<Clock, 'wallMs' | 'after'>) {
    this.index = index
    this.#clock = clock
  }

  /** Finds the instance that a caller means. Throws `not_ready` if it may be missing on this node. */
  find(request: Asking, by: Asked['by'], id: string): Meant {
    const asked = { agent: agentOf(request), by, id }
    const [own, second] = ownedBy(this.index, asked)
    if (own) return second ? 'ambiguous' : own
    checkComplete(request.operations)
    return meantByOther(this.index, asked)
  }

  /** Like `find`, for a write. Throws if the caller may not write it, or if the id is ambiguous. */
  findToWrite(request: Asking, by: Asked['by'], id: string): Indexed | undefined {
    demandSome(request.operations)
    const meant = this.find(request, by, id)
    if (meant === 'ambiguous') throw ambiguous()
    if (typeof meant === 'string') return undefined
    demandWrite(request.operations, [meant])
    const isAlive = meant.instance.record.content.status !== 'down'
    if (by === 'id' && meant.registration.isContested === true && isAlive) throw ambiguous()
    return meant
  }

  async register(request: Asking, wanted: Wanted): Promise<void> {
    const { operations } = request
    const { env } = operations.instances.place
    operations.demand('persistent.register', [toWrite({ env, service: wanted.service })])
    await this.#inTurn(wanted.registration.id, () => this.#register(request, wanted))
  }

  /** Returns false if the service is gone. */
  changeChecks(request: Asking, of: Indexed, change: CheckChange): Promise<boolean> {
    const { added = [], removed } = change
    return this.#inTurn(of.registration.id, async () => {
      const { operations } = request
      const current = this.index.at(of.key)
      if (!current) return false
      const body = operations.persistent.bodyOf(current.key)
      if (!body) throw new RegistryError('not_ready', 'This node lacks the definition; retry.')
      const before = checksOf(operations, current).filter(({ kept }) => kept.id !== removed)
      const checks = merged(before, added)
      await store(request, of.key, { facts: body, registration: current.registration, checks })
      await this.#markSharers(operations, { ...current.registration, checks: keptOf(checks) })
      return true
    })
  }

  deregister(operations: Operations, indexed: Indexed): Promise<void> {
    return this.#inTurn(indexed.registration.id, async () => {
      // An earlier mark may have failed.
      await this.#markSharers(operations, indexed.registration)
      const current = this.index.at(indexed.key)
      if (current) await cancel(operations, current)
    })
  }

  [Symbol.dispose](): void {
    for (const stop of this.#reviews) stop()
    this.index[Symbol.dispose]()
  }

  async #register(request: Asking, wanted: Wanted): Promise<void> {
    const { operations } = request
    const { instances } = operations
    const { service, facts } = wanted
    const arrival = { service, registration: wanted.registration, nowMs: this.#clock.wallMs() }
    const replaced = replacedBy(this.index, wanted.registration)
    demandWrite(operations, replaced)
    const replica = replaced.find((old) => mayBeReplica(old, arrival))
    if (replica) await refuseBeside(operations, replica)
    const id = storedIdOf(this.index, arrival, replaced)
    const same = replaced.find(({ key }) => key.service === service && key.id === id)
    const key = same?.key ?? { env: instances.place.env, zone: instances.place.zone, service, id }
    const stays = replaced.find((old) => isSamePlace(old.registration, wanted.registration))
    const before = stays && !wanted.replacesChecks ? checksOf(operations, stays) : []
    const checks = merged(before, wanted.checks)
    const checked = { ...wanted.registration, checks: keptOf(checks) }
    const { agents } = sharersOf(this.index, checked)
    const registration = { ...checked, ...(agents && { agents }) }
    const inherited = same ? [] : this.#maintenanceFor(registration, replaced)
    await store(request, key, { facts, registration, checks })
    for (const [kind, reason] of inherited) instances.set(key, beginMaintenance(kind, reason))
    await Promise.all(replaced.filter((old) => old !== same).map((old) => cancel(operations, old)))
    await this.#markSharers(operations, registration)
    if (same) return
    this.#reviewLater(operations, key)
    // The next call of the client may reach another node.
    await instances.shipped(key)
  }

  /** Replicas that register at the same time on different nodes do not see each other at first. */
  #reviewLater(operations: Operations, key: InstanceKey): void {
    const stop = this.#clock.after(REVIEW_AFTER_MS, () => {
      this.#reviews.delete(stop)
      const registration = this.index.at(key)?.registration
      if (!registration) return
      this.#markSharers(operations, registration).catch((error: unknown) => {
        // The next registration or deregistration with this id repeats it.
        if (!(error instanceof RegistryError)) throw error
      })
    })
    this.#reviews.add(stop)
  }

  /** A new instance takes over the maintenance of the one that it replaces, or that of its node. */
  #maintenanceFor(
    registration: Registration,
    [old]: readonly Indexed[],
  ): ReturnType<typeof maintenanceOf> {
    if (old) return maintenanceOf(old.instance)
    const [neighbour] = this.index.find('node', registration.node)
    const kinds = neighbour ? maintenanceOf(neighbour.instance) : []
    return kinds.filter(([kind]) => kind === NODE_MAINTENANCE_KEY)
  }

  async #markSharers(operations: Operations, registration: Registration): Promise<void> {
    const { sharers, agents } = sharersOf(this.index, registration)
    const unmarked = sharers.filter(
      (one) =>
        !isDeepStrictEqual(one.registration.agents, agents) &&
        operations.caller.rights.allows(toWrite(one.key)),
    )
    await Promise.all(
      unmarked.map(({ key, foreign: before, registration: old }) => {
        const after = foreignFact('consul', { ...old, agents })
        return operations.persistent.replaceForeign(key, { before, after })
      }),
    )
  }

  async #inTurn<T>(id: string, change: () => Promise<T>): Promise<T> {
    const changed = this.#changing.get(id)?.then(change, change) ?? change()
    this.#changing.set(id, changed)
    try {
      return await changed
    } finally {
      if (this.#changing.get(id) === changed) this.#changing.delete(id)
    }
  }
}

/** Refuses a caller without rights, which would otherwise learn only that an id is unknown. */
export function demandSome(operations: Operations, may: 'read' | 'write' = 'write'): void {
  const need = { ...toWriteSome('services'), may, env: operations.instances.place.env }
  operations.demand(may === 'read' ? 'instances.list' : 'persistent.register', [need])
}

/** The refusal names no service that the caller may not read. */
export function demandWrite(operations: Operations, all: readonly Indexed[]): void {
  const { rights } = operations.caller
  for (const { key } of all) {
    const need = toWrite(key)
    if (rights.allows(need)) continue
    const shown = mayRead(operations, key) ? need : { ...need, name: '', below: 'all' as const }
    operations.demand('persistent.register', [shown])
  }
}

export function mayRead({ caller }: Operations, key: InstanceKey): boolean {
  return caller.rights.allows({ ...toWrite(key), may: 'read' })
}

export function checkComplete({ instances }: Operations): void {
  if (instances.gapToPeers === undefined) return
  const message = 'This node may lack instances that other nodes have; retry, or ask another node.'
  throw new RegistryError('not_ready', message)
}

export function ambiguous(): RegistryError {
  return invalidArgument(
    `Several instances have or had this id, and the address of the caller does not select one. ${UNIQUE_IDS} An operator can name the Node in /v1/catalog/deregister, or use "rollcall drain" and "rollcall cancel".`,
  )
}

/** Marks the first replica, so that the deregistration of the refused one cannot remove it. */
async function refuseBeside(operations: Operations, first: Indexed): Promise<never> {
  const after = foreignFact('consul', { ...first.registration, isContested: true })
  await operations.persistent.replaceForeign(first.key, { before: first.foreign, after })
  const message = `An instance with another address and working checks has this id, and was registered from the same address, as behind a proxy or NAT. ${UNIQUE_IDS} To move an instance, remove it with "rollcall cancel" first.`
  throw new RegistryError('already_exists', message)
}

async function store(
  { operations, socket, headers }: Asking,
  key: InstanceKey,
  { facts, registration, checks }: Pick<Wanted, 'facts' | 'registration' | 'checks'>,
): Promise<void> {
  const body = definitionOf(facts, registration, checks)
  const from = directAddress(socket.remoteAddress, headers)
  await operations.persistent
    .register({ ref: key, body, from, protocol: 'consul' })
    .catch(withWayOut)
  for (const { kept, result } of checks) {
    if (result) operations.persistent.report(key, { key: kept.id, ...result })
  }
}

/** Completes a refusal by the call rule with what a client of Consul can do. */
function withWayOut(error: unknown): never {
  if (!(error instanceof RegistryError) || !('check' in error.details)) throw error
  const message = `${error.message} A TTL check needs no call; in Spring, set spring.cloud.consul.discovery.heartbeat.enabled.`
  throw new RegistryError(error.code, message, { details: error.details })
}

/** A drain outlives its instance, but maintenance ends with the service. */
async function cancel({ instances }: Operations, { key, instance }: Indexed): Promise<void> {
  if (maintenanceOf(instance).length === 0 || instance.record.life.cancelled) {
    await instances.cancelAnywhere(key)
    return
  }
  // In one turn, so that no reader sees it in service.
  instances.set(key, { statusOverride: null })
  instances.cancel(key)
  await instances.shipped(key)
}

function checksOf(operations: Operations, { key, registration }: Indexed): WantedCheck[] {
  const body = operations.persistent.bodyOf(key)
  return (registration.checks ?? []).flatMap((kept) => {
    const called = body?.checks?.find((check) => check.key === kept.id)
    const reported = body?.reported?.find((check) => check.key === kept.id)
    return (called ?? reported) ? [{ kept, called, reported }] : []
  })
}

/** Keeps the order, so that a repeated registration is the same definition. */
function merged(before: readonly WantedCheck[], added: readonly WantedCheck[]): WantedCheck[] {
  const all = [...before, ...added].map((check) => [check.kept.id, check] as const)
  return [...new Map(all).values()]
}

function keptOf(checks: readonly WantedCheck[]): NonNullable<Registration['checks']> {
  return checks.map(({ kept }) => kept)
}

function isSamePlace(left: Registration, right: Registration): boolean {
  const isSameAgent = agentIn(left) === agentIn(right)
  return isSameAgent && (left.via === 'catalog' || addressIn(left) === addressIn(right))
}
