/**
 * Instances that live as long as a connection of their client. `SPEC.md` has the rules.
 *
 * @module
 */

import { checkLimit, LIMITS } from '@rollcall/protocol'
import { untilAborted, type Actor, type Clock, type Later } from '@rollcall/runtime'
import {
  ConnectedRecords,
  instanceKeyText,
  serviceKeyText,
  type CancelOutcome,
  type CancelContext,
  type FactsRequest,
  type InstanceKey,
  type InstancePlane,
  type InstanceRef,
  type RegistrantFields,
  type ServiceKey,
  type Tenancy,
} from '../../instances/index.ts'
import { CALLERS } from '../../security/index.ts'
import { CONNECTED_TTL_MS, HoldKeeper, type ClientConnection, type Hold } from './keeper.ts'

export interface ConnectedOptions {
  readonly instances: InstancePlane
  readonly clock: Clock
}

/** One service on one connection. */
export interface ConnectedService extends ServiceKey, CancelContext {
  readonly connection: ClientConnection
}

export interface ConnectedRequest extends ConnectedService, RegistrantFields {
  /** If several instances have the same id, the last one wins. */
  readonly instances: readonly { readonly id: string; readonly facts: FactsRequest }[]
}

export interface CancelledInstance extends InstanceKey, CancelOutcome {}

/** What a request has changed. */
export interface ConnectedChanges {
  readonly registered: readonly InstanceKey[]
  readonly cancelled: readonly CancelledInstance[]
}

export class ConnectedInstances implements Actor {
  readonly #instances: InstancePlane
  readonly #records: ConnectedRecords
  readonly #keeper: HoldKeeper
  readonly #clock: Clock
  /** The holds of each open connection, by service. */
  readonly #holds = new Map<ClientConnection, Map<string, readonly Hold[]>>()

  constructor({ instances, clock }: ConnectedOptions) {
    this.#clock = clock
    this.#instances = instances
    this.#records = new ConnectedRecords(instances.core)
    this.#keeper = new HoldKeeper({ instances, records: this.#records, clock })
  }

  /** Runs until `signal` aborts. After that, no instance is renewed or cancelled. */
  async run(signal: AbortSignal): Promise<void> {
    await untilAborted(signal)
    this.#keeper.stop()
  }

  /**
   * Replaces the instances that a connection has in a service, all or none. Throws as
   * `instances.register` does.
   */
  register(request: ConnectedRequest): Later<ConnectedChanges> {
    const { connection } = request
    const wanted = this.#prepare(request)
    const before = this.#holdsOf(request)
    this.#records.checkRoom(wanted.values(), this.#keeper.size - before.length + wanted.size)
    const earlier = new Map(before.map((hold) => [hold.name, hold]))
    const holds: Hold[] = []
    const registered: InstanceKey[] = []
    for (const [name, { key, facts }] of wanted) {
      const known = earlier.get(name)
      earlier.delete(name)
      const hold: Hold = { key, facts, lifetime: known?.lifetime, name, connection }
      const outcome = this.#records.write(hold)
      if (outcome !== 'renewed') registered.push(key)
      if (known) hold.movedAtMs = known.movedAtMs
      else if (outcome !== 'created') hold.movedAtMs = this.#clock.monotonicMs()
      this.#keeper.add(hold, known)
      holds.push(hold)
    }
    const cancelled = this.#release(earlier.values(), request)
    this.#store(request, holds)
    return this.#whenShipped(cancelled, { registered, cancelled })
  }

  /** Cancels the instances that a connection has in a service, and returns their keys. */
  cancel(request: ConnectedService): Later<readonly CancelledInstance[]> {
    const cancelled = this.#release(this.#holdsOf(request), request)
    this.#store(request, [])
    return this.#whenShipped(cancelled, cancelled)
  }

  /**
   * Returns the instances of a service that this connection has registered and no later connection
   * has taken over.
   */
  heldBy(request: ConnectedService): readonly InstanceRef[] {
    return this.#holdsOf(request).flatMap((hold) => (this.#isOwn(hold) ? hold.key : []))
  }

  #prepare(request: ConnectedRequest): Map<string, Tenancy> {
    const { env, service, instances, protocol, principal, address } = request
    checkLimit('registrations in one request', LIMITS.registrationsMax, instances.length)
    const wanted = new Map<string, Tenancy>()
    for (const { id, facts: given } of instances) {
      const facts = { ...given, ttlMs: CONNECTED_TTL_MS }
      const ref = { env, service, id }
      const tenancy = this.#records.prepare({ ref, facts, protocol, principal, address })
      wanted.set(instanceKeyText(tenancy.key), tenancy)
    }
    return wanted
  }

  #release(holds: Iterable<Hold>, context: CancelContext): CancelledInstance[] {
    const cancelled: CancelledInstance[] = []
    for (const hold of holds) {
      const isOwn = this.#isOwn(hold)
      this.#keeper.release(hold, context.principal ?? CALLERS.anyone.principal)
      if (!isOwn) continue
      const hasLifted = this.#records.liftOwnOverride(hold, context)
      cancelled.push({ hasLifted, ...hold.key })
    }
    return cancelled
  }

  /**
   * Waits until another node has received the cancels, because the process may exit after the
   * answer.
   */
  #whenShipped<Result>(cancelled: readonly InstanceKey[], result: Result): Later<Result> {
    if (cancelled.length === 0) return result
    return Promise.all(cancelled.map((key) => this.#instances.shipped(key))).then(() => result)
  }

  #isOwn(hold: Hold): boolean {
    return this.#records.stateOf(hold) === 'own'
  }

  #holdsOf(request: ConnectedService): readonly Hold[] {
    return this.#holds.get(request.connection)?.get(serviceKeyText(request)) ?? []
  }

  #store(request: ConnectedService, holds: readonly Hold[]): void {
    const { connection } = request
    const known = this.#holds.get(connection)
    if (holds.length === 0) known?.delete(serviceKeyText(request))
    else if (known) known.set(serviceKeyText(request), holds)
    else this.#follow(connection, new Map([[serviceKeyText(request), holds]]))
  }

  #follow(connection: ClientConnection, services: Map<string, readonly Hold[]>): void {
    this.#holds.set(connection, services)
    connection.onClose((end) => {
      this.#holds.delete(connection)
      this.#keeper.closed([...services.values()].flat(), end)
    })
  }
}
