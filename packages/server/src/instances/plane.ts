/**
 * The interface of the instance plane. It contains no rules: each operation has its own file, and
 * `plane-core.ts` has the state.
 *
 * @module
 */

import { stepwise, type Actor, type Later } from '@rollcall/runtime'
import type { InstanceKey, InstanceRef, ServiceKey } from './record/instance-key.ts'
import {
  DISCOVERY_SERVICE,
  type ProtectionAction,
  type Protocol,
  type ZoneView,
} from '@rollcall/protocol'
import { cancelAnywhere, remotesOf, shipped } from './writes/anywhere.ts'
import { beat, type BeatOutcome } from './writes/beat.ts'
import { cancel } from './writes/cancel.ts'
import { Cancels } from './reads/cancels.ts'
import { gapOf, type Gap } from './reads/completeness.ts'
import type { AnyChangeListener, ChangeListener } from './changes/change-feed.ts'
import {
  duplicatesOf,
  type Duplicate,
  type DuplicatesQuery,
} from './duplicates/explain-duplicates.ts'
import { auxiliaryPorts, type AuxiliaryPort } from './duplicates/port-records.ts'
import type { Transition } from './changes/transition.ts'
import { Sweeper } from './sweeper.ts'
import type { ShownInstance } from './table/entry.ts'
import { explain, type Explanation, type ExplainQuery } from './reads/explain.ts'
import type { FactsRequest } from './record/facts.ts'
import { findShown, instanceNotFound, resolve, shownOrThrow } from './table/find.ts'
import { superseded } from './record/lifetime.ts'
import { evictOrHide, lastRenewedWallMs, onStall } from './liveness/lapse.ts'
import { heardOf, type Heard } from './liveness/overdue.ts'
import type { Agents } from './machines/agent-index.ts'
import type { OmittedAlias } from './names/name-index.ts'
import { ServiceNames } from './names/service-names.ts'
import { PersistentRecords } from './writes/persistent.ts'
import { load, type LoadTally } from './loading/load.ts'
import type { StoredInstance, Patch } from './record/record.ts'
import { PlaneCore } from './plane-core.ts'
import type { PlaneOptions } from './plane-options.ts'
import type { CancelContext, CancelOutcome, WriteContext } from './writes/write-context.ts'
import { forbidsProtection, policyOf, type ProtectionState } from './protection/protection.ts'
import {
  checkLimits,
  register,
  registerSelf,
  type RegisteredInstance,
  type RegisterRequest,
} from './writes/register.ts'
import {
  renew,
  renewLive,
  renewMany,
  type BatchRenewal,
  type ExpectedRegistration,
} from './writes/renew.ts'
import { resume, tokenOf, type Resumption } from './changes/resume.ts'
import { rollOf, type Roll } from './reads/roll.ts'
import type { Scan } from './reads/scan.ts'
import type { SiteScope } from './reads/sites.ts'
import { protect, set } from './writes/set.ts'
import { lookBack, type TimelineQuery } from './timeline/look-back.ts'
import { Timeline } from './timeline/timeline.ts'
import {
  elsewhere,
  list,
  serviceKeys,
  snapshot,
  statsOf,
  type ListQuery,
  type PlaneStats,
} from './reads/views.ts'

export class InstancePlane implements Actor {
  /** The timeline of status changes. It records nothing until its `begin` is called. */
  readonly timeline: Timeline
  readonly persistent: PersistentRecords
  readonly names: ServiceNames
  readonly cancels: Cancels
  /** The state, for the other parts of the plane. */
  readonly core: PlaneCore
  readonly #sweeper: Sweeper

  /** Starts empty. Deadlines only pass while `run` is active. */
  constructor(options: PlaneOptions) {
    const core: PlaneCore = new PlaneCore(options, {
      onStall: (delayMs) => onStall(core, delayMs),
      evictOrHide: (entry) => evictOrHide(core, entry),
    })
    this.core = core
    this.#sweeper = new Sweeper(core)
    this.persistent = new PersistentRecords(core)
    this.names = new ServiceNames(core)
    this.cancels = new Cancels(core)
    this.timeline = new Timeline(options)
  }

  /** The id of the node, its default env, its zone, and its policy for other sites. */
  get place(): Pick<PlaneOptions, 'node' | 'env' | 'zone' | 'sites'> {
    return this.core.options
  }

  get agents(): Agents {
    return this.core.agents
  }

  /** Handles lapses, protection, stalls and duplicates until `signal` aborts. */
  run(signal: AbortSignal): Promise<void> {
    return this.#sweeper.run(signal)
  }

  /** One step of `run`. */
  tick(): void {
    this.#sweeper.tick()
  }

  /** Milliseconds since the end of the last stall of this process; infinite if there was none. */
  sinceStallMs(): number {
    return this.core.time.sinceStallMs()
  }

  /** See `LeadingClock`. */
  get leadingMs(): number {
    return this.core.leading.nowMs()
  }

  /** Merges records that were saved `downMs` ago. All calls must come before the node serves. */
  load(instances: Iterable<StoredInstance>, downMs = 0): LoadTally {
    return load(this.core, instances, downMs)
  }

  /**
   * Throws `superseded`, `already_exists`, `invalid_argument`, `limit_exceeded`, `ambiguous_zone`,
   * `forbidden`.
   */
  register(request: RegisterRequest): RegisteredInstance {
    const { outcome, entry } = register(this.core, request)
    const instance = shownOrThrow(entry, request.ref)
    return { created: outcome === 'created', isRenewal: outcome === 'renewed', instance }
  }

  /** Throws `limit_exceeded` if `register` would, and changes nothing. */
  checkLimits(request: RegisterRequest): void {
    checkLimits(this.core, request)
  }

  /** Registers the node itself as an instance of the registry. */
  registerSelf(facts: FactsRequest): void {
    registerSelf(this.core, facts)
  }

  /** The metadata that a node of this zone has registered for itself. */
  metadataOfNode(node: string): Readonly<Record<string, string>> {
    const services = [...this.core.table.named(DISCOVERY_SERVICE)]
    const entries = services.map((service) => service.get(this.place.zone, node))
    return entries.find((entry) => entry?.isShown())?.record.content?.metadata ?? {}
  }

  /** Completes a reference to the key of its instance. Throws `ambiguous_zone`. */
  resolve(ref: InstanceRef): InstanceKey {
    return resolve(this.core, ref)
  }

  /**
   * Renews a live instance and returns its home node. Returns undefined if the instance is not
   * live. Throws `ambiguous_zone`.
   */
  renewLive(ref: InstanceRef): string | undefined {
    return renewLive(this.core, ref)?.record.life?.home.node
  }

  /** Renews and returns the home. Throws `instance_not_found`, `superseded`, `ambiguous_zone`. */
  renew(ref: InstanceRef, expected: ExpectedRegistration = {}): { readonly home: string } {
    const renewal = renew(this.core, ref, expected)
    if (renewal.outcome === 'missing') throw instanceNotFound(ref)
    const { life } = renewal.entry.record
    if (renewal.outcome === 'superseded' && life) throw superseded(ref, life)
    return { home: life?.home.node ?? '' }
  }

  /**
   * Renews an instance. Pass `protocol` if its clients report no health: an instance that was
   * registered as `down` through that protocol then becomes `up`. Returns undefined for an unknown
   * instance. Throws `ambiguous_zone`.
   */
  beat(ref: InstanceRef, protocol?: Protocol): BeatOutcome | undefined {
    return beat(this.core, ref, protocol)
  }

  /** Renews many instances at once. Throws for an invalid request before any deadline moves. */
  renewMany(items: readonly (InstanceRef & ExpectedRegistration)[]): BatchRenewal {
    const missing: number[] = []
    const superseded: number[] = []
    const homes = new Map<number, string>()
    renewMany(this.core, items).forEach((renewal, at) => {
      if (renewal.outcome === 'missing') missing.push(at)
      else if (renewal.outcome === 'superseded') superseded.push(at)
      else homes.set(at, renewal.entry.record.life?.home.node ?? '')
    })
    return { missing, superseded, homes }
  }

  /** Throws `instance_not_found`, `ambiguous_zone`, `forbidden`, `invalid_argument`. */
  cancel(ref: InstanceRef, processStartMs?: number, { local, principal }: WriteContext = {}): void {
    cancel(this.core, ref, { processStartMs, local, principal })
  }

  /**
   * Resolves when a peer has the current state of an instance, so that it survives the loss of this
   * node. Resolves at once without peers, and after 200 ms in any case. The cancel of a persistent
   * instance also waits for the catalog.
   */
  shipped(ref: InstanceRef): Promise<void> {
    return shipped(this, ref)
  }

  /** Applies an operator's patch. Throws `instance_not_found`, `limit_exceeded`, `forbidden`. */
  set(ref: InstanceRef, patch: Patch, { local, principal }: WriteContext = {}): ShownInstance {
    return shownOrThrow(set(this.core, ref, { ...patch, local, principal }), ref)
  }

  /** Like `set`, but a reference with a zone may also mean an instance of another site. */
  async setAnywhere(
    ref: InstanceRef,
    patch: Patch,
    context: WriteContext = {},
  ): Promise<ShownInstance> {
    const remote = remotesOf(this.core, ref, { ...context, protocol: patch.protocol }).find(
      ({ hidden }) => !hidden,
    )
    if (!remote) return this.set(ref, patch, context)
    await this.core.neighbours.zones?.writes.set(remote, patch, context.principal)
    return shownOrThrow(remote, ref)
  }

  /** Like `cancel` and then `shipped`, but a reference with a zone also means the instances of other sites. */
  cancelAnywhere(
    ref: InstanceRef,
    processStartMs?: number,
    context: CancelContext = {},
  ): Promise<CancelOutcome> {
    return cancelAnywhere(this, ref, { processStartMs, ...context })
  }

  /** The other zones that have instances of a service, if this node does not copy that service. */
  zonesWith(key: ServiceKey): readonly ZoneView[] {
    return this.core.neighbours.zones?.views(key) ?? []
  }

  /** The zone of this node, and then the linked zones by name. */
  siteNames(): string[] {
    return [this.place.zone, ...(this.core.neighbours.zones?.names() ?? [])]
  }

  /** Ends, forbids or allows protection of a service. Throws `service_not_found`. */
  protect(
    key: ServiceKey,
    action: ProtectionAction,
  ): { readonly protected: ProtectionState | null; readonly forbidden: boolean } {
    protect(this.core, key, action)
    const service = this.core.table.service(key)
    if (service) this.core.protection.review(service, { lastMs: this.core.time.nowMs() })
    return {
      protected: this.snapshot(key).protected,
      forbidden: service !== undefined && forbidsProtection(policyOf(service)),
    }
  }

  /** The revision of a service; undefined for an unknown service. It changes whenever the snapshot changes. */
  revisionOf(key: ServiceKey): number | undefined {
    return this.core.table.service(key)?.revision
  }

  /** The revision of the last change of any service. */
  get revision(): number {
    return this.core.feed.revision
  }

  /** Changes when `list` may return other services. Does not cover `isOwn` or `withEmpty`. */
  get listRevision(): number {
    return this.core.listRevision
  }

  /** See `ChangeFeed.servicesSince`. */
  changedSince(revision: number): ServiceKey[] | undefined {
    return this.core.feed.servicesSince(revision)
  }

  /**
   * Returns a test of whether the caller may read a service, for use with a cache that several
   * callers share. Undefined means that the caller may read all services.
   */
  readable(_env: string): ((service: string) => boolean) | undefined {
    return undefined
  }

  /** Why this node's lists may lack live instances; undefined when they are complete. */
  get gap(): Gap['reason'] | undefined {
    return gapOf(this.core)?.reason
  }

  /** Like `gap`, but undefined in a new registry, where no other node knows more. */
  get gapToPeers(): Gap['reason'] | undefined {
    const { completeness, neighbours } = this.core
    return completeness.hasBegunEmpty && !neighbours.isolation.isCutOff ? undefined : this.gap
  }

  snapshot(key: ServiceKey, scope?: SiteScope) {
    return snapshot(this.core, key, scope)
  }

  list(query: ListQuery) {
    return list(this.core, query)
  }

  /** All services with a record, including those without a visible instance. */
  serviceKeys(among?: ListQuery['among']): Scan<ServiceKey> {
    return serviceKeys(this.core, among)
  }

  omittedAliases(): Iterable<OmittedAlias> {
    return this.core.table.names.omittedAliases()
  }

  roll(key: ServiceKey): Roll {
    return rollOf(this.core.table.service(key), this.core.options.clock.wallMs())
  }

  /** Other envs with visible instances of this service. */
  elsewhere(key: ServiceKey) {
    return elsewhere(this.core, key)
  }

  /** Returns a visible instance. Throws `instance_not_found` or `ambiguous_zone`. */
  instance(ref: InstanceRef): { instance: ShownInstance; lastRenewedAtMs: number | undefined } {
    const entry = findShown(this.core, ref)
    if (entry?.isShown() !== true) throw instanceNotFound(ref)
    return { instance: entry, lastRenewedAtMs: lastRenewedWallMs(this.core, entry) }
  }

  /** Whether the heartbeat of an instance is overdue, at the time of the last snapshot. */
  heard(instance: ShownInstance): Heard {
    return heardOf(this.core, instance)
  }

  /** Finds the other instances of the same program, in slices. */
  duplicatesOf(query: DuplicatesQuery): Later<Duplicate[]> {
    return stepwise(this.core.options.clock, duplicatesOf(this.core, query))
  }

  /** The listeners that callers do not get, such as management ports. */
  auxiliaryPorts(among?: ListQuery['among']): Iterable<AuxiliaryPort | undefined> {
    return auxiliaryPorts(this.core, among)
  }

  explain(query: ExplainQuery): Explanation {
    return explain(this.core, query)
  }

  /** Explains why a service was short of instances. Throws `invalid_argument`. */
  lookBack(query: TimelineQuery): ReturnType<typeof lookBack> {
    return lookBack(this, query)
  }

  /** Calls `listener` with every later change of a service. Read the snapshot right after this call. */
  subscribe(key: ServiceKey, listener: ChangeListener): () => void {
    return this.core.feed.subscribe(key, listener)
  }

  /** See `ChangeFeed.subscribeAll`. */
  subscribeAll(listener: AnyChangeListener): () => void {
    return this.core.feed.subscribeAll(listener)
  }

  /** Calls `listener` during each write that clients can see. It must be cheap. */
  onTransition(listener: (transition: Transition) => void): () => void {
    return this.core.transitions.add(listener)
  }

  /** Delivers the pending changes of a service now. */
  flush(key: ServiceKey): void {
    this.core.feed.flush(key)
  }

  /** The token up to which the listeners of all these services have received every change. */
  deliveredToken(keys: readonly ServiceKey[]): string {
    return tokenOf(this.core, this.core.feed.deliveredRevision(keys))
  }

  /** Returns the changes of a service since a token. Throws `invalid_argument` for an invalid token. */
  resume(key: ServiceKey, token: string): Resumption {
    return resume(this.core, key, token)
  }

  /** The token for a revision of this node. */
  token(revision: number): string {
    return tokenOf(this.core, revision)
  }

  stats(): PlaneStats {
    return statsOf(this.core)
  }
}
