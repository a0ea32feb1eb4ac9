/**
 * What a node has seen of the history of one generation, and which answers of etcd contradict it.
 * All revisions are those of etcd. Pure.
 *
 * @module
 */

import { EVENT, type EtcdKeyValue, type WatchResponse } from '../client/messages.ts'
import { isAfter, type Generation } from '../generation.ts'

type WatchedEvent = WatchResponse['events'][number]

/** A state of etcd. No later state has a lower value in any field. */
export interface HistoryPoint {
  readonly generation: Generation
  readonly revision: number
  /** The revision of the last put of this node's lane, or 0. */
  readonly laneRevision: number
}

export class SeenHistory {
  readonly generation: Generation
  /** Whether it is certain that etcd has lost a part of this history. */
  isLost = false
  #revision: number
  #laneRevision = 0
  #lastPut: WatchedEvent | undefined
  #lastDelete: WatchedEvent | undefined

  constructor(generation: Generation) {
    this.generation = generation
    this.#revision = generation.modRevision
  }

  /** Only the answer to a request that is sent later can be compared with this point. */
  get point(): HistoryPoint {
    const { generation } = this
    return { generation, revision: this.#revision, laneRevision: this.#laneRevision }
  }

  /** Changes that reveal a rollback even after other writers have used their revisions again. */
  get witnesses(): WatchedEvent[] {
    return [this.#lastPut, this.#lastDelete].filter((event) => event !== undefined)
  }

  noteRevision(revision: number): void {
    if (revision > this.#revision) this.#revision = revision
  }

  noteLane(revision: number): void {
    this.#laneRevision = revision
    this.noteRevision(revision)
  }

  noteEvent(event: WatchedEvent): void {
    if (event.type === EVENT.put) this.#lastPut = event
    else this.#lastDelete = event
    this.noteRevision(Number(event.kv.mod_revision))
  }
}

export function isBehind(found: HistoryPoint, seen: HistoryPoint): boolean {
  return (
    isAfter(seen.generation, found.generation) ||
    found.revision < seen.revision ||
    found.laneRevision < seen.laneRevision
  )
}

/** Whether an event has happened. `stored` is its key, as read at the revision of the event. */
export function hasHappened({ type, kv }: WatchedEvent, stored: EtcdKeyValue | undefined): boolean {
  if (type !== EVENT.put) return stored === undefined
  return stored?.mod_revision === kv.mod_revision && stored.value.equals(kv.value)
}
