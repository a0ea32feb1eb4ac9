/**
 * The replicated record of an instance. It has three parts that merge separately, so that a write
 * of one part cannot overwrite another. Records and their parts are immutable.
 *
 * @module
 */

import type { InstanceStatus, Protocol } from '@rollcall/protocol'
import type { InstanceKey } from './instance-key.ts'
import { isSameFacts, type Facts } from './facts.ts'
import type { MachineReason } from './reasons.ts'
import { sharedRegistrant } from './registrant.ts'
import type { Origin, Stamp } from './stamp.ts'

/** Whether the instance is alive, and which node is its home. */
export interface Life {
  /** Identifies one life of one client process. Claims, refreshes and evictions keep it. */
  readonly lifetime: Stamp
  readonly cancelled: boolean
  readonly lifeVersion: Stamp
  /**
   * Applies to `lifeVersion` only, so that any later version wins over the eviction. For its meaning
   * in a cancel, see `isReleased`.
   */
  readonly evicted: boolean
  /** The node that holds the deadline. */
  readonly home: Origin
  /** Epoch milliseconds of the cancel or eviction; 0 while alive. */
  readonly tombAtMs: number
  /** The principal that cancelled it, if known. Only for `explain`: merges and digests ignore it. */
  readonly principal?: string
}

/** The facts of the client, with their version and the times of this life. */
export interface Content extends Facts {
  readonly lifetime: Stamp
  readonly contentVersion: Stamp
  /** The version of the last registration. It equals `contentVersion`, unless an operator has patched the content since. */
  readonly clientVersion: Stamp
  /** Epoch milliseconds at which this life started. */
  readonly registeredAtMs: number
  /** Epoch milliseconds at which the status last became `up`, or 0. */
  readonly upSinceMs: number
  /** Facts of a newer release. Stored and sent unchanged. */
  readonly unknownFacts: readonly unknown[]
}

/** The decision of an operator for a whole service. Stored under the reserved id `POLICY_ID`. */
export type ProtectionPolicy = 'protection_ended' | 'protection_forbidden'

/**
 * A status or protection policy that an operator has set. It survives the end of a life and new
 * registrations, unless `liftOwnOverride` ends it. A null `value` removes the override.
 */
export interface Override {
  readonly over: Stamp
  readonly value: InstanceStatus | ProtectionPolicy | null
  /** The principal that decided, if known. Only for `explain`: merges and digests ignore it. */
  readonly principal?: string
}

/** A part is null before its first write. */
export interface InstanceRecord {
  readonly life: Life | null
  readonly content: Content | null
  readonly override: Override | null
}

/** A record with a life that has not ended. */
export interface LiveRecord extends InstanceRecord {
  readonly life: Life
  readonly content: Content
}

export const NO_FACTS: readonly unknown[] = Object.freeze([])

export const EMPTY_RECORD: InstanceRecord = { life: null, content: null, override: null }

/**
 * The id under which the protection policy of a service is stored. It is not a valid name, so no
 * client can register it.
 */
export const POLICY_ID = '!protection'

/**
 * Builds a `Content` by copying each field explicitly. Spreading would give every instance its own
 * hidden class, which costs more memory than the instance.
 */
export function contentOf(facts: Facts, version: Omit<Content, keyof Facts>): Content {
  return {
    hostname: facts.hostname,
    addresses: facts.addresses,
    version: facts.version,
    weight: facts.weight,
    tags: facts.tags,
    metadata: facts.metadata,
    status: facts.status,
    ttlMs: facts.ttlMs,
    statusReason: facts.statusReason,
    persistence: facts.persistence,
    foreign: facts.foreign,
    registrant: sharedRegistrant(facts.registrant),
    connection: facts.connection,
    overlay: facts.overlay,
    clientValues: facts.clientValues,
    lifetime: version.lifetime,
    contentVersion: version.contentVersion,
    clientVersion: version.clientVersion,
    registeredAtMs: version.registeredAtMs,
    upSinceMs: version.upSinceMs,
    unknownFacts: version.unknownFacts,
  }
}

/** Returns a cancelled life or an override with its principal. */
export function signed<Part extends Life | Override>(
  part: Part,
  principal: string | undefined,
): Part {
  // A spread with a new field would give each tombstone its own hidden class.
  return principal === undefined ? part : Object.assign({}, part, { principal })
}

/** The principals of the cancel and of the override of a record. */
export type Principals = readonly [cancel: string | undefined, override: string | undefined]

export function withPrincipals(
  record: InstanceRecord,
  [ofCancel, ofOverride]: Principals,
): InstanceRecord {
  if ((ofCancel ?? ofOverride) === undefined) return record
  const { life, content, override } = record
  return {
    life: life && signed(life, ofCancel),
    content,
    override: override && signed(override, ofOverride),
  }
}

/** True when an operator has changed the content of the client. */
export function isPatched({ contentVersion, clientVersion }: Content): boolean {
  return clientVersion.at !== contentVersion.at
}

/** Returns the same life with a new version and a new home. */
export function withVersion(
  { lifetime, cancelled, evicted, tombAtMs }: Life,
  lifeVersion: Stamp,
  home: Origin,
): Life {
  return { lifetime, cancelled, lifeVersion, evicted, home, tombAtMs }
}

export function isLive(record: InstanceRecord): record is LiveRecord {
  const { life } = record
  return life !== null && !life.cancelled && !life.evicted && record.content !== null
}

/**
 * True when an instance was cancelled through its connection, and not by an operator. Such a cancel
 * sets both `cancelled` and `evicted`; earlier releases keep both flags and read them as a plain
 * cancel. The life has a principal if the client asked for the cancel, and none if the connection
 * closed.
 */
export function isReleased({ cancelled, evicted }: Life): boolean {
  return cancelled && evicted
}

/** The status for clients: the override, or else the status of the client. */
export function effectiveStatus(record: LiveRecord): InstanceStatus {
  return statusOverride(record) ?? record.content.status
}

/** The status that an instance has after an undrain. */
export function ownStatus({ content }: LiveRecord): InstanceStatus {
  return content.persistence?.isDisabled === true ? 'out_of_service' : content.status
}

/** The reason for the status that clients see; empty if there is none. */
export function statusReason(record: LiveRecord): string {
  return statusOverride(record) === undefined ? record.content.statusReason : ''
}

/** The status that an operator has set, if any. */
export function statusOverride({ override }: InstanceRecord): InstanceStatus | undefined {
  const value = override?.value ?? null
  if (value === null || value === 'protection_ended' || value === 'protection_forbidden') {
    return undefined
  }
  return value
}

/** A record with its key. */
export interface StoredInstance {
  readonly key: InstanceKey
  readonly record: InstanceRecord
  /** True for a live record that its node did not show. */
  readonly hidden?: boolean
  /**
   * Set for a record from a journal line without a checksum. An `implausible` record is only used if
   * the peers do not know its instance.
   */
  readonly doubt?: 'unverified' | 'implausible'
}

/** A merge patch (RFC 7396): omitted fields stay unchanged, and null removes a value. */
export interface Patch {
  readonly statusOverride?: InstanceStatus | null
  readonly metadata?: Readonly<Record<string, string | null>> | null
  /** May have a fraction; null restores the weight of the client. */
  readonly weight?: number | null
  /**
   * Changes the metadata on behalf of the client, so the client's next registration overwrites the
   * change.
   */
  readonly isOfClient?: boolean
  /** Replaces the metadata of the previous overlay. It applies before `metadata`. */
  readonly overlay?: Readonly<Record<string, string>> | undefined
  /**
   * The protocol whose maintenance `statusOverride` begins or ends. That maintenance also ends when
   * the instance is deregistered through this protocol. An operator's patch has no protocol.
   */
  readonly protocol?: Protocol | undefined
  /** Keeps an operator's `statusOverride` from ending the drain of the instance's machine. */
  readonly keepsMachineDrain?: boolean
  /** For the log: the protocol of a patch that counts as an operator's, and so has no `protocol`. */
  readonly via?: Protocol
  /** Begins or, with null, ends the drain of the instance's machine. Excludes `statusOverride`. */
  readonly machineDrain?: MachineReason | null
}

/**
 * Whether two records have the same content and override. Ignores the life, which claims and
 * refreshes change.
 */
export function hasSameFacts(before: InstanceRecord, after: InstanceRecord): boolean {
  return before.content === after.content && before.override === after.override
}

/**
 * Whether two records look the same to clients. Ignores the life, which clients do not see and
 * which is all that claims and refreshes change.
 */
export function isSameToClients(before: InstanceRecord, after: InstanceRecord): boolean {
  return (
    sameContent(before.content, after.content) &&
    (before.override?.value ?? null) === (after.override?.value ?? null)
  )
}

/** Ignores the node that wrote the content, since two nodes may accept the same registration at once. */
function sameContent(before: Content | null, after: Content | null): boolean {
  if (before === after) return true
  if (before === null || after?.contentVersion.at !== before.contentVersion.at) return false
  const { registeredAtMs, upSinceMs } = before
  const sameTimes = registeredAtMs === after.registeredAtMs && upSinceMs === after.upSinceMs
  return sameTimes && isSameFacts(before, after)
}
