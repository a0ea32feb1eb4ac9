/**
 * Registers an instance, or updates its registration.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import type { InstanceRef } from '../record/instance-key.ts'
import {
  checkPorts,
  DISCOVERY_SERVICE,
  isAgentListener,
  isForApplications,
  isOpenToChanges,
  isRegisteredByCommands,
  isReserved,
  reservedName,
  type DiscoveryAges,
  type Protocol,
} from '@rollcall/protocol'
import { displaceDuplicates, refuseDuplicate } from '../duplicates/displace.ts'
import { watchDeadline } from '../liveness/deadline.ts'
import type { Entry, ShownInstance } from '../table/entry.ts'
import { UNKNOWN } from '../constants.ts'
import { asRegistered, withEditsOf } from '../record/edits.ts'
import { completeFacts, isSameFacts, type Facts, type FactsRequest } from '../record/facts.ts'
import { find, completeKey } from '../table/find.ts'
import {
  checkNewProcessStart,
  checkProcessStart,
  compareProcess,
  isSameProcess,
  mayBeNewRelease,
  superseded,
} from '../record/lifetime.ts'
import { isLatest } from '../loading/memory.ts'
import { writeOnMachine } from '../machines/apply-rule.ts'
import type { PlaneCore } from '../plane-core.ts'
import type { WriteContext } from './write-context.ts'
import {
  contentOf,
  isLive,
  isPatched,
  NO_FACTS,
  type Content,
  type InstanceRecord,
  type Life,
  type LiveRecord,
} from '../record/record.ts'
import { protocolOf, registrantText, type RegistrantFields } from '../record/registrant.ts'
import { reviewOldStatus } from './status-expiry.ts'
import { renewEntry } from './renew.ts'
import { checkRoom } from '../table/table.ts'
import { compareStamps, isProcessStart, lifetimeOf, type Stamp } from '../record/stamp.ts'

export interface RegisterRequest extends WriteContext, RegistrantFields {
  readonly ref: InstanceRef
  readonly facts: FactsRequest
  /** Epoch milliseconds at which the client process started. */
  readonly session?: number | undefined
  readonly discovery?: DiscoveryAges | undefined
}

export interface RegisteredInstance {
  /** True if the instance was already registered with the same content. */
  readonly isRenewal: boolean
  /** True when the registration began a new life. */
  readonly created: boolean
  readonly instance: ShownInstance
}

/** `created`: a new life; `changed`: new content; `renewed`: no change, so watchers receive nothing. */
export type RegisterOutcome = 'created' | 'changed' | 'renewed'

/**
 * Registers an instance. Throws `invalid_argument`, `limit_exceeded`, `ambiguous_zone`, `forbidden`
 * for a reserved name, `already_exists` for a persistent instance or for an agent's duplicate of a
 * registered program, and `superseded` when a newer process owns the instance.
 */
export function register(core: PlaneCore, request: RegisterRequest) {
  const { ref, session: processStartMs, local } = request
  const { clock, limits, metrics } = core.options
  checkNewName(ref, request.protocol)
  const nowMs = core.time.nowMs()
  checkProcessStart(processStartMs)
  const facts = completeFacts(request.facts, limits.defaultTtlMs, registrantText(request))
  const found = find(core, ref)
  checkPorts(facts.addresses, found && isLive(found.record) ? found.record.content.addresses : [])
  if (isAgentListener(facts)) refuseDuplicate(core, { ref, facts, ages: request.discovery })
  const known = found?.record.life ?? null
  const order = compareProcess(processStartMs, known)
  if (found?.record.content?.persistence && isLive(found.record)) throw persistentExists(ref)
  if (known && (order === 'older' || (order === 'same' && known.cancelled))) {
    metrics.registrations.superseded.inc()
    throw superseded(ref, known)
  }
  if (processStartMs !== undefined && order === 'newer')
    checkNewProcessStart(processStartMs, clock.wallMs())
  const entry = core.takeForLife(completeKey(core, ref, found), found)
  const lifetime =
    processStartMs !== undefined
      ? lifetimeOf(processStartMs)
      : lifetimeAfterAgent(core, entry, facts)
  const outcome = applyRegistration(core, {
    entry,
    facts,
    lifetime,
    newer: lifetime !== undefined && order !== 'same',
    nowMs,
    local,
  })
  metrics.registrations[outcome].inc()
  return { outcome, entry }
}

/**
 * If a client without a process start takes the id of a discovered instance, returns a new lifetime
 * for it. In the agent's lifetime, the agent could still cancel the client's registration.
 */
function lifetimeAfterAgent(core: PlaneCore, { record }: Entry, facts: Facts): Stamp | undefined {
  const isTakeOver = isLive(record) && isAgentListener(record.content) && !isAgentListener(facts)
  return isTakeOver ? core.stamps.next(record.life.lifetime) : undefined
}

/** Throws `limit_exceeded` if `register` would, and changes nothing. */
export function checkLimits(core: PlaneCore, { ref, facts }: RegisterRequest): void {
  completeFacts(facts, core.options.limits.defaultTtlMs)
  checkRoom(core, find(core, ref))
}

/** Makes an instance `up` if a client of this protocol has registered it as `down`. Returns whether it did. */
export function revive(core: PlaneCore, entry: Entry, protocol: Protocol): boolean {
  const { content } = entry.record
  if (content?.status !== 'down' || content.persistence || protocolOf(content) !== protocol)
    return false
  const registered = { ...content, ...asRegistered(content), clientValues: '' }
  const facts = completeFacts({ ...registered, status: 'up' }, content.ttlMs)
  const nowMs = core.time.nowMs()
  const outcome = applyRegistration(core, {
    entry,
    facts,
    lifetime: undefined,
    newer: false,
    nowMs,
  })
  core.options.metrics.registrations[outcome].inc()
  return true
}

/** Registers the node itself under a reserved name. The registration never lapses. */
export function registerSelf(core: PlaneCore, facts: FactsRequest): void {
  const { env, zone, node } = core.options
  const key = { env, zone, service: DISCOVERY_SERVICE, id: node }
  const complete = completeFacts(facts, core.options.limits.defaultTtlMs)
  const entry = core.takeForLife(key, core.table.find(key))
  const nowMs = core.time.nowMs()
  // An earlier process of this node cancelled its record when it stopped. That cancel may still be
  // in flight, so take a new lifetime, which the cancel does not affect.
  const newer = isLive(entry.record) && !core.isHome(entry)
  const lifetime = newer ? core.stamps.next(entry.record.life?.lifetime) : undefined
  applyRegistration(core, { entry, facts: complete, lifetime, newer, nowMs })
  entry.hideAtMs = UNKNOWN
  core.wheel.cancel(entry)
  if (entry.hidden) core.reveal(entry, nowMs)
  core.isServing = true
}

interface Registration extends WriteContext {
  readonly entry: Entry
  readonly facts: Facts
  readonly lifetime: Stamp | undefined
  /** The process of the client is newer than the registered one. */
  readonly newer: boolean
  readonly nowMs: number
}

export function applyRegistration(core: PlaneCore, given: Registration): RegisterOutcome {
  if (!given.facts.persistence) reviewOldStatus(core, given.entry, given)
  const outcome = writeRegistration(core, withEdits(core, given))
  if (!isAgentListener(given.facts)) displaceDuplicates(core, given.entry)
  return outcome
}

function writeRegistration(core: PlaneCore, registration: Registration): RegisterOutcome {
  const { entry, facts, newer, nowMs } = registration
  const { record } = entry
  if (!isLive(record)) {
    beginLife(core, registration)
    return 'created'
  }
  // A request that equals patched content is still a change, since the client gets a new version.
  const isSame = !isPatched(record.content) && isSameFacts(record.content, facts)
  if (!newer && isSame && isLatest(core, record.content.contentVersion)) {
    renewEntry(core, entry, nowMs)
    return 'renewed'
  }
  replaceContent(core, registration, record)
  return 'changed'
}

/** Keeps the weight and the metadata that an operator has set, unless a new process or release replaces them. */
function withEdits(core: PlaneCore, registration: Registration): Registration {
  const { entry, facts } = registration
  const { life, content } = entry.record
  if (!life || !content?.clientValues || content.persistence || facts.persistence)
    return registration
  const wallMs = core.options.clock.wallMs()
  if (!isSameProcess(registration, { life, content }, wallMs)) return registration
  const edited = withEditsOf(content, facts, mayBeNewRelease(registration, content))
  return { ...registration, facts: { ...facts, ...edited } }
}

function beginLife(core: PlaneCore, registration: Registration): void {
  const { entry, lifetime, nowMs } = registration
  const { life, content } = entry.record
  const stamp = core.stamps.next(life?.lifeVersion, content?.contentVersion)
  const begun = lifetime ?? lifetimeAfter(core, stamp, life)
  core.wheel.cancel(entry)
  entry.hidden = false
  entry.hideAtMs = UNKNOWN
  entry.appearedAtMs = nowMs
  const parts = partsOf(core, registration, { lifetime: begun, stamp })
  writeOnMachine(core, entry, { parts, note: { event: 'registered' } })
  keepAlive(core, entry, nowMs)
}

/**
 * Returns the lifetime for a registration without a process start. It must be later than the
 * previous lifetime, whose client may have a clock that is hours ahead. In that case only the
 * lifetime jumps ahead, so that versions stay in the order of the writes.
 */
function lifetimeAfter(core: PlaneCore, stamp: Stamp, earlier: Life | null): Stamp {
  const isLater = earlier === null || compareStamps(stamp, earlier.lifetime) > 0
  return isLater ? stamp : core.stamps.next(earlier.lifetime)
}

function replaceContent(core: PlaneCore, registration: Registration, record: LiveRecord): void {
  const { entry, facts, newer, nowMs } = registration
  const { life, content } = record
  const stamp = core.stamps.next(life.lifeVersion, content.contentVersion)
  const given = newer ? registration.lifetime : undefined
  // A peer that this node has not met may have a cancel of this lifetime. Take a new lifetime, so
  // that the cancel does not end this later registration.
  const mayBeCancelled = !isProcessStart(life.lifetime) && !isLatest(core, life.lifetime)
  const isNewLife = mayBeCancelled && registration.lifetime === undefined
  const lifetime = given ?? (isNewLife ? lifetimeAfter(core, stamp, life) : life.lifetime)
  const wasHidden = entry.hidden
  const before = newer ? undefined : content
  const parts = partsOf(core, registration, { lifetime, stamp, before })
  writeOnMachine(core, entry, { parts, note: { event: newer ? 'replaced' : 'content_set' } })
  entry.service.losses?.fit(facts.ttlMs, nowMs)
  entry.hideAtMs = UNKNOWN
  if (wasHidden) core.reveal(entry, nowMs)
  keepAlive(core, entry, nowMs)
}

interface Version {
  readonly lifetime: Stamp
  readonly stamp: Stamp
  /** The content of the same life, whose times the registration keeps. */
  readonly before?: Content | undefined
}

/** Returns the write of a registration, which makes this node the home. */
function partsOf(
  core: PlaneCore,
  { facts, local }: Registration,
  { lifetime, stamp, before }: Version,
): Pick<InstanceRecord, 'life' | 'content'> & WriteContext {
  const wallMs = core.options.clock.wallMs()
  const becomesUp = facts.status === 'up' && before?.status !== 'up'
  const home = core.stamps.origin
  return {
    life: { lifetime, cancelled: false, lifeVersion: stamp, evicted: false, home, tombAtMs: 0 },
    content: contentOf(facts, {
      lifetime,
      contentVersion: stamp,
      clientVersion: stamp,
      unknownFacts: NO_FACTS,
      registeredAtMs: before?.registeredAtMs ?? wallMs,
      upSinceMs: becomesUp ? wallMs : (before?.upSinceMs ?? 0),
    }),
    local,
  }
}

function keepAlive(core: PlaneCore, entry: Entry, nowMs: number): void {
  core.neighbours.forget(entry)
  core.renewed(entry, nowMs)
  watchDeadline(core, entry)
}

export function persistentExists({ service, env, id }: InstanceRef): RegistryError {
  const message = `Instance "${id}" of "${service}" is persistent. Register it as persistent, cancel it first, or choose another id.`
  return new RegistryError('already_exists', message, { details: { service, env, id } })
}

/** Rejects a change of a service that only the registry changes. */
export function checkName(ref: Pick<InstanceRef, 'service'>, protocol?: string): void {
  if (!isOpenToChanges(ref.service) || isForApplications(protocol)) checkNewName(ref, protocol)
}

/** Rejects names under `infra.`, except for those that agents, mirrors and probes register. */
export function checkNewName({ service }: Pick<InstanceRef, 'service'>, protocol?: string): void {
  if (isReserved(service) && (!isRegisteredByCommands(service) || isForApplications(protocol)))
    throw reservedName(service)
}
