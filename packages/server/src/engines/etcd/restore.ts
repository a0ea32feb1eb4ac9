/**
 * Writes the restored content alongside the current content, as the next generation, and then
 * activates it by changing one key. Until then, readers see no change. The sweeper removes whatever
 * a failed restore leaves behind.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { hasCode, type RegistryError } from '@rollcall/protocol/errors'
import { chunksOf, invariant, start, type Clock } from '@rollcall/runtime'
import { unavailable, restoreCancelled } from '../../catalog/engine/refusals.ts'
import { RestoreCheck, type RestoredEntry } from '../../catalog/engine/restore-check.ts'
import type { Restorable } from '../../catalog/engine.ts'
import type { EtcdClient } from './client/etcd-client.ts'
import { EtcdFailure, outcomeUnknown } from './client/etcd-failure.ts'
import { isActive } from './commits/compare-request.ts'
import { decodeGeneration, encodeGeneration, toLogical, type Generation } from './generation.ts'
import { etcdLease } from './keyspace.ts'
import { etcdSecondsOf, type Expirer } from './leases/lease-margin.ts'
import { encodeLeaseRecord } from './leases/lease-record.ts'
import type { RequestOp } from './client/messages.ts'
import { METHODS } from './client/methods.ts'
import { nest } from './commits/nest.ts'
import type { Reader } from './reader.ts'
import { endLease } from './leases/lease-calls.ts'
import type { RestoreLock } from './restore-lock.ts'
import type { LocalState } from './local-state.ts'

/** Limits of one transaction. */
const SLICE = { puts: 2_000, bytes: 512 * 1_024 }
const NEST_WITHIN = 126
/** How long a step is retried while members fail. */
const STEP_WITHIN_MS = 15_000
const STEP_MS = 5_000
const RETRY_AFTER_MS = 200
const GRANTS_AT_ONCE = 50

export interface RestoreOptions {
  readonly client: EtcdClient
  readonly local: LocalState
  readonly reader: Reader
  readonly lock: RestoreLock
  /** The number of the new generation, which etcd does not contain yet. */
  readonly number: number
  readonly source: Restorable
  readonly clock: Clock
  readonly signal: AbortSignal
  readonly expirer: Expirer
  /** Renews a lease by its id in etcd. */
  readonly renew: (lease: string) => Promise<unknown>
}

export interface RestoredGeneration {
  /** The new active generation. */
  readonly generation: Generation
  /** The etcd revision at which the restore began. */
  readonly begunAt: number
}

/** Rejects as `Engine.restore`. */
export async function restoreInto(options: RestoreOptions): Promise<RestoredGeneration> {
  const { local, source, clock, number, renew } = options
  const check = new RestoreCheck(source)
  // Checks the revisions of the source before it writes anything.
  check.revisionAfter(local.generation.base)
  const leases = check.leases.map(({ id }) => etcdLease(number, id))
  const renewAll = async () => {
    await Promise.allSettled(leases.map(renew))
  }
  const shortestMs = Math.min(...check.leases.map(({ ttlMs }) => ttlMs))
  await using _keeping = start({
    run: async (stop) => {
      if (leases.length === 0) return
      while (await clock.sleep(shortestMs / 3, stop)) await renewAll()
    },
  })
  const restored = await new Restore(options, check).run()
  // The leases are now active, so they get their full ttl.
  await renewAll()
  return restored
}

class Restore {
  readonly #options: RestoreOptions
  readonly #check: RestoreCheck
  #digest = new ContentDigest()
  #puts: RequestOp[] = []
  #bytes = 0

  constructor(options: RestoreOptions, check: RestoreCheck) {
    this.#options = options
    this.#check = check
  }

  async run(): Promise<RestoredGeneration> {
    const begunAt = await this.#revision()
    await this.#grantLeases()
    for (const part of this.#check.parts()) {
      this.#digest = new ContentDigest()
      for await (const page of part.pages()) {
        for (const entry of page) {
          this.#checkGoing()
          this.#check.entry(entry)
          await this.#add(entry)
        }
      }
      await this.#flush()
      await this.#readBack(part.prefix)
    }
    this.#checkGoing()
    return { begunAt, generation: await this.#switch(begunAt) }
  }

  async #grantLeases(): Promise<void> {
    const { number, local, expirer } = this.#options
    const { leases } = this.#check
    for (const some of chunksOf(leases, GRANTS_AT_ONCE)) {
      this.#checkGoing()
      const grants = some.map(({ id, ttlMs }) => ({
        ID: etcdLease(number, id),
        TTL: etcdSecondsOf(ttlMs, expirer),
      }))
      await Promise.all(grants.map((grant) => this.#grant(grant)))
      for (const { id, ttlMs } of some) {
        const key = local.keyspace.lease(number, id)
        const value = encodeLeaseRecord({ ttlMs, phase: 'live' })
        await this.#put({ key, value, lease: etcdLease(number, id) })
      }
    }
  }

  /** A lease of an earlier failed restore may have another ttl, so it is replaced. */
  async #grant(grant: { readonly ID: string; readonly TTL: number }): Promise<void> {
    const { client } = this.#options
    let isAsked = false
    await this.#retry(async () => {
      try {
        await client.call(METHODS.grant, grant)
      } catch (error) {
        const exists = error instanceof EtcdFailure && error.kind === 'lease_exists'
        if (exists && isAsked) return
        isAsked = true
        if (!exists) throw error
        await endLease(client, grant.ID)
        await client.call(METHODS.grant, grant)
      }
    })
  }

  async #add({ key, value, lease }: RestoredEntry): Promise<void> {
    const { number, local } = this.#options
    const stored = local.keyspace.entry(number, key)
    this.#digest.add(stored, value)
    await this.#put({ key: stored, value, lease: lease === 0 ? '0' : etcdLease(number, lease) })
  }

  async #put(put: { key: Buffer; value: Uint8Array; lease: string }): Promise<void> {
    const bytes = put.key.length + put.value.byteLength
    // One entry can be larger than a slice, and etcd accepts 1.5 MiB.
    if (this.#puts.length > 0 && this.#bytes + bytes > SLICE.bytes) await this.#flush()
    this.#puts.push({ request_put: put })
    this.#bytes += bytes
    if (this.#puts.length >= SLICE.puts || this.#bytes >= SLICE.bytes) await this.#flush()
  }

  async #flush(): Promise<void> {
    const nested = nest(this.#puts, NEST_WITHIN)
    invariant(nested !== undefined, 'a slice fits into one transaction')
    this.#puts = []
    this.#bytes = 0
    const { client, lock } = this.#options
    const request = { compare: [lock.isMine], success: nested.operations }
    const { succeeded } = await this.#retry(() => client.call(METHODS.txn, request, STEP_MS))
    if (!succeeded) throw lockLost()
  }

  /** Compares the content below a prefix with the part of the source that was just written. */
  async #readBack(prefix: string): Promise<void> {
    const { number, local, reader } = this.#options
    const there = new ContentDigest()
    const revision = await this.#revision()
    for await (const chunk of reader.chunks(local.keyspace.below(number, prefix), { revision })) {
      this.#checkGoing()
      for (const { key, value } of chunk) there.add(key, value)
    }
    if (there.sum() === this.#digest.sum()) return
    throw unavailable(
      'etcd returned different data from what was written, so the restore was cancelled; nothing was changed. Check the disks of etcd.',
      'damaged',
    )
  }

  async #switch(before: number): Promise<Generation> {
    const { client, number, local, lock } = this.#options
    const { place } = local
    const base = this.#check.revisionAfter(toLogical(place.generation, before)) - before
    const key = local.keyspace.generation
    const request = {
      compare: [isActive(place), lock.isMine],
      success: [{ request_put: { key, value: encodeGeneration({ number, base }) } }],
    }
    let refusal: unknown
    try {
      const put = () => client.call(METHODS.txn, request)
      const { succeeded, header } = await this.#retry(put, switchUnknown)
      if (succeeded) return { number, base, modRevision: Number(header?.revision) }
      refusal = lockLost()
    } catch (error) {
      if (!hasCode(error, 'engine_full')) throw error
      refusal = error
    }
    const { kvs } = await client.read(METHODS.range, { key })
    const found = kvs[0] && decodeGeneration(kvs[0])
    // The switch happened anyway: either an earlier attempt succeeded and its response was lost, or
    // this attempt was executed although it exceeded the quota.
    if (found?.number === number) return found
    throw refusal
  }

  async #revision(): Promise<number> {
    const { reader } = this.#options
    return (await reader.now(({ keyspace }) => ({ key: keyspace.restore }))).revision
  }

  #checkGoing(): void {
    if (this.#options.signal.aborted) throw restoreCancelled()
  }

  /**
   * Retries a step that is safe to repeat. After a time-out, throws `lost()` if the step may have
   * been executed.
   */
  async #retry<T>(step: () => Promise<T>, lost?: () => RegistryError): Promise<T> {
    const { clock, signal } = this.#options
    const giveUpMs = clock.monotonicMs() + STEP_WITHIN_MS
    let mayBeDone = false
    for (;;) {
      try {
        return await step()
      } catch (error) {
        if (!(error instanceof EtcdFailure)) throw error
        mayBeDone ||= error.kind === 'no_answer'
        const mayRetry = error.kind === 'no_answer' || error.kind === 'busy'
        const hasTime = clock.monotonicMs() < giveUpMs
        if (mayRetry && hasTime && (await clock.sleep(RETRY_AFTER_MS, signal))) continue
        if (mayBeDone && lost) throw lost()
        throw error.kind === 'lease_missing' ? leaseEnded() : error.refusal()
      }
    }
  }
}

/** A digest of keys and values in order. */
class ContentDigest {
  readonly #hash = createHash('sha256')
  #count = 0

  add(key: Buffer, value: Uint8Array): void {
    this.#hash.update(`${key.length}:${value.byteLength}:`).update(key).update(value)
    this.#count += 1
  }

  sum(): string {
    return `${this.#count}:${this.#hash.copy().digest('hex')}`
  }
}

function lockLost(): RegistryError {
  const message = 'Another restore started while this one was stalled; nothing was changed.'
  return unavailable(message, 'restoring')
}

function leaseEnded(): RegistryError {
  const message = 'A lease ended during the restore; nothing was changed. Try again.'
  return unavailable(message, 'lease_ended')
}

function switchUnknown(): RegistryError {
  return outcomeUnknown(
    'etcd did not answer the last step of the restore; check which content is active.',
  )
}
