/**
 * The messages between the nodes of a zone.
 *
 * @module
 */

import type { InstanceKey } from '../../record/instance-key.ts'
import type { InstanceRecord } from '../../record/record.ts'
import type { RecordSummary } from '../../record/summary.ts'
import type { ZoneMessage } from '../../zones/messages.ts'

/** A heartbeat of a node, possibly relayed by another node. */
export interface Beat {
  readonly node: string
  readonly inc: number
  /** Grows with every beat of one incarnation. */
  readonly counter: number
  /** Milliseconds since it was sent; 0 for the beat of the sender. */
  readonly ageMs: number
}

/** A record. Parts that the receiver does not need are null. */
export interface ShippedRecord {
  readonly key: InstanceKey
  readonly record: InstanceRecord
  /**
   * The sender's hide state for a record whose home is lost. A receiver that already has the record
   * ignores it, unless the receiver is booting.
   */
  readonly orphan?: HideTime | undefined
}

export interface HideTime {
  /** Milliseconds until the record is hidden; 0 or less when this time has passed. */
  readonly hideInMs: number
  readonly hidden: boolean
}

/** Changed records and heartbeats. Sent at once after a change, then at most every 5 ms, and at least every second. */
export interface BatchMessage {
  readonly kind: 'batch'
  readonly seq: number
  readonly inc: number
  /** The wall time of the sender, epoch milliseconds. */
  readonly wallMs: number
  /** See `LeadingClock.sharedMs`. */
  readonly leadingMs?: number | undefined
  /** Starts with the beat of the sender. */
  readonly beats: readonly Beat[]
  /** Nodes that recently acknowledged a direct message of the sender. */
  readonly direct: readonly string[]
  /** The digest of all records of the sender, in two lanes. */
  readonly root: readonly [number, number]
  readonly records: readonly ShippedRecord[]
  /** See `Outbox.hasBacklog`. */
  readonly hasBacklog?: boolean
}

/** Acknowledges a batch. */
export interface AckMessage {
  readonly kind: 'ack'
  readonly seq: number
  readonly inc: number
  /** Indexes of records for which the receiver needs the omitted parts. */
  readonly missing: readonly number[]
}

/** Renewals that other nodes received, on their way to the home of each instance. */
export interface ForwardMessage {
  readonly kind: 'forward'
  readonly seq: number
  /** The number of nodes that have forwarded them; at most 2. */
  readonly hops: number
  readonly renewals: readonly {
    readonly key: InstanceKey
    /** Milliseconds since the client sent it. */
    readonly ageMs: number
  }[]
}

interface ForwardAckMessage {
  readonly kind: 'forward-ack'
  readonly seq: number
}

/** Begins a digest sync with the sums of all buckets of the requester. */
export interface DigestMessage {
  readonly kind: 'digest'
  readonly sync: number
  /** Two lanes for each bucket. The number of buckets is a power of two. */
  readonly sums: Uint32Array
  /** True to skip buckets that changed recently at the responder, for comparisons during constant changes. */
  readonly resting: boolean
}

/** Answers `digest` with the buckets that differ. */
export interface DigestAnswerMessage {
  readonly kind: 'digest-answer'
  readonly sync: number
  /** The number of buckets in the request. */
  readonly buckets: number
  readonly differing: readonly number[]
  /** True when the responder is booting too, and cannot answer. */
  readonly booting: boolean
  /** The nodes that the responder reaches directly and whose changes it has all received. */
  readonly direct: readonly string[]
  readonly beats: readonly Beat[]
  /** Absent on a channel of an earlier version. */
  readonly memory?: PeerMemory
}

/**
 * What a starting node must know about a peer before it merges the records from its own disk; see
 * `loading/memory.ts`.
 */
export interface PeerMemory {
  /** Epoch milliseconds of the latest record that the peer has dropped. */
  readonly forgottenMs: number
  /** How long the peer has been accepting renewals. */
  readonly servedMs: number
  /** True when the peer has the records of all its own peers. */
  readonly hasMetAll: boolean
  /** True when the peer no longer marks its lists as incomplete because it has just started. */
  readonly isComplete: boolean
  /**
   * The same value as in a batch. It is repeated here because the first batch may arrive only after
   * this node has answered a client.
   */
  readonly leadingMs?: number | undefined
}

/** Asks for the differences in some buckets, and lists the records of the requester in them. */
export interface BucketsMessage {
  readonly kind: 'buckets'
  readonly sync: number
  readonly page: number
  readonly buckets: number
  readonly wanted: readonly number[]
  readonly held: readonly {
    readonly key: InstanceKey
    readonly hash: readonly [number, number]
  }[]
  /** True to include the hide times of equal records with a lost home. */
  readonly withHideTimes: boolean
}

/** Answers `buckets` with records that are missing or different at the requester, and with keys that the responder lacks. */
export interface BucketsAnswerMessage {
  readonly kind: 'buckets-answer'
  readonly sync: number
  readonly page: number
  readonly records: readonly ShippedRecord[]
  readonly lacking: readonly InstanceKey[]
  /** The wanted buckets that did not fit into the answer, and have to be requested again. */
  readonly left: readonly number[]
}

/** Asks for the next page of the responder's table. */
export interface CopyMessage {
  readonly kind: 'copy'
  /** The incarnation of the requester, which makes at most one copy. */
  readonly inc: number
  /** Starts at 1. */
  readonly page: number
  readonly wantsSummaries: boolean
  /** Indexes of the summaries in the previous page for which the requester needs the records. */
  readonly missing: readonly number[]
}

export type CopyItem =
  | ShippedRecord
  | { readonly summary: RecordSummary; readonly orphan: HideTime | undefined }

/** Answers `copy`. A page without items ends the copy. */
export interface CopyPageMessage {
  readonly kind: 'copy-page'
  readonly inc: number
  readonly page: number
  readonly items: readonly CopyItem[]
}

/** A message that a third node relays, since the sender cannot reach the receiver. */
interface RelayMessage {
  readonly kind: 'relay'
  readonly from: string
  readonly to: string
  readonly message: DirectMessage
}

export type DirectMessage =
  | BatchMessage
  | AckMessage
  | ForwardMessage
  | ForwardAckMessage
  | DigestMessage
  | DigestAnswerMessage
  | BucketsMessage
  | BucketsAnswerMessage
  | CopyMessage
  | CopyPageMessage

export type MemberMessage = DirectMessage | RelayMessage

export type PeerMessage = MemberMessage | ZoneMessage
