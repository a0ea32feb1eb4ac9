/**
 * Reads with a majority (a quorum read) which leases exist, and in which leader term.
 *
 * A successful renewal does not prove that a lease exists. A leader that is cut off keeps renewing
 * leases until it notices. A new leader renews leases that its predecessor has revoked, until it
 * has read the revocation. A later quorum read in the same term rules out both cases.
 *
 * @module
 */

import { chunksOf, invariant } from '@rollcall/runtime'
import { SharedQuestion } from '../../../catalog/engine/shared-question.ts'
import type { EtcdClient } from '../client/etcd-client.ts'
import { METHODS } from '../client/methods.ts'
import type { EtcdParts } from '../local-state.ts'
import type { RecordReading } from './expiry-rules.ts'
import { decodeLeaseRecord } from './lease-record.ts'

/** Keys in one request. */
const TOGETHER = 100
const REQUESTS_AT_ONCE = 8
/** The timeout of a read, which is shorter than most ttls. */
const READ_WITHIN_MS = 1_000

type Lookup = (record: Buffer) => RecordReading | undefined

/** Concurrent callers share one read. */
export class LeaseReader {
  readonly #client: EtcdClient
  readonly #question: SharedQuestion<Lookup>
  /** The records for the next read. */
  #records = new Map<string, Buffer>()

  constructor({ client, clock }: EtcdParts) {
    this.#client = client
    this.#question = new SharedQuestion(() => this.#ask(), clock)
  }

  /**
   * Reads the record of a lease, with a read that starts after this call. Returns undefined if the
   * lease has ended. Rejects with a `RegistryError`.
   */
  async read(record: Buffer): Promise<RecordReading | undefined> {
    this.#records.set(record.toString(), record)
    const lookup = await this.#question.ask()
    return lookup(record)
  }

  async #ask(): Promise<Lookup> {
    const records = this.#records
    this.#records = new Map()
    const all = [...records.values()]
    const seen = new Map<string, RecordReading | null>()
    const readInto = async (keys: readonly Buffer[]): Promise<void> => {
      const success = keys.map((key) => ({ request_range: { key } }))
      const request = { compare: [], success }
      const { header, responses } = await this.#client.read(METHODS.txn, request, READ_WITHIN_MS)
      const { raft_term: term = '', member_id: member = '' } = header ?? {}
      for (const [at, key] of keys.entries()) {
        const stored = responses[at]?.response_range?.kvs[0]
        seen.set(key.toString(), stored ? { term, member, ...decodeLeaseRecord(stored) } : null)
      }
    }
    for (const requests of chunksOf([...chunksOf(all, TOGETHER)], REQUESTS_AT_ONCE)) {
      await Promise.all(requests.map(readInto))
    }
    return (record) => {
      const found = seen.get(record.toString())
      invariant(found !== undefined, 'a shared read contains the records of all callers')
      return found ?? undefined
    }
  }
}
