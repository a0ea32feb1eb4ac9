import { removeFrom } from '@rollcall/runtime'
import type { KeyValue } from '../engine.ts'
import { LINE_FEED } from '../engine/json-value.ts'
import { compareKeys } from '../engine/key-order.ts'
import { parseCandidacyKey } from '../key-schema.ts'
import { OrderedMap } from '../collections/ordered-map.ts'
import type { Reducer } from '../view/reducer.ts'

/** A candidate in the queue of an election. */
export interface Candidacy {
  readonly candidate: string
  /**
   * The revision that created the candidacy. It is the fencing token, and defines the place in the
   * queue.
   */
  readonly token: number
  /** The revision of the last change of its value. */
  readonly modRevision: number
  /** When the candidate joined the queue. */
  readonly sinceMs: number
  readonly value: Uint8Array
  readonly lease: number
}

/** Encodes the stored value of a candidacy: a line with the time, then the bytes of the candidate. */
export function encodeCandidacy({ sinceMs, value }: Pick<Candidacy, 'sinceMs' | 'value'>): Buffer {
  return Buffer.concat([Buffer.from(`${sinceMs}\n`), value])
}

function decodeCandidacy(stored: Uint8Array): Pick<Candidacy, 'sinceMs' | 'value'> {
  const end = stored.indexOf(LINE_FEED)
  const sinceMs = Number(Buffer.from(stored.subarray(0, end)).toString())
  return { sinceMs, value: stored.subarray(end + 1) }
}

/** The candidates of each election, sorted by token. The first one is the leader. */
export class ElectionTable implements Reducer {
  readonly #queues = new OrderedMap<string, Queue>(undefined, compareKeys)
  /** The stored keys of the candidacies under each lease. */
  readonly #byLease = new Map<number, Set<string>>()

  put(entry: KeyValue): void {
    const key = parseCandidacyKey(entry.key)
    if (!key) return
    const queue = this.#queues.get(key.name) ?? new Queue()
    if (queue.size === 0) this.#queues.set(key.name, queue)
    const { createRevision: token, modRevision, value, lease } = entry
    const { candidate } = key
    this.#unlist(entry.key, queue.get(candidate))
    this.#byLease.set(lease, (this.#byLease.get(lease) ?? new Set()).add(entry.key))
    queue.put({ candidate, token, modRevision, lease, ...decodeCandidacy(value) })
  }

  delete(stored: string): void {
    const key = parseCandidacyKey(stored)
    if (!key) return
    this.#unlist(stored, this.#queues.get(key.name)?.get(key.candidate))
    removeFrom(this.#queues, key.name, key.candidate)
  }

  candidacy(name: string, candidate: string): Candidacy | undefined {
    return this.#queues.get(name)?.get(candidate)
  }

  queue(name: string): readonly Candidacy[] {
    return this.#queues.get(name)?.sorted() ?? []
  }

  /** Returns the elections and their queues, sorted by name and starting at `name`. */
  *from(name: string): Generator<readonly [string, readonly Candidacy[]], void, undefined> {
    for (const [found, queue] of this.#queues.entries(name)) yield [found, queue.sorted()]
  }

  /** Returns the names of the elections that have a candidacy attached to the lease. */
  under(lease: number): string[] {
    return [...(this.#byLease.get(lease) ?? [])].flatMap(
      (key) => parseCandidacyKey(key)?.name ?? [],
    )
  }

  #unlist(stored: string, candidacy: Candidacy | undefined): void {
    if (candidacy) removeFrom(this.#byLease, candidacy.lease, stored)
  }
}

class Queue {
  readonly #candidates = new Map<string, Candidacy>()
  /**
   * The cached queue order, reset by each change. Every request that waits for a lock reads the
   * order after each change.
   */
  #sorted: readonly Candidacy[] | undefined

  get size(): number {
    return this.#candidates.size
  }

  get(candidate: string): Candidacy | undefined {
    return this.#candidates.get(candidate)
  }

  put(candidacy: Candidacy): void {
    this.#candidates.set(candidacy.candidate, candidacy)
    this.#sorted = undefined
  }

  delete(candidate: string): void {
    this.#candidates.delete(candidate)
    this.#sorted = undefined
  }

  sorted(): readonly Candidacy[] {
    this.#sorted ??= [...this.#candidates.values()].sort((left, right) => left.token - right.token)
    return this.#sorted
  }
}
