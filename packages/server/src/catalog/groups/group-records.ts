/**
 * The stored records of worker groups. `key-schema.ts` has their keys.
 *
 * @module
 */

import { decodeJson, encodeJson } from '../engine/json-value.ts'

/** Where the shards of a group come from. */
export type ShardSource =
  /** Shards named `0` to `count - 1`. */
  | { readonly count: number }
  | { readonly shards: readonly Shard[] }
  /** One shard for each live instance of a service. */
  | { readonly service: string; readonly env?: string | undefined }
  /** One shard for each machine in a namespace that is neither dead nor offline. */
  | { readonly machines: string }
  /** One shard for each live machine of a Sentinel application; `*`: of all applications. */
  | { readonly sentinel: string }

export interface Shard {
  readonly id: string
  /** Given to the member that works on the shard. */
  readonly payload?: string | undefined
  /** If the group has an affinity: only members whose label has this value get the shard. */
  readonly label?: string | undefined
}

export interface GroupSpec {
  readonly source: ShardSource
  /** The label of members that is compared with the label of a shard. */
  readonly affinity?: string | undefined
  /** How long to collect changes to members and shards before moving shards (the debounce time). */
  readonly debounceMs: number
  /** How long the shards of a lost member wait for its return. */
  readonly graceMs: number
  readonly elastic?: ElasticSpec | undefined
}

export interface ElasticSpec {
  readonly shardsPerMember: number
  readonly min: number
  readonly max: number
  /** How long a smaller group must have been sufficient before the desired size falls. */
  readonly cooldownMs: number
}

/**
 * A `draining` member hands its shards to other members, but keeps any that no other member can
 * take.
 */
export type WorkerState = 'active' | 'draining' | 'disabled'

export interface WorkerRecord {
  readonly weight: number
  readonly capacity: number
  readonly labels: Readonly<Record<string, string>>
  readonly state: WorkerState
}

export interface Grant {
  /** The fencing token. */
  readonly token: number
  readonly payload: string | undefined
}

/** The shards of a member. Only the coordinator's publications change an assignment. */
export interface Assignment {
  /** The membership that the shards were granted to. */
  readonly inc: number
  /** The number of the publication that last changed the assignment. */
  readonly generation: number
  readonly shards: ReadonlyMap<string, Grant>
  /** Shards that the member has to stop. */
  readonly revoking: ReadonlyMap<string, Revocation>
}

export interface Revocation {
  /** The publication that the member must acknowledge. */
  readonly since: number
  /** The fencing token of the revoked grant. Undefined if a 0.2.0 node wrote the assignment. */
  readonly token: number | undefined
}

/** What a member has acknowledged and reported. 0.2.0 nodes know only `inc` and `generation`. */
export interface Ack {
  readonly inc: number
  /** All shards that were revoked up to this publication have stopped. */
  readonly generation: number
  readonly report?: WorkerReport | undefined
  /**
   * Set if the membership was ended because this lease was being revoked. The member may keep
   * working for one ttl after the revocation.
   */
  readonly evicted?: { readonly lease: number; readonly ttlMs: number } | undefined
}

export interface WorkerReport {
  readonly sequence: number
  /** Of the shards that were revoked up to this publication, only those in `stopping` still run. */
  readonly generation: number
  readonly stopping: readonly string[]
  /** The member starts no new work, and hands over every shard that is not in `stopping`. */
  readonly isLeaving: boolean
  readonly failing: number
  /** Some of the failing shards. */
  readonly failures: readonly Failure[]
}

export interface Failure {
  readonly shard: string
  readonly error: string
  readonly sinceMs: number
}

/** Data that the owner of a shard has stored for the next owner. */
export interface Checkpoint {
  /** The fencing token of the owner that saved the checkpoint. */
  readonly token: number
  readonly dataBase64: string
  /** The checkpoint's sequence number under this token, if the owner sent one. */
  readonly sequence?: number | undefined
}

/**
 * The `generation` that a member acknowledges when it has left. No publication has a higher number.
 */
export const LEFT = Number.MAX_SAFE_INTEGER
/**
 * The `generation` that a member acknowledges when it has stopped all work but may return for its
 * shards.
 */
export const AWAY = LEFT - 1

/** One publication, as shown to operators. */
interface RecentChange {
  readonly generation: number
  readonly atMs: number
  readonly granted: number
  readonly revoked: number
}

/** Each publication compares this record and writes it again. */
export interface PublicationRecord {
  /** The number of the publication, which all stored records and the API call `generation`. */
  readonly generation: number
  /** The latest changes, newest first. */
  readonly recent: readonly RecentChange[]
  readonly desired?: DesiredMembers | undefined
  /**
   * How many instances or machines count as shards against the limit for all groups. Undefined in
   * records from older releases, which had no such limit.
   */
  readonly admitted?: number | undefined
}

interface DesiredMembers {
  readonly members: number
  /** When the desired number of members last changed. */
  readonly sinceMs: number
}

/** A token of 0 means the revision that wrote the record. */
type StoredGrant = readonly [id: string, token: number, payload?: string]

interface StoredAssignment {
  readonly inc: number
  readonly generation: number
  readonly shards: readonly StoredGrant[]
  readonly revoking: readonly (readonly [id: string, since: number, token?: number])[]
}

/** The token of a grant that has not been written yet. */
export const NEW = 0

/** Returns the number of shards that a source names; undefined if they are instances or machines. */
export function fixedCount(source: ShardSource): number | undefined {
  if ('count' in source) return source.count
  return 'shards' in source ? source.shards.length : undefined
}

export function encodeAssignment({ inc, generation, shards, revoking }: Assignment): Uint8Array {
  const stored: StoredAssignment = {
    inc,
    generation,
    shards: Array.from(shards, ([id, { token, payload }]) =>
      payload === undefined ? [id, token] : [id, token, payload],
    ),
    revoking: Array.from(revoking, ([id, { since, token }]) =>
      token === undefined ? [id, since] : [id, since, token],
    ),
  }
  return encodeJson(stored)
}

export function decodeAssignment(value: Uint8Array, revision: number): Assignment {
  const { inc, generation, shards, revoking } = decodeJson(value) as StoredAssignment
  return {
    inc,
    generation,
    shards: new Map(
      shards.map(([id, token, payload]) => [
        id,
        { token: token === NEW ? revision : token, payload },
      ]),
    ),
    revoking: new Map(revoking.map(([id, since, token]) => [id, { since, token }])),
  }
}

/** Returns the acknowledgement of one membership of a member. */
export function ackOf<Stored extends Ack>(
  acks: ReadonlyMap<string, Stored>,
  member: string,
  inc: number,
): Stored | undefined {
  const ack = acks.get(member)
  return ack?.inc === inc ? ack : undefined
}

/** Returns the revoked shards that the member has not released yet. */
export function unreleased(
  assignment: Assignment | undefined,
  ack: Ack | undefined,
): Map<string, Revocation> {
  const { generation: done = 0, report } = ack ?? {}
  const stopping = new Set(report?.stopping)
  const reported = report?.isLeaving ? Infinity : (report?.generation ?? 0)
  return new Map(
    [...(assignment?.revoking ?? [])].filter(
      ([shard, { since }]) => since > done && (since > reported || stopping.has(shard)),
    ),
  )
}
