/**
 * The messages that copy the instances of a zone, between zones and inside the receiving zone.
 *
 *     follower ── zone-follow ─▶ source      the digest of the follower's copy
 *              ◀── zone-page ──              differences, and later changes
 *              ─── zone-next ──▶             acknowledges a page, and waits for the next
 *
 * Only one page is under way, so lost, repeated and reordered messages change nothing.
 *
 * @module
 */

import type { InstanceKey, ServiceKey } from '../record/instance-key.ts'
import type { InstanceRecord } from '../record/record.ts'

/** An instance as the clients in the instance's own zone see it. */
export interface Copy {
  readonly record: InstanceRecord
  /** False after a cancel or an eviction, and while it is hidden. */
  readonly isListed: boolean
  readonly heldSinceMs: number
}

export interface KeyedCopy extends Copy {
  readonly key: InstanceKey
}

/** A service whose instances the follower has not selected. */
export interface ServiceName extends ServiceKey {
  readonly isListed: boolean
}

/** Identifies a stream among those of its follower. */
export interface OfStream {
  /** The zone whose instances are copied. */
  readonly zone: string
  readonly stream: number
}

export interface FollowMessage extends OfStream {
  readonly kind: 'zone-follow'
  readonly selection: readonly string[]
  readonly sums: Uint32Array
  /**
   * The source answers only when its state is at least as recent as this time, which is relative to
   * the arrival of this message.
   */
  readonly asOfMs: number
}

export interface PageMessage extends OfStream {
  readonly kind: 'zone-page'
  /** The number of the previous page; 0 for the first. */
  readonly after: number
  readonly page: number
  /** The time up to which the source's state is current, relative to the arrival of the request. */
  readonly asOfMs: number
  /** True when the follower has all differences that existed at the start of the stream. */
  readonly isSynced: boolean
  /** True when no further changes are waiting. */
  readonly isLast: boolean
  /** True when the source is cut off from most nodes of its zone. */
  readonly isIsolated: boolean
  readonly copies: readonly KeyedCopy[]
  readonly names: readonly ServiceName[]
  /**
   * Sent once in a stream. The follower removes the service names, and the instances in these
   * buckets, that the stream did not contain.
   */
  readonly sweep: readonly number[] | undefined
}

export interface NextMessage extends OfStream {
  readonly kind: 'zone-next'
  readonly after: number
}

/** The source does not serve this stream. */
export interface EndMessage extends OfStream {
  readonly kind: 'zone-end'
}

/** The state of a node's copy of another zone. */
export interface ZoneNote {
  readonly zone: string
  /**
   * A counter that is odd while the zone is removed. Each removal and each return of the zone adds
   * one, and the highest value wins.
   */
  readonly epoch: number
  /**
   * True while the node follows the other zone directly, so that its peers can follow this node.
   */
  readonly isRelay: boolean
  /** Milliseconds since its copy was current; undefined without a copy. */
  readonly ageMs: number | undefined
}

/** Sent every second to the other nodes of the sender's zone. */
interface NotesMessage {
  readonly kind: 'zone-notes'
  readonly notes: readonly ZoneNote[]
}

/** A patch or a cancel, on its way to the zone that holds the instance. */
export interface WriteMessage {
  readonly kind: 'zone-write'
  readonly key: InstanceKey
  readonly record: InstanceRecord
  /** The principal that the sender has authorized. */
  readonly principal?: string
}

export type ZoneMessage =
  | FollowMessage
  | PageMessage
  | NextMessage
  | EndMessage
  | NotesMessage
  | WriteMessage

/** Returns false if there is no channel to the node, or if it is full. */
export type Send = (to: string, message: ZoneMessage) => boolean

export function isZoneMessage(message: { readonly kind: string }): message is ZoneMessage {
  return message.kind.startsWith('zone-')
}
