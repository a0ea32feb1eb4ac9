/**
 * Digest sync (anti-entropy): two nodes compare the sums of their buckets, and exchange the records
 * of buckets that differ, page by page. Only the requester keeps state. In the first sync of a new
 * process, a copy of the peer's table (`copy/`) precedes the comparison.
 *
 * @module
 */

import type { InstanceKey } from '../record/instance-key.ts'
import { bucketOf, BUCKETS, recordHash } from '../table/digest.ts'
import { instanceKeyOf, type Entry } from '../table/entry.ts'
import { merge } from '../record/merge.ts'
import type { PlaneCore } from '../plane-core.ts'
import {
  PAGE_BUCKETS_MAX,
  PAGE_GROWTH,
  PAGE_RECORDS_MAX,
  RESTING_MS,
  SYNC_BUCKETS_MIN,
  SYNC_DEAD_MS,
  SYNC_RETRY_MAX_MS,
  SYNC_RETRY_MS,
} from './constants.ts'
import type {
  BucketsAnswerMessage,
  BucketsMessage,
  CopyMessage,
  CopyPageMessage,
  DigestAnswerMessage,
  DigestMessage,
  DirectMessage,
  PeerMemory,
  ShippedRecord,
} from './wire/messages.ts'
import { COPY_PEER_VERSION } from './wire/peer-version.ts'
import { CopySource } from './copy/copy-source.ts'
import { TableCopy } from './copy/table-copy.ts'
import { syncPageOf } from './sync-page.ts'
import type { Reception } from './receive.ts'

/** `failed`: the peer was lost, or did not answer in time. `unready`: the peer is booting. */
type SyncOutcome = 'equal' | 'repaired' | 'failed' | 'unready'

export interface SyncPort {
  readonly core: PlaneCore
  send(node: string, message: DirectMessage): void
  /** Merges a record of a sync with a node. */
  receive(record: ShippedRecord, node: string): Reception
  /** Called with the entries that a node lacked or had in a different state. */
  differed(node: string, entries: Iterable<Entry>): void
  /** Queues an entry for a peer with an older version of it. */
  queueFor(node: string, entry: Entry): void
  /** True while the table lacks the records of the peers or of the disk. */
  isBooting(): boolean
  memory(): PeerMemory
  /** Returns the nodes that this node reaches directly and whose changes it has all received. */
  direct(): readonly string[]
  /** How long to wait for an answer of a node. */
  resendMs(node: string): number
  /** See `Routes.versionTo`. */
  versionTo(node: string): number
  /** Called after each page of a sync, other than the last. */
  progressed(): void
  ended(sync: EndedSync): void
}

export interface EndedSync {
  readonly node: string
  readonly outcome: SyncOutcome
  /** Plane time at which it began. */
  readonly startedAtMs: number
  /** False when buckets with recent changes were skipped. */
  readonly whole: boolean
  /** Nodes that the peer reached directly. */
  readonly direct: readonly string[]
  readonly memory: PeerMemory | undefined
}

interface Run {
  id: number
  readonly node: string
  readonly startedAtMs: number
  readonly whole: boolean
  /** True to use the hide times of the peer. */
  readonly withHideTimes: boolean
  /**
   * The buckets that are still to be requested. Undefined until the peer has answered the digest.
   */
  todo: number[] | undefined
  /** Set while the run copies the peer's table. */
  copy: TableCopy | undefined
  buckets: number
  page: number
  asked: readonly number[]
  /** The most buckets that the next request may ask for. */
  askedMax: number
  differed: boolean
  direct: readonly string[]
  memory: PeerMemory | undefined
  /** How long the previous page took if it was full, and otherwise 0. */
  fullPageMs: number
  askedAtMs: number
  heardAtMs: number
}

export class Syncs {
  readonly #port: SyncPort
  /** The running syncs, at most one for each peer. */
  readonly #runs = new Map<string, Run>()
  readonly #copySource: CopySource
  #lastId = 0
  /** True until a peer has begun to send its records. A later copy would repeat them. */
  #isFirst = true

  constructor(port: SyncPort) {
    this.#port = port
    this.#copySource = new CopySource(port)
  }

  isRunning(node: string): boolean {
    return this.#runs.has(node)
  }

  get running(): number {
    return this.#runs.size
  }

  /** Drops all running syncs, when this node takes a new incarnation. */
  clear(): void {
    this.#runs.clear()
  }

  /**
   * Begins a sync, unless one with the peer is running. `whole`: include buckets with recent changes.
   * `withHideTimes`: use the hide times of the peer.
   */
  start(node: string, whole: boolean, withHideTimes = false): void {
    if (this.#runs.has(node)) return
    const nowMs = this.#port.core.time.lastMs
    this.#lastId += 1
    const run: Run = {
      id: this.#lastId,
      node,
      startedAtMs: nowMs,
      whole,
      withHideTimes,
      todo: undefined,
      copy: undefined,
      buckets: 0,
      page: 0,
      asked: [],
      askedMax: PAGE_BUCKETS_MAX,
      differed: false,
      direct: [],
      memory: undefined,
      fullPageMs: 0,
      askedAtMs: nowMs,
      heardAtMs: nowMs,
    }
    this.#runs.set(node, run)
    this.#ask(run)
  }

  /** Repeats requests without an answer, and ends syncs with silent peers. */
  tick(nowMs: number): void {
    this.#copySource.tick(nowMs)
    for (const run of this.#runs.values()) {
      // On a slow link, a page that is sent twice delays the next page, which is then repeated too.
      const pageMs = Math.min(2 * run.fullPageMs, SYNC_RETRY_MAX_MS)
      const retryMs = Math.max(SYNC_RETRY_MS, pageMs, this.#port.resendMs(run.node))
      if (nowMs - run.heardAtMs >= SYNC_DEAD_MS) this.#end(run, 'failed')
      else if (nowMs - run.askedAtMs >= retryMs) this.#ask(run)
    }
  }

  // Requester

  digestAnswered(node: string, answer: DigestAnswerMessage): void {
    const { sync, buckets, differing, booting, direct } = answer
    const run = this.#runOf(node, sync)
    if (!run || run.todo) return
    if (booting) {
      this.#end(run, 'unready')
      return
    }
    const { digest, time, isServing, memory } = this.#port.core
    const copies = this.#isFirst && memory.isLoading && this.#canCopy(node)
    this.#isFirst = false
    run.heardAtMs = time.lastMs
    if (copies) {
      this.#startCopy(run)
      return
    }
    const rested = (bucket: number) =>
      run.whole || digest.hasRested(bucket, { buckets, restingMs: RESTING_MS, nowMs: time.lastMs })
    run.buckets = buckets
    run.direct = direct
    run.memory = answer.memory
    run.todo = differing.filter(rested)
    run.differed ||= run.todo.length > 0
    // A new process has only copies of its peers' records, which came with their hide times.
    if (run.withHideTimes && isServing)
      run.todo = [...new Set([...run.todo, ...this.#orphaned(buckets)])]
    if (run.todo.length > 0) this.#askNextPage(run)
    else this.#finish(run)
  }

  copyAnswered(node: string, page: CopyPageMessage): void {
    const run = this.#runs.get(node)
    const records = run?.copy?.take(page)
    if (!run || !records) return
    const nowMs = this.#port.core.time.lastMs
    // A page of summaries takes far less time than a page of records, which may follow it.
    run.fullPageMs = Math.max(run.fullPageMs, nowMs - run.heardAtMs)
    run.heardAtMs = nowMs
    if (page.items.length === 0) run.copy = undefined
    else run.differed = true
    this.#ask(run)
    for (const shipped of records) this.#port.receive(shipped, node)
    this.#port.progressed()
  }

  bucketsAnswered(node: string, answer: BucketsAnswerMessage): void {
    const run = this.#runOf(node, answer.sync)
    if (!run?.todo || answer.page !== run.page) return
    const { core } = this.#port
    run.todo = [...answer.left, ...run.todo]
    run.askedMax = nextPageSize(run, answer.left.length)
    run.asked = []
    run.fullPageMs = answer.left.length > 0 ? core.time.lastMs - run.heardAtMs : 0
    run.heardAtMs = core.time.lastMs
    const isLast = run.todo.length === 0
    // Ask first, so that the peer prepares the next page while this node merges the current page.
    // The two pages cover different buckets.
    if (!isLast) this.#askNextPage(run)
    for (const shipped of answer.records) this.#take(node, shipped)
    for (const key of answer.lacking) {
      const entry = core.table.find(key)
      if (entry) this.#port.queueFor(node, entry)
    }
    if (isLast) this.#finish(run)
    else this.#port.progressed()
  }

  /**
   * Yields the buckets of the entries whose home is lost. For a large group it yields all buckets,
   * since hashing the entries would stall the node.
   */
  *#orphaned(buckets: number): Iterable<number> {
    for (const group of this.#port.core.homes.groups()) {
      if (group.standing !== 'lost') continue
      if (group.size > buckets) {
        for (let bucket = 0; bucket < buckets; bucket += 1) yield bucket
        return
      }
      for (let entry = group.head; entry; entry = entry.homeNext) yield bucketOf(entry, buckets)
    }
  }

  /** Merges a record, and queues the entry for the peer if this node has a newer part. */
  #take(node: string, shipped: ShippedRecord): void {
    this.#port.receive(shipped, node)
    const entry = this.#port.core.table.find(shipped.key)
    if (entry && merge(shipped.record, entry.record) !== shipped.record)
      this.#port.queueFor(node, entry)
  }

  #canCopy(node: string): boolean {
    return this.#port.versionTo(node) >= COPY_PEER_VERSION
  }

  #startCopy(run: Run): void {
    const { stamps, memory } = this.#port.core
    run.copy = new TableCopy(stamps.origin.inc, memory.diskCache)
    // A late answer to the first digest must not count as the answer to the digest after the copy.
    this.#lastId += 1
    run.id = this.#lastId
    this.#ask(run)
  }

  #runOf(node: string, id: number): Run | undefined {
    const run = this.#runs.get(node)
    return run?.id === id ? run : undefined
  }

  #finish(run: Run): void {
    this.#end(run, run.differed ? 'repaired' : 'equal')
  }

  #askNextPage(run: Run): void {
    run.page += 1
    this.#ask(run)
  }

  #ask(run: Run): void {
    const { core } = this.#port
    run.askedAtMs = core.time.lastMs
    if (!this.#canCopy(run.node)) run.copy = undefined
    if (run.todo) this.#port.send(run.node, this.#askBuckets(run, run.todo))
    else this.#port.send(run.node, run.copy?.request ?? this.#askDigest(run))
  }

  #askDigest({ id, whole, withHideTimes }: Run): DigestMessage {
    const { digest } = this.#port.core
    // A booting node does not know how many records the peer has, and every bucket must fit into a message.
    const sums = digest.sums(
      withHideTimes ? BUCKETS : Math.max(digest.suggestedBuckets, SYNC_BUCKETS_MIN),
    )
    return { kind: 'digest', sync: id, sums, resting: !whole }
  }

  #askBuckets(run: Run, todo: number[]): BucketsMessage {
    const { digest } = this.#port.core
    const { id, page, buckets, withHideTimes } = run
    const wanted = [...run.asked]
    const held: { key: InstanceKey; hash: readonly [number, number] }[] = []
    const add = (bucket: number) => {
      for (const entry of digest.entries(bucket, buckets)) {
        held.push({ key: instanceKeyOf(entry), hash: recordHash(entry) })
      }
    }
    for (const bucket of wanted) add(bucket)
    while (
      run.asked.length === 0 &&
      wanted.length < run.askedMax &&
      held.length < PAGE_RECORDS_MAX
    ) {
      const bucket = todo.shift()
      if (bucket === undefined) break
      wanted.push(bucket)
      add(bucket)
    }
    run.asked = wanted
    return { kind: 'buckets', sync: id, page, buckets, wanted, held, withHideTimes }
  }

  #end(run: Run, outcome: SyncOutcome): void {
    this.#runs.delete(run.node)
    const { node, startedAtMs, whole, direct, memory } = run
    this.#port.ended({ node, outcome, startedAtMs, whole, direct, memory })
  }

  // Responder

  answerDigest(
    node: string,
    { sync, sums, resting }: DigestMessage,
    beats: DigestAnswerMessage['beats'],
  ): void {
    const { digest, time } = this.#port.core
    const booting = this.#port.isBooting()
    const restingMs = resting ? RESTING_MS : 0
    // A booting node starts its own syncs, which also send its records.
    const differing = booting ? [] : digest.differing(sums, restingMs, time.lastMs)
    const direct = this.#port.direct()
    const buckets = sums.length / 2
    this.#port.send(node, {
      kind: 'digest-answer',
      sync,
      buckets,
      differing,
      booting,
      direct,
      beats,
      memory: this.#port.memory(),
    })
  }

  answerCopy(node: string, request: CopyMessage): void {
    // The answer may need another route than the request, through a node of an earlier release.
    if (!this.#canCopy(node)) return
    this.#port.send(node, this.#copySource.answer(node, request, this.#port.core.time.lastMs))
  }

  answerBuckets(node: string, message: BucketsMessage): void {
    const { answer, differing } = syncPageOf(this.#port.core, message)
    this.#port.differed(node, differing)
    this.#port.send(node, answer)
  }
}

/**
 * Returns the number of buckets for the next request. A request lists the records that this node has
 * in its buckets, and that work is repeated for each bucket that does not fit into the answer.
 */
function nextPageSize({ asked, askedMax }: Run, leftCount: number): number {
  const fitted = leftCount > 0 ? asked.length - leftCount : askedMax
  return Math.min(PAGE_BUCKETS_MAX, Math.max(1, fitted) * PAGE_GROWTH)
}
