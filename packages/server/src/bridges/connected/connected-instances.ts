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
import { CONNECTED_TTL_MS, BindingKeeper, type ClientConnection, type Binding } from './keeper.ts'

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
  readonly #keeper: BindingKeeper
  readonly #clock: Clock
  /** The bindings of each open connection, by service. */
  readonly #bindings = new Map<ClientConnection, Map<string, readonly Binding[]>>()

  constructor({ instances, clock }: ConnectedOptions) {
    this.#clock = clock
    this.#instances = instances
    this.#records = new ConnectedRecords(instances.core)
    this.#keeper = new BindingKeeper({ instances, records: this.#records, clock })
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
    const before = this.#bindingsOf(request)
    this.#records.checkRoom(wanted.values(), this.#keeper.size - before.length + wanted.size)
    const earlier = new Map(before.map((binding) => [binding.name, binding]))
    const bindings: Binding[] = []
    const registered: InstanceKey[] = []
    for (const [name, { key, facts }] of wanted) {
      const known = earlier.get(name)
      earlier.delete(name)
      const binding: Binding = { key, facts, lifetime: known?.lifetime, name, connection }
      const outcome = this.#records.write(binding)
      if (outcome !== 'renewed') registered.push(key)
      if (known) binding.movedAtMs = known.movedAtMs
      else if (outcome !== 'created') binding.movedAtMs = this.#clock.monotonicMs()
      this.#keeper.add(binding, known)
      bindings.push(binding)
    }
    const cancelled = this.#release(earlier.values(), request)
    this.#store(request, bindings)
    return this.#whenShipped(cancelled, { registered, cancelled })
  }

  /** Cancels the instances that a connection has in a service, and returns their keys. */
  cancel(request: ConnectedService): Later<readonly CancelledInstance[]> {
    const cancelled = this.#release(this.#bindingsOf(request), request)
    this.#store(request, [])
    return this.#whenShipped(cancelled, cancelled)
  }

  /**
   * Returns the instances of a service that this connection has registered and no later connection
   * has taken over.
   */
  heldBy(request: ConnectedService): readonly InstanceRef[] {
    return this.#bindingsOf(request).flatMap((binding) => (this.#isOwn(binding) ? binding.key : []))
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

  #release(bindings: Iterable<Binding>, context: CancelContext): CancelledInstance[] {
    const cancelled: CancelledInstance[] = []
    for (const binding of bindings) {
      const isOwn = this.#isOwn(binding)
      this.#keeper.release(binding, context.principal ?? CALLERS.anyone.principal)
      if (!isOwn) continue
      const hasLifted = this.#records.liftOwnOverride(binding, context)
      cancelled.push({ hasLifted, ...binding.key })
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

  #isOwn(binding: Binding): boolean {
    return this.#records.stateOf(binding) === 'own'
  }

  #bindingsOf(request: ConnectedService): readonly Binding[] {
    return this.#bindings.get(request.connection)?.get(serviceKeyText(request)) ?? []
  }

  #store(request: ConnectedService, bindings: readonly Binding[]): void {
    const { connection } = request
    const known = this.#bindings.get(connection)
    if (bindings.length === 0) known?.delete(serviceKeyText(request))
    else if (known) known.set(serviceKeyText(request), bindings)
    else this.#follow(connection, new Map([[serviceKeyText(request), bindings]]))
  }

  #follow(connection: ClientConnection, services: Map<string, readonly Binding[]>): void {
    this.#bindings.set(connection, services)
    connection.onClose((end) => {
      this.#bindings.delete(connection)
      this.#keeper.closed([...services.values()].flat(), end)
    })
  }
}
