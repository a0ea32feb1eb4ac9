/**
 * Bounds the number and the memory of the entries of ended instances.
 *
 * A tombstone keeps a cancelled instance from coming back, and needs only its life for that. So the
 * contents of tombstones have a separate limit: large metadata displaces other contents, but never a
 * tombstone. A tombstone without content is the same as one that a peer has sent.
 *
 * @module
 */

import { SizedQueue, type MemoryHolder } from '@rollcall/runtime'
import type { PlaneOptions } from '../plane-options.ts'
import type { InstanceRecord } from '../record/record.ts'
import { RemoteEntry, type Entry } from '../table/entry.ts'
import { EarlyLossLog } from './early-loss-log.ts'
import { excessBytes, RELEASE_MAX_BYTES, shareBytes } from './shares.ts'
import { bareBytes, contentBytes } from './sizes.ts'

export interface TombstonesOptions<Ended extends Entry> {
  readonly countMax: number
  /** The memory limit for the tombstones, excluding their contents. */
  readonly maxBytes: number
  readonly contentsMaxBytes: number
  /** Removes an entry before its tombstone expires. The function must call `delete`. */
  readonly drop: (entry: Ended) => void
  readonly beforeContentDrop?: (entry: Ended) => void
}

/** A content above this size counts as large. The contents of ordinary instances are smaller. */
const LARGE_BYTES = 8_192

export class Tombstones<Ended extends Entry = Entry> implements MemoryHolder, Iterable<Ended> {
  readonly #options: TombstonesOptions<Ended>
  /**
   * The tombstones, in two queues. The larger queue loses its oldest tombstones, so the churn of
   * other instances does not end the drain of an instance that is restarting.
   */
  readonly #tombstones = { plain: new SizedQueue<Ended>(), overridden: new SizedQueue<Ended>() }
  /**
   * The contents, in four queues by kind and size. When memory is short, the largest queue loses
   * its oldest contents, so a flood of one kind leaves room for the other kinds.
   */
  readonly #contents = {
    plain: { small: new SizedQueue<Ended>(), large: new SizedQueue<Ended>() },
    withState: { small: new SizedQueue<Ended>(), large: new SizedQueue<Ended>() },
  }
  readonly #queues = Object.values(this.#contents).flatMap(({ small, large }) => [small, large])
  /** The latest `tombAtMs` of the tombstones that were dropped before their time, by queue. */
  readonly #droppedUntilMs = { plain: 0, overridden: 0 }
  /** True if the last early drop happened because the whole node was short of memory. */
  #wasReleased = false

  constructor(options: TombstonesOptions<Ended>) {
    this.#options = options
  }

  get size(): number {
    return this.#tombstones.plain.size + this.#tombstones.overridden.size
  }

  get heldBytes(): number {
    return this.#bareBytes + this.#contentsBytes
  }

  get #bareBytes(): number {
    return this.#tombstones.plain.bytes + this.#tombstones.overridden.bytes
  }

  get #contentsBytes(): number {
    return bytesOf(this.#queues)
  }

  /** Makes an entry the newest tombstone, and drops the oldest ones if there are too many. */
  add(entry: Ended): void {
    this.delete(entry)
    this.#weigh(entry)
    const { countMax, maxBytes } = this.#options
    const bytes = Math.max(excessBytes(this.#bareBytes, maxBytes), Number(this.size > countMax))
    if (bytes === 0) return
    this.#wasReleased = false
    this.#dropOldest(bytes)
  }

  /** Call it when the record of an entry has changed. Has no effect unless the entry is a tombstone. */
  update(entry: Ended): void {
    const { plain, overridden } = this.#tombstones
    if (plain.has(entry) || overridden.has(entry)) this.#weigh(entry)
  }

  delete(entry: Ended): void {
    const { plain, overridden } = this.#tombstones
    if (!plain.delete(entry) && !overridden.delete(entry)) return
    for (const queue of this.#queues) queue.delete(entry)
  }

  /**
   * Whether to store a peer's tombstone. Returns false if it is no newer than the tombstones that
   * were dropped early, unless there is room again. A peer with more memory offers such tombstones
   * in every sync, and they would displace newer tombstones.
   */
  accepts(record: InstanceRecord): boolean {
    const { countMax, maxBytes } = this.#options
    const hasRoom = this.size < countMax && this.#bareBytes + LARGE_BYTES <= maxBytes
    const isNewer = (record.life?.tombAtMs ?? 0) > this.#droppedUntilMs[kindOf(record)]
    return isNewer || (hasRoom && !this.#wasReleased)
  }

  /** Drops contents, and the oldest tombstones only if that is not enough. */
  release(bytes: number): void {
    const wantedBytes = Math.min(bytes, RELEASE_MAX_BYTES)
    const missingBytes = wantedBytes - this.#contentsBytes
    this.#dropContents(wantedBytes)
    if (missingBytes <= 0) return
    this.#wasReleased = true
    this.#dropOldest(missingBytes)
  }

  /** Each queue in turn, oldest first. */
  *[Symbol.iterator](): Iterator<Ended> {
    yield* this.#tombstones.plain
    yield* this.#tombstones.overridden
  }

  #weigh(entry: Ended): void {
    const kind = kindOf(entry.record)
    this.#tombstones[kind === 'plain' ? 'overridden' : 'plain'].delete(entry)
    this.#tombstones[kind].set(entry, bareBytes(entry))
    for (const queue of this.#queues) queue.delete(entry)
    const bytes = contentBytes(entry.record.content)
    if (bytes === 0) return
    const { small, large } = this.#contents[hasState(entry.record) ? 'withState' : 'plain']
    const queue = bytes > LARGE_BYTES ? large : small
    queue.set(entry, bytes)
    this.#dropContents(excessBytes(this.#contentsBytes, this.#options.contentsMaxBytes))
  }

  #dropOldest(bytes: number): void {
    shrinkLargest(Object.values(this.#tombstones), bytes, (entry) => {
      const kind = kindOf(entry.record)
      const tombAtMs = entry.record.life?.tombAtMs ?? 0
      this.#droppedUntilMs[kind] = Math.max(this.#droppedUntilMs[kind], tombAtMs)
      this.#options.drop(entry)
    })
  }

  #dropContents(bytes: number): void {
    shrinkLargest(this.#queues, bytes, (entry) => {
      this.#options.beforeContentDrop?.(entry)
      dropContent(entry)
    })
  }
}

/** A lifted override counts too: without it, a peer could bring the earlier drain back. */
function kindOf({ override }: InstanceRecord): 'plain' | 'overridden' {
  return override === null ? 'plain' : 'overridden'
}

function bytesOf<Item>(queues: readonly SizedQueue<Item>[]): number {
  let bytes = 0
  for (const queue of queues) bytes += queue.bytes
  return bytes
}

/** Frees `bytes` by removing the oldest items of the largest queue. Calls `drop` before each removal. */
function shrinkLargest<Item>(
  queues: readonly SizedQueue<Item>[],
  bytes: number,
  drop: (item: Item) => void,
): void {
  const keptBytes = Math.max(0, bytesOf(queues) - bytes)
  while (bytesOf(queues) > keptBytes) {
    const largest = queues.reduce((one, other) => (other.bytes > one.bytes ? other : one))
    // In steps, since another queue may become the largest.
    const stepBytes = Math.min(bytesOf(queues) - keptBytes, largest.bytes / 8)
    for (const item of largest.oldest(stepBytes)) {
      drop(item)
      largest.delete(item)
    }
  }
}

export function ownTombstones(
  options: PlaneOptions,
  reactions: Pick<TombstonesOptions<Entry>, 'drop' | 'beforeContentDrop'>,
): Tombstones {
  const losses = new EarlyLossLog(options)
  return new Tombstones({
    countMax: options.limits.tombstonesMax,
    maxBytes: shareBytes(options, 'tombstones'),
    contentsMaxBytes: shareBytes(options, 'tombstoneContents'),
    drop: (entry) => {
      losses.beforeDrop(entry)
      reactions.drop(entry)
    },
    beforeContentDrop: (entry) => {
      losses.beforeContentDrop(entry)
      reactions.beforeContentDrop?.(entry)
    },
  })
}

export function remoteTombstones(options: PlaneOptions): Tombstones<RemoteEntry> {
  return new Tombstones({
    countMax: options.limits.tombstonesMax,
    maxBytes: shareBytes(options, 'remoteTombstones'),
    contentsMaxBytes: shareBytes(options, 'remoteContents'),
    drop: (remote) => remote.replica.drop(remote),
  })
}

/**
 * Whether the content may affect a later write: it has the edits of an operator for a client that
 * returns, the revision of a persistent instance, or the origin of an override of an earlier release.
 */
function hasState({ content, override }: InstanceRecord): boolean {
  return override !== null || content?.clientValues !== '' || content.persistence !== null
}

/**
 * Drops the content of a tombstone. Neither clients nor digests see that content, so this does not
 * count as a change.
 */
export function dropContent(entry: Entry): void {
  const { life, override } = entry.record
  entry.record = { life, content: null, override }
  if (entry instanceof RemoteEntry) entry.copy = { ...entry.copy, record: entry.record }
}
