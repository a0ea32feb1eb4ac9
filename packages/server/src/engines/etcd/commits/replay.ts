/**
 * Reconstructs the results of a batch whose response was lost. The lane shows the revision at which
 * the batch was executed, and etcd still has the content from before that revision. So the engine
 * evaluates the commits again on that content, using the rules that all engines share.
 *
 * @module
 */

import { chunksOf } from '@rollcall/runtime'
import { decide, type Content, type KeyHead } from '../../../catalog/engine/decide.ts'
import type { Commit, CommitResult, KeyValue } from '../../../catalog/engine.ts'
import { entryOf } from '../reader.ts'
import { leasesOf } from './commit-request.ts'
import type { EtcdClient } from '../client/etcd-client.ts'
import { footprintOf } from './footprint.ts'
import { toLogical, type ContentLocation } from '../generation.ts'
import type { EtcdKeyValue, RangeRequest } from '../client/messages.ts'
import { METHODS } from '../client/methods.ts'

/** Ranges in one request. */
const TOGETHER = 100

/** The content at one revision of etcd. */
export class PastContent implements Content {
  readonly revision: number
  readonly #entries = new Map<string, KeyValue>()
  readonly #below = new Map<string, readonly KeyHead[]>()
  readonly #leases = new Set<number>()

  private constructor(revision: number) {
    this.revision = revision
  }

  /**
   * Reads all keys that the commits use, at the revision before the one that executed them. Rejects
   * with `compacted` if etcd no longer has that revision.
   */
  static async before(
    etcdRevision: number,
    commits: readonly Commit[],
    { client, place }: { readonly client: EtcdClient; readonly place: ContentLocation },
  ): Promise<PastContent> {
    const { keyspace, generation } = place
    const content = new PastContent(toLogical(generation, etcdRevision) - 1)
    const looks: Look[] = []
    for (const commit of commits) {
      const { reads, writes } = footprintOf(commit)
      for (const key of new Set([...reads.keys, ...writes.keys])) {
        const look = { key: keyspace.entry(generation.number, key) }
        looks.push([look, ([entry]) => entry && content.#entries.set(key, entryOf(place, entry))])
      }
      for (const prefix of new Set([...reads.prefixes, ...writes.prefixes])) {
        const look = { ...keyspace.below(generation.number, prefix), keys_only: true }
        const heads = (stored: readonly EtcdKeyValue[]) => stored.map((one) => entryOf(place, one))
        looks.push([look, (stored) => content.#below.set(prefix, heads(stored))])
      }
      for (const id of leasesOf([...commit.then, ...(commit.otherwise ?? [])])) {
        const look = { key: keyspace.lease(generation.number, id) }
        looks.push([look, ([stored]) => stored && content.#leases.add(id)])
      }
    }
    for (const some of chunksOf(looks, TOGETHER)) {
      await lookAt(client, some, etcdRevision - 1)
    }
    return content
  }

  /** Throws like `decide`. */
  judge(commit: Commit): CommitResult {
    const { succeeded, results } = decide(commit, this)
    return { revision: this.revision + 1, succeeded, results }
  }

  get(key: string): KeyValue | undefined {
    return this.#entries.get(key)
  }

  head(key: string): KeyHead | undefined {
    return this.#entries.get(key)
  }

  below(prefix: string): readonly KeyHead[] {
    return this.#below.get(prefix) ?? []
  }

  hasLease(id: number): boolean {
    return this.#leases.has(id)
  }

  /** Always 0, because the limit on keys per lease was checked before the batch was sent. */
  leaseKeys(): number {
    return 0
  }
}

type Look = readonly [RangeRequest, (stored: readonly EtcdKeyValue[]) => void]

async function lookAt(client: EtcdClient, looks: readonly Look[], revision: number): Promise<void> {
  const success = looks.map(([range]) => ({ request_range: { ...range, revision } }))
  const { responses } = await client.read(METHODS.txn, { compare: [], success })
  for (const [at, [, keep]] of looks.entries()) keep(responses[at]?.response_range?.kvs ?? [])
}
