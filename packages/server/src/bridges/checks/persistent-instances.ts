/**
 * Instances that need no client: their definition is in the catalog, and their health in the
 * instance plane. `docs/adr/0025-persistent-instances.md` has the reasons.
 *
 * @module
 */

import { checkPorts, hasCode, RegistryError, type Protocol } from '@rollcall/protocol'
import type { Actor } from '@rollcall/runtime'
import {
  WriteQueue,
  type Catalog,
  type Definition,
  type StoredDefinition,
} from '../../catalog/index.ts'
import {
  instanceKeyText,
  isLive,
  isPatched,
  isSameRegistrant,
  reasonsOf,
  protocolOf,
  registrantText,
  statusBy,
  type InstanceKey,
  type InstanceRef,
  type RegisteredInstance,
  type RegistrantFields,
} from '../../instances/index.ts'
import { define, type PersistentBody } from './define.ts'
import { Keeper, type KeeperOptions } from './keeper.ts'
import { definedFacts, verdictIn } from './listing.ts'
import { publish } from './publish.ts'
import { report, type CheckReport, type ReportOutcome } from './reports.ts'

export interface PersistentOptions extends Omit<KeeperOptions, 'definitions' | 'catalog'> {
  readonly catalog: Pick<Catalog, 'definitions' | 'readNow'>
  readonly definitionsMax: number
  /** Resolves a host name. Rejects if the name cannot be resolved at the moment. */
  readonly addressesOf: (name: string) => Promise<readonly string[]>
}

/**
 * A registration of a persistent instance. If `protocol` is omitted, the instance keeps its
 * registrant.
 */
export interface PersistentRequest extends RegistrantFields {
  readonly ref: InstanceRef
  readonly body: PersistentBody
  /** See `directAddress`. */
  readonly from: string | undefined
  /**
   * Keeps the origin of the earlier registration, which decides what the checks may call. Only for
   * a change that adds no called check.
   */
  readonly keepsOrigin?: boolean | undefined
  /**
   * Adds a TCP check of the port, if the nodes may call it. It is meant for protocols whose clients
   * request no checks. With that check, the given status counts only if it is `out_of_service`,
   * which becomes a drain.
   */
  readonly checksPort?: boolean | undefined
}

/** The health that a caller gives a persistent instance, in place of the results of its checks. */
export interface HealthRequest extends Omit<RegistrantFields, 'protocol'> {
  readonly ref: InstanceRef
  readonly status: 'up' | 'down'
  /** The protocol that must have registered the instance. */
  readonly registeredWith: Protocol
  readonly from: string | undefined
}

/** `unknown`: the protocol has no such persistent instance. `drained`: it was registered as `out_of_service`. */
export type HealthOutcome = RegisteredInstance | 'unknown' | 'drained'

const PORT_CHECK = { target: 'tcp', intervalMs: 5_000 }

export class PersistentInstances implements Actor {
  readonly #options: PersistentOptions & KeeperOptions
  readonly #keeper: Keeper
  readonly #queue = new WriteQueue()

  constructor(options: PersistentOptions) {
    this.#options = { ...options, definitions: options.catalog.definitions }
    this.#keeper = new Keeper(this.#options)
  }

  run(signal: AbortSignal): Promise<void> {
    return this.#keeper.run(signal)
  }

  counts(): ReturnType<Keeper['counts']> & { readonly defined: number } {
    return { ...this.#keeper.counts(), defined: this.#options.definitions.size }
  }

  /**
   * Stores the definition, and shows the instance. Rejects with `invalid_argument`, `limit_exceeded`,
   * `forbidden`, `ambiguous_zone`, `catalog_not_shared`, or because the catalog is unavailable.
   *
   * A front sets `body.persistent`, and gives each check a `key`; `checksOf` then reads their
   * states from the record on any node. A check keeps its state while its key stays. Readers see
   * `body.foreign`, so it must not repeat the headers, body or query of a check.
   */
  async register(request: PersistentRequest): Promise<RegisteredInstance> {
    return this.#inTurn(request.ref, (key) => this.#register(key, request))
  }

  /**
   * Sets the health of an instance. Also removes its checks, whose results would overwrite the
   * status. Rejects as `register` does.
   */
  async setHealth(request: HealthRequest): Promise<HealthOutcome> {
    const { persistent } = this.#options.instances
    return this.#inTurn(request.ref, async (key): Promise<HealthOutcome> => {
      const body = this.bodyOf(key)
      const { content } = persistent.recordOf(key)
      if (!body || !content || protocolOf(content) !== request.registeredWith) return 'unknown'
      if (body.status === 'out_of_service') return 'drained'
      const withoutChecks = { ...body, checks: [], status: request.status }
      return this.#register(key, { ...request, body: withoutChecks })
    })
  }

  /**
   * A dry run: rejects if `register` would refuse the content of the request, and changes nothing.
   */
  async validate(request: PersistentRequest): Promise<void> {
    const { instances } = this.#options
    const key = instances.resolve(request.ref)
    instances.persistent.complete(key, definedFacts(await this.#define(key, request)))
  }

  /** See `Keeper.review`. */
  review(key: InstanceKey): void {
    this.#keeper.review(key)
  }

  /**
   * Records the result of a check in `body.reported`. It works on any node and does not need the
   * catalog. Returns `unknown` if there is no such instance or key, and `called` for a check that
   * the nodes run. Throws `ambiguous_zone`.
   */
  report(ref: InstanceRef, result: CheckReport): ReportOutcome {
    return report(this.#options.instances, ref, result)
  }

  /**
   * Returns the last registration, so that a front can add or remove a check and register it again.
   * The result contains the secrets of the checks, so it must not reach the caller.
   */
  bodyOf(ref: InstanceRef): PersistentBody | undefined {
    const { instances, definitions } = this.#options
    const stored = definitions.get(instances.resolve(ref))
    if (!stored) return undefined
    const {
      origin: _origin,
      callsLoopback: _loopback,
      registrant: _by,
      ...body
    } = stored.definition
    return { ...body, persistent: true }
  }

  /**
   * Replaces only the fact `foreign`, provided that it still equals `before`. The checks keep the
   * origin of their registration. Rejects with `limit_exceeded`, or because the catalog is
   * unavailable.
   */
  async replaceForeign(
    ref: InstanceRef,
    { before, after }: { readonly before: string; readonly after: string },
  ): Promise<void> {
    const { instances, definitions } = this.#options
    const key = instances.resolve(ref)
    const stored = definitions.get(key)
    if (stored?.definition.foreign !== before) return
    const definition = { ...stored.definition, foreign: after }
    instances.persistent.complete(key, definedFacts(definition))
    await this.#saveEdits(key)
    await definitions.replace(stored, definition)
    const now = definitions.get(key)
    const record = instances.persistent.recordOf(key)
    if (now && isLive(record)) publish(this.#options, now, verdictIn(record, now))
  }

  /** Serialises the writes to one instance. */
  #inTurn<Answer>(ref: InstanceRef, act: (key: InstanceKey) => Promise<Answer>): Promise<Answer> {
    const key = this.#options.instances.resolve(ref)
    return this.#queue.run({ exclusive: [instanceKeyText(key)] }, () => act(key))
  }

  async #register(key: InstanceKey, request: PersistentRequest): Promise<RegisteredInstance> {
    const { instances, definitions, nodes, definitionsMax } = this.#options
    const { persistent } = instances
    const defined = await this.#define(key, request)
    const earlier = definitions.get(key)?.definition
    const [known = '', sent] = [earlier?.registrant, registrantText(request)]
    const isKept = sent === '' || isSameRegistrant(known, sent)
    const definition = Object.assign(defined, { registrant: isKept ? known : sent })
    const { addresses } = persistent.complete(key, definedFacts(definition))
    persistent.checkRoom(key)
    if (nodes.areSeparate) throw catalogNotShared()
    const before = persistent.recordOf(key)
    checkPorts(addresses, before.life?.cancelled === false ? before.content?.addresses : [])
    // The record was cancelled, but its definition may remain. Delete that now, or the keeper would
    // apply the cancel to this registration.
    const cancelled = before.life?.cancelled === true ? before.content?.persistence : undefined
    if (cancelled) await persistent.undefine(key, cancelled.revision)
    // Write even an unchanged definition: the new revision restarts the timer of
    // `removeAfterDownMs`, so a program that has just restarted is not removed.
    const isDown = before.content?.status === 'down' && !!before.content.persistence?.checks
    const isForced = isDown && definition.removeAfterDownMs !== undefined
    const options = { countMax: definitionsMax, isForced }
    await this.#saveEdits(key)
    const { outcome, stored } = await definitions.put(key, definition, options)
    const verdict = verdictIn(persistent.recordOf(key), stored)
    // Read it first, since a hold may give the record an override.
    const hadOverride = persistent.recordOf(key).override !== null
    const { instance } = publish(this.#options, stored, verdict)
    if (request.checksPort === true)
      this.#drainAsRegistered(stored, earlier, { ...request, hadOverride })
    return { created: outcome === 'created', isRenewal: outcome === 'same', instance }
  }

  async #define(key: InstanceKey, request: PersistentRequest): Promise<Definition> {
    const { body, from, keepsOrigin, checksPort } = request
    const rule = this.#options.rule()
    const before = keepsOrigin === true ? this.#options.definitions.get(key) : undefined
    const origin = before?.definition.origin ?? rule.originOf(from)
    const addressesOf = (name: string) => this.#options.addressesOf(name).catch(() => [])
    const context = { rule, origin, addressesOf }
    if (checksPort !== true || body.addresses.length === 0) return define(body, context)
    const { status = 'up', ...facts } = body
    try {
      return { ...(await define({ ...facts, checks: [PORT_CHECK] }, context)), status }
    } catch (error) {
      if (!hasCode(error, 'forbidden')) throw error
      return define(body, context)
    }
  }

  /**
   * Drains an instance that is registered as `out_of_service`, because its checks decide the
   * status. Only a change of the registered status counts: a repeated registration must not drain
   * an instance that an update has enabled.
   */
  #drainAsRegistered(
    { place, definition }: StoredDefinition,
    before: Definition | undefined,
    { protocol, principal, hadOverride }: RegistrantFields & { readonly hadOverride: boolean },
  ): void {
    const { instances } = this.#options
    const record = instances.persistent.recordOf(place)
    const [isDrained, wasDrained] = [definition, before].map(
      (one) => one?.checks !== undefined && one.status === 'out_of_service',
    )
    const own = statusBy(reasonsOf(record), protocol)
    const set = (value: 'out_of_service' | null): unknown =>
      instances.set(place, { statusOverride: value, protocol }, { principal })
    // The override `up` was set to enable the instance while it had no checks. It would now hide
    // the results of the checks.
    const hidesChecks = own === 'up' && definition.checks !== undefined
    if (hidesChecks || (wasDrained && !isDrained && own)) set(null)
    else if (isDrained && (!wasDrained || !hadOverride)) set('out_of_service')
  }

  /**
   * Saves the patches that the keeper has not stored yet, because a new definition would drop them.
   */
  async #saveEdits(key: InstanceKey): Promise<void> {
    const { instances, definitions } = this.#options
    const stored = definitions.get(key)
    const record = instances.persistent.recordOf(key)
    if (!stored || !isLive(record) || !isPatched(record.content)) return
    const { unsaved } = publish(this.#options, stored, verdictIn(record, stored))
    if (unsaved) await definitions.edit(stored, unsaved)
  }
}

function catalogNotShared(): RegistryError {
  const message =
    'Each node of this cluster has its own catalog, so a persistent instance would be lost with a single node. Start the nodes with --raft and --join to share one catalog.'
  return new RegistryError('catalog_not_shared', message)
}
