/**
 * Reads one generation at one revision.
 *
 * @module
 */

import { hasCode } from '@rollcall/protocol/errors'
import { checkRange, snapshotPages, takePage } from '../../catalog/engine/page.ts'
import { RANGE_BYTES } from '../../catalog/engine/limits.ts'
import type { KeyValue, Lease, Range, RangeQuery, Snapshot } from '../../catalog/engine.ts'
import { ChunkSize, FIRST_CHUNK } from './chunk-size.ts'
import type { EtcdClient } from './client/etcd-client.ts'
import { isActive } from './commits/compare-request.ts'
import { toEntry, toLogical, type ContentLocation } from './generation.ts'
import type {
  EtcdKeyValue,
  KeySpan,
  RangeRequest,
  RangeResponse,
  TxnResponse,
} from './client/messages.ts'
import { METHODS, type Method } from './client/methods.ts'
import type { LocalState } from './local-state.ts'

/** Longer than the timeout of a commit, because a chunk can contain megabytes. */
const CHUNK_MS = 5_000
/**
 * The timeout for the first chunk. That chunk is small, so a missing majority can be reported
 * early.
 */
const NOW_MS = 1_000
/** As the revision of a request, selects the newest revision. */
const NEWEST = 0

interface Found {
  readonly response: RangeResponse
  /** The generation and the etcd revision that were read. */
  readonly place: ContentLocation
  readonly revision: number
}

interface Newest extends Pick<Found, 'place' | 'revision'> {
  /** Whether the active generation or a lane was written at this revision. */
  readonly isOurs: boolean
}

export interface ReaderOptions {
  readonly client: Pick<EtcdClient, 'read'>
  readonly local: LocalState
}

export class Reader {
  readonly #options: ReaderOptions

  constructor(options: ReaderOptions) {
    this.#options = options
  }

  /** A linearizable read of the generation that is active at that time. */
  async now(spanIn: (place: ContentLocation) => RangeRequest): Promise<Found> {
    const { local } = this.#options
    for (;;) {
      if (!local.isOpen) await local.ensure()
      const { place } = local
      const answer = await this.#readNow(METHODS.txn, {
        compare: [isActive(place)],
        success: [{ request_range: spanIn(place) }],
        failure: [{ request_range: { key: place.keyspace.generation } }],
      })
      if (!answer) continue
      const { header, succeeded, responses } = answer
      const response = responses[0]?.response_range
      if (succeeded && response) return { response, place, revision: Number(header?.revision) }
      local.found(response?.kvs[0], place.generation)
    }
  }

  /** Returns etcd's newest revision, using a cheaper request than `now` does. */
  async newest(): Promise<Newest> {
    const { local } = this.#options
    for (;;) {
      if (!local.isOpen) await local.ensure()
      const { place } = local
      const { keyspace, generation } = place
      const request = { ...keyspace.state, keys_only: true }
      const answer = await this.#readNow(METHODS.range, request)
      if (!answer) continue
      const { header, kvs } = answer
      const [active] = kvs
      const isKnown =
        active?.key.equals(keyspace.generation) === true &&
        Number(active.mod_revision) === generation.modRevision
      if (isKnown) {
        const isOurs = kvs.some(({ mod_revision }) => mod_revision === header?.revision)
        return { place, revision: Number(header?.revision), isOurs }
      }
      // Adopts the generation that is active now.
      await this.now(() => ({ key: keyspace.generation, count_only: true }))
    }
  }

  async range(query: RangeQuery): Promise<Range> {
    checkRange(query)
    const { prefix, after, limit } = query
    const spanIn = ({ keyspace, generation }: ContentLocation): KeySpan => {
      const span = keyspace.below(generation.number, prefix)
      if (after === undefined) return span
      const next = Buffer.concat([keyspace.entry(generation.number, after), Buffer.from([0])])
      return { ...span, key: Buffer.compare(next, span.key) > 0 ? next : span.key }
    }
    const first = await this.now((place) => ({
      ...spanIn(place),
      limit: Math.min(FIRST_CHUNK, limit + 1),
    }))
    const { place, revision } = first
    const chunks = this.#chunksOf({ ...spanIn(place), revision }, first.response)
    const entries = await collect(place, chunks, limit)
    return { ...takePage(entries, limit), revision: toLogical(place.generation, revision) }
  }

  /** Reads all keys in a span at a revision of etcd, in chunks. Rejects with `compacted`. */
  async *chunks(
    span: KeySpan,
    { revision, keysOnly = false }: { readonly revision: number; readonly keysOnly?: boolean },
  ): AsyncGenerator<readonly EtcdKeyValue[]> {
    yield* this.#chunksOf({ ...span, revision, keys_only: keysOnly })
  }

  /** Lists the current keys in a span, in chunks that may have different revisions. */
  keysIn(span: KeySpan): AsyncIterable<readonly EtcdKeyValue[]> {
    return this.chunks(span, { revision: NEWEST, keysOnly: true })
  }

  /**
   * Counts the revisions after the given etcd revision that wrote keys which still exist. Deletes
   * and overwritten puts leave no trace, so they are not counted. The generation must be inactive.
   */
  async putsSince({ keyspace, generation }: ContentLocation, revision: number): Promise<number> {
    const span = keyspace.below(generation.number, '')
    const revisions = new Set<number>()
    // With a filter by revision, etcd would read the whole content for one response.
    for await (const chunk of this.keysIn(span)) {
      for (const { mod_revision } of chunk) {
        if (Number(mod_revision) > revision) revisions.add(Number(mod_revision))
      }
    }
    return revisions.size
  }

  async snapshot(): Promise<Snapshot> {
    const { place, revision } = await this.now(({ keyspace, generation }) => ({
      ...keyspace.leases(generation.number),
      count_only: true,
    }))
    return await this.snapshotAt(place, revision)
  }

  /** Takes a snapshot at an etcd revision at which the generation of `place` was active. */
  async snapshotAt(place: ContentLocation, revision: number): Promise<Snapshot> {
    const { keyspace, generation } = place
    const leases: Lease[] = []
    for await (const chunk of this.chunks(keyspace.leases(generation.number), { revision })) {
      for (const { key, value } of chunk) {
        leases.push({ id: keyspace.leaseOf(generation.number, key), ttlMs: Number(value) })
      }
    }
    const content = keyspace.below(generation.number, '')
    const chunks = () => this.chunks(content, { revision })
    return {
      revision: toLogical(generation, revision),
      generation: generation.number,
      leases,
      async *pages() {
        for await (const chunk of chunks()) {
          yield* snapshotPages(chunk.map((stored) => entryOf(place, stored)))
        }
      },
      async [Symbol.asyncDispose]() {},
    }
  }

  /** Returns undefined if the read must be repeated in a new generation. */
  #readNow<Request, Response extends RangeResponse | TxnResponse>(
    method: Method<Request, Response>,
    request: Request,
  ): Promise<Response | undefined> {
    const { client, local } = this.#options
    const send = (): Promise<Response> => client.read(method, request, NOW_MS)
    return local.rollbacks ? local.rollbacks.read(send) : send()
  }

  /** `first` is the first chunk, if the caller has already read it. */
  async *#chunksOf(
    request: RangeRequest,
    first?: RangeResponse,
  ): AsyncGenerator<readonly EtcdKeyValue[]> {
    const size = new ChunkSize()
    let chunk = first ?? (await this.#readChunk(request, size))
    for (;;) {
      if (chunk.kvs.length > 0) yield chunk.kvs
      const last = chunk.kvs.at(-1)
      if (!chunk.more || !last) return
      const key = Buffer.concat([last.key, Buffer.from([0])])
      size.received({ entries: chunk.kvs.length, bytes: bytesOf(chunk.kvs) })
      chunk = await this.#readChunk({ ...request, key }, size)
    }
  }

  async #readChunk(request: RangeRequest, size: ChunkSize): Promise<RangeResponse> {
    const { client } = this.#options
    for (;;) {
      try {
        return await client.read(METHODS.range, { ...request, limit: size.limit }, CHUNK_MS)
      } catch (error) {
        const isUnanswered =
          hasCode(error, 'unavailable') && error.details['reason'] === 'no_answer'
        if (!isUnanswered || !size.shrink()) throw error
      }
    }
  }
}

/** Collects a page and, if possible, one more entry, which shows that more follow. */
async function collect(
  place: ContentLocation,
  chunks: AsyncIterable<readonly EtcdKeyValue[]>,
  limit: number,
): Promise<KeyValue[]> {
  const entries: KeyValue[] = []
  let bytes = 0
  for await (const chunk of chunks) {
    for (const stored of chunk) {
      const entry = entryOf(place, stored)
      entries.push(entry)
      if (entries.length > limit || bytes >= RANGE_BYTES) return entries
      bytes += entry.key.length + entry.value.byteLength
    }
  }
  return entries
}

function bytesOf(kvs: readonly EtcdKeyValue[]): number {
  return kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0)
}

export function entryOf(place: ContentLocation, stored: EtcdKeyValue): KeyValue {
  const key = place.keyspace.keyOf(place.generation.number, stored.key)
  return toEntry(place.generation, key ?? '', stored)
}
