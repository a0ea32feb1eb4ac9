/**
 * Implements the engine's watch with etcd watches. After a failure, the watch resumes at the next
 * revision, on another member if possible.
 *
 * The watch covers all keys of the catalog, not only the content. A revision that changed only a
 * lane or another generation therefore arrives as a batch without changes. Callers that wait for
 * that revision need such a batch.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import type { Batch, Change } from '../../catalog/engine.ts'
import { shuttingDown } from '../../catalog/engine/refusals.ts'
import type { DeliveryProgress } from './delivered.ts'
import { EtcdFailure } from './client/etcd-failure.ts'
import {
  decodeGeneration,
  generationChanged,
  toEntry,
  toLogical,
  type ContentLocation,
} from './generation.ts'
import { EVENT, type WatchResponse } from './client/messages.ts'
import type { EtcdParts } from './local-state.ts'
import { watchStream } from './watch-stream.ts'

/** Failures in a row before the watch ends with an error. */
const TRIES = 3
const RETRY_AFTER_MS = 100

export interface WatcherOptions extends EtcdParts {
  readonly delivered: DeliveryProgress
  /** Aborts when the engine closes. */
  readonly closing: AbortSignal
}

export class Watcher {
  readonly #options: WatcherOptions

  constructor(options: WatcherOptions) {
    this.#options = options
  }

  /** See `Engine.watch`. Follows the generation that is active at the call. */
  watch(fromRevision: number, signal: AbortSignal): AsyncIterable<readonly Batch[]> {
    const { local } = this.#options
    return this.#follow(local.isOpen ? local.place : undefined, { fromRevision, signal })
  }

  async *#follow(
    begun: ContentLocation | undefined,
    { fromRevision, signal }: { readonly fromRevision: number; readonly signal: AbortSignal },
  ): AsyncGenerator<readonly Batch[]> {
    const { local, delivered, clock, closing } = this.#options
    if (!begun) await local.ensure()
    const place = begun ?? local.place
    const { generation } = place
    if (generation.base > 0 && fromRevision <= toLogical(generation, generation.modRevision)) {
      throw compacted(fromRevision)
    }
    let next = Math.max(fromRevision - generation.base, 1)
    // The caller has already read the content as of the previous revision.
    if (local.generation === generation) delivered.record(next - 1, next - 1)
    let failures = 0
    while (!signal.aborted) {
      if (closing.aborted) throw shuttingDown()
      await local.rollbacks?.verify()
      if (local.generation !== generation) throw generationChanged()
      try {
        const start = { ...local.keyspace.whole, start_revision: next }
        for await (const response of watchStream(this.#options, start, [signal, closing])) {
          if (local.generation !== generation) throw generationChanged()
          failures = 0
          const batches = this.#batchesOf(place, response, next)
          const last = batches.at(-1)
          if (!last) continue
          next = last.revision - generation.base + 1
          yield batches
          if (local.generation !== generation) throw generationChanged()
        }
      } catch (error) {
        if (!(error instanceof EtcdFailure)) throw error
        if (error.kind === 'compacted') throw compacted(fromRevision)
        failures += 1
        const mayRetry = error.isPassing || error.kind === 'token_refused'
        if (!mayRetry || failures === TRIES) throw error.refusal()
        await clock.sleep(RETRY_AFTER_MS * failures, signal)
      }
    }
  }

  /**
   * Converts the events from etcd revision `from` onwards into batches. Each response contains
   * whole revisions, because the engine does not request fragments. Before etcd 3.5.22 and 3.6.2, a
   * member that catches up from a snapshot also sends older revisions, which are skipped.
   */
  #batchesOf(place: ContentLocation, { events }: WatchResponse, from: number): readonly Batch[] {
    const { local, delivered } = this.#options
    const { keyspace, generation } = place
    let previous = from - 1
    const batches: { revision: number; changes: Change[] }[] = []
    for (const event of events) {
      const { type, kv } = event
      const etcdRevision = Number(kv.mod_revision)
      if (etcdRevision < from) continue
      delivered.record(etcdRevision, previous)
      local.rollbacks?.seen?.noteEvent(event)
      previous = etcdRevision
      const revision = toLogical(generation, kv.mod_revision)
      // The caller may have read the content from a damaged member, so it must read it again.
      if (keyspace.damaged.equals(kv.key)) throw compacted(revision)
      let batch = batches.at(-1)
      if (batch?.revision !== revision) {
        // Omit a batch without changes if another one follows.
        if (batch?.changes.length === 0) batches.pop()
        batch = { revision, changes: [] }
        batches.push(batch)
      }
      if (type === EVENT.put && keyspace.generation.equals(kv.key)) {
        local.adopt(decodeGeneration(kv))
        break
      }
      const key = keyspace.keyOf(generation.number, kv.key)
      if (key === undefined) continue
      const isPut = type === EVENT.put
      batch.changes.push(
        isPut ? { kind: 'put', entry: toEntry(generation, key, kv) } : { kind: 'delete', key },
      )
    }
    return batches
  }
}

function compacted(revision: number): RegistryError {
  const message = `The changes from revision ${revision} on are no longer available; read the current state and watch from there.`
  return new RegistryError('compacted', message, { details: { revision } })
}
