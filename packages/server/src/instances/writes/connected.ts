/**
 * The plane's operations for connected instances. The node that has the connection acts on behalf
 * of the instance's client.
 *
 * Each connection registers with its own lifetime. So when an old connection closes, it cannot
 * cancel what a newer connection has registered, regardless of the order in which the nodes learn
 * of the two events.
 *
 * @module
 */

import { crc32 } from 'node:zlib'
import { checkPorts } from '@rollcall/protocol'
import type { PlaneCore } from '../plane-core.ts'
import { cancelText } from '../reads/history.ts'
import { clientValuesText } from '../record/edits.ts'
import { completeFacts, type Facts } from '../record/facts.ts'
import type { InstanceKey } from '../record/instance-key.ts'
import { isLive, isReleased, signed } from '../record/record.ts'
import { registrantText } from '../record/registrant.ts'
import { compareStamps, type Origin, type Stamp } from '../record/stamp.ts'
import type { Entry } from '../table/entry.ts'
import { find, completeKey } from '../table/find.ts'
import { checkCount } from '../table/table.ts'
import { tombstoneOf, writeTombstone } from './tombstone.ts'
import {
  applyRegistration,
  checkNewName,
  persistentExists,
  type RegisterOutcome,
  type RegisterRequest,
} from './register.ts'
import { renewAsHome } from './renew.ts'
import { liftOwnOverride } from './overrides.ts'
import type { CancelContext } from './write-context.ts'

/** The registration of an instance by one connection. */
export interface Tenancy {
  readonly key: InstanceKey
  readonly facts: Facts
  /** Undefined before the first write. */
  lifetime: Stamp | undefined
}

/**
 * The state of a tenancy.
 *
 * - `own`: the tenancy still has the instance.
 * - `taken`: another client has registered the instance since.
 * - `missing`: no client has the instance, or the node of that client is lost.
 * - `cancelled`: an operator has cancelled the instance.
 */
type TenancyState = 'own' | 'taken' | 'missing' | 'cancelled'

export class ConnectedRecords {
  readonly #core: PlaneCore

  constructor(core: PlaneCore) {
    this.#core = core
  }

  /** The current incarnation of this node, which changes after a long stall. */
  get incarnation(): Origin {
    this.#core.time.nowMs()
    return this.#core.stamps.origin
  }

  /** Checks a registration, and changes nothing. Throws as `register` does, except for lack of room. */
  prepare(request: RegisterRequest): Tenancy {
    const core = this.#core
    const { ref } = request
    checkNewName(ref, request.protocol)
    const given = completeFacts(request.facts, core.options.limits.defaultTtlMs)
    checkPorts(given.addresses)
    const found = find(core, ref)
    if (found?.record.content?.persistence && isLive(found.record)) throw persistentExists(ref)
    const facts = { ...given, registrant: registrantText(request), connection: checksumOf(given) }
    return { key: completeKey(core, ref, found), facts, lifetime: undefined }
  }

  /**
   * Throws `limit_exceeded` unless the plane has room for all these tenancies, and the node may
   * keep `count` tenancies in total.
   */
  checkRoom(tenancies: Iterable<Tenancy>, count: number): void {
    const core = this.#core
    let { liveCount } = core
    for (const { key } of tenancies) {
      const entry = core.table.find(key)
      if (!entry || !isLive(entry.record)) liveCount += 1
    }
    if (liveCount > core.liveCount) checkCount(core, liveCount)
    checkCount(core, count)
  }

  /** Registers the instance, and sets the lifetime of the tenancy. Throws `limit_exceeded`. */
  write(tenancy: Tenancy): RegisterOutcome {
    const core = this.#core
    const nowMs = core.time.nowMs()
    const entry = core.takeForLife(tenancy.key, core.table.find(tenancy.key))
    const newer = isLive(entry.record) && !isOwn(entry, tenancy)
    const lifetime = newer ? core.stamps.next(entry.record.life?.lifetime) : undefined
    const facts = withEarlierPatch(tenancy.facts, entry)
    const outcome = applyRegistration(core, { entry, facts, lifetime, newer, nowMs })
    tenancy.lifetime = entry.record.life?.lifetime
    core.options.metrics.registrations[outcome].inc()
    return outcome
  }

  stateOf(tenancy: Tenancy): TenancyState {
    return stateOf(this.#core.table.find(tenancy.key), tenancy)
  }

  /** Renews the instance if it is `own`, with this node as its home. */
  renew(tenancy: Tenancy): TenancyState {
    const core = this.#core
    const nowMs = core.time.nowMs()
    const entry = core.table.find(tenancy.key)
    const state = stateOf(entry, tenancy)
    if (!entry || state !== 'own') return state
    renewAsHome(core, entry, nowMs)
    return state
  }

  /**
   * Lifts the protocol's override when the client deregisters the instance. See `liftOwnOverride`.
   */
  liftOwnOverride({ key }: Tenancy, context: CancelContext): boolean {
    return liftOwnOverride(this.#core, key, context)
  }

  /**
   * Cancels the instance if its state is `own`. An undefined `principal` means that the connection
   * has closed.
   */
  release(tenancy: Tenancy, principal: string | undefined): void {
    const core = this.#core
    const nowMs = core.time.nowMs()
    const entry = core.table.find(tenancy.key)
    if (!entry || !isLive(entry.record) || !isOwn(entry, tenancy)) return
    const { life } = entry.record
    const ended = { ...tombstoneOf(core, life, life.lifetime), evicted: true }
    const tomb = signed({ ...ended, home: core.stamps.origin }, principal)
    writeTombstone(core, entry, { tomb, nowMs, detail: cancelText(tomb, '') })
  }
}

function stateOf(entry: Entry | undefined, tenancy: Tenancy): TenancyState {
  if (!entry?.record.life) return 'missing'
  const { record, home } = entry
  if (!isLive(record))
    return entry.record.life.cancelled && !isReleased(entry.record.life) ? 'cancelled' : 'missing'
  if (isOwn(entry, tenancy)) return 'own'
  return home?.standing === 'lost' && !record.content.persistence ? 'missing' : 'taken'
}

function isOwn({ record: { life, content } }: Entry, { lifetime }: Tenancy): boolean {
  if (!life || !lifetime || content?.persistence) return false
  return compareStamps(life.lifetime, lifetime) === 0
}

/**
 * Keeps a patch that a node of release 0.4.0 applied. That release recorded only a checksum of the
 * client's values.
 */
function withEarlierPatch(facts: Facts, { record }: Entry): Facts {
  if (!isLive(record) || record.content.connection !== facts.connection) return facts
  const { weight, metadata, overlay, clientValues } = record.content
  if (clientValues !== '') return facts
  return {
    ...facts,
    weight,
    metadata,
    overlay,
    clientValues: clientValuesText(facts, record.content),
  }
}

/** Returns a checksum that is never 0, and small enough for V8 to store it unboxed. */
function checksumOf({ weight, metadata }: Facts): number {
  return (crc32(JSON.stringify([weight, metadata])) >>> 3) + 1
}
