/**
 * Digest sync (anti-entropy): two nodes compare the sums of their buckets, and exchange the records
 * of buckets that differ, page by page. Only the requester keeps state. A booting node uses the same
 * sync with an empty table.
 *
 * @module
 */

import { instanceKeyText, type InstanceKey } from '../record/instance-key.ts'
import { bucketOf, BUCKETS, keyOf, recordHash } from '../table/digest.ts'
import type { Entry } from '../table/entry.ts'
import { UNKNOWN } from '../constants.ts'
import { merge } from '../record/merge.ts'
import type { PlaneCore } from '../plane-core.ts'
import { EMPTY_RECORD } from '../record/record.ts'
import {
  BATCH_BYTES,
  PAGE_RECORDS_MAX,
  RESTING_MS,
  SYNC_BUCKETS_MIN,
  SYNC_DEAD_MS,
  SYNC_RETRY_MS,
} from './constants.ts'
import type {
  BucketsAnswerMessage,
  BucketsMessage,
  DigestAnswerMessage,
  DigestMessage,
  DirectMessage,
  PeerMemory,
  ShippedRecord,
} from './messages.ts'
import { roughBytes } from './shipped-codec.ts'
import { shippedOf } from './shipped-record.ts'
import type { Reception } from './receive.ts'

/** `failed`: the peer was lost, or did not answer in time. `unready`: the peer is booting. */
type SyncOutcome = 'equal' | 'repaired' | 'failed' | 'unready'

export interface SyncPort {
  readonly core: PlaneCore
  send(node: string, message: DirectMessage): void
  /** Merges a record of a sync with a node. */
  receive(record: ShippedRecord, node: string): Reception
  /** Called with entries of which a node had another state, or none. */
  differed(node: string, entries: Iterable<Entry>): void
  /** Queues an entry for a peer with an older version of it. */
  tell(node: string, entry: Entry): void
  /** True while the table lacks the records of the peers or of the disk. */
  isBooting(): boolean
  memory(): PeerMemory
  /** Nodes that this node reaches directly, and whose changes it has completely. */
  direct(): readonly string[]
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

interface Session {
  readonly id: number
  readonly node: string
  readonly startedAtMs: number
  readonly whole: boolean
  /** True to use the hide times of the peer. */
  readonly marks: boolean
  /** Undefined until the peer has answered the digest. */
  todo: number[] | undefined
  buckets: number
  page: number
  asked: readonly number[]
  differed: boolean
  direct: readonly string[]
  memory: PeerMemory | undefined
  askedAtMs: number
  heardAtMs: number
}

export class Syncs {
  readonly #port: SyncPort
  /** At most one for each peer. */
  readonly #sessions = new Map<string, Session>()
  #lastId = 0

  constructor(port: SyncPort) {
    this.#port = port
  }

  isRunning(node: string): boolean {
    return this.#sessions.has(node)
  }

  get running(): number {
    return this.#sessions.size
  }

  /** Drops all sessions, when this node takes a new incarnation. */
  clear(): void {
    this.#sessions.clear()
  }

  /**
   * Begins a sync, unless one with the peer is running. `whole`: include buckets with recent changes.
   * `marks`: use the hide times of the peer.
   */
  start(node: string, whole: boolean, marks = false): void {
    if (this.#sessions.has(node)) return
    const nowMs = this.#port.core.time.lastMs
    this.#lastId += 1
    const session: Session = {
      id: this.#lastId,
      node,
      startedAtMs: nowMs,
      whole,
      marks,
      todo: undefined,
      buckets: 0,
      page: 0,
      asked: [],
      differed: false,
      direct: [],
      memory: undefined,
      askedAtMs: nowMs,
      heardAtMs: nowMs,
    }
    this.#sessions.set(node, session)
    this.#ask(session)
  }

  /** Repeats requests without an answer, and ends syncs with silent peers. */
  tick(nowMs: number): void {
    for (const session of this.#sessions.values()) {
      if (nowMs - session.heardAtMs >= SYNC_DEAD_MS) this.#end(session, 'failed')
      else if (nowMs - session.askedAtMs >= SYNC_RETRY_MS) this.#ask(session)
    }
  }

  // Requester

  digestAnswered(node: string, answer: DigestAnswerMessage): void {
    const { sync, buckets, differing, booting, direct } = answer
    const session = this.#sessionOf(node, sync)
    if (!session || session.todo) return
    if (booting) {
      this.#end(session, 'unready')
      return
    }
    const { digest, time } = this.#port.core
    const rested = (bucket: number) =>
      session.whole ||
      digest.hasRested(bucket, { buckets, restingMs: RESTING_MS, nowMs: time.lastMs })
    session.buckets = buckets
    session.direct = direct
    session.memory = answer.memory
    session.todo = differing.filter(rested)
    session.differed = session.todo.length > 0
    if (session.marks) session.todo = [...new Set([...session.todo, ...this.#orphaned(buckets)])]
    session.heardAtMs = time.lastMs
    this.#goOn(session)
  }

  bucketsAnswered(node: string, answer: BucketsAnswerMessage): void {
    const session = this.#sessionOf(node, answer.sync)
    if (!session?.todo || answer.page !== session.page) return
    const { core } = this.#port
    for (const shipped of answer.records) this.#take(node, shipped)
    for (const key of answer.lacking) {
      const entry = core.table.find(key)
      if (entry) this.#port.tell(node, entry)
    }
    session.todo = [...answer.left, ...session.todo]
    session.asked = []
    session.heardAtMs = core.time.lastMs
    this.#goOn(session)
  }

  /** The buckets of entries with a lost home. */
  *#orphaned(buckets: number): Iterable<number> {
    for (const group of this.#port.core.homes.groups()) {
      if (group.standing !== 'lost') continue
      for (let entry = group.head; entry; entry = entry.homeNext) yield bucketOf(entry, buckets)
    }
  }

  /** Merges a record, and queues the entry for the peer if this node has a newer part. */
  #take(node: string, shipped: ShippedRecord): void {
    this.#port.receive(shipped, node)
    const entry = this.#port.core.table.find(shipped.key)
    if (entry && merge(shipped.record, entry.record) !== shipped.record)
      this.#port.tell(node, entry)
  }

  #sessionOf(node: string, id: number): Session | undefined {
    const session = this.#sessions.get(node)
    return session?.id === id ? session : undefined
  }

  #goOn(session: Session): void {
    if (session.todo?.length === 0) {
      this.#end(session, session.differed ? 'repaired' : 'equal')
      return
    }
    session.page += 1
    this.#ask(session)
  }

  #ask(session: Session): void {
    const { core } = this.#port
    session.askedAtMs = core.time.lastMs
    this.#port.send(
      session.node,
      session.todo ? this.#askBuckets(session, session.todo) : this.#askDigest(session),
    )
  }

  #askDigest({ id, whole, marks }: Session): DigestMessage {
    const { digest } = this.#port.core
    // A booting node does not know how many records the peer has, and every bucket must fit into a message.
    const sums = digest.sums(marks ? BUCKETS : Math.max(digest.worthwhile, SYNC_BUCKETS_MIN))
    return { kind: 'digest', sync: id, sums, resting: !whole }
  }

  #askBuckets(session: Session, todo: number[]): BucketsMessage {
    const { digest } = this.#port.core
    const { id, page, buckets, marks } = session
    const wanted = [...session.asked]
    const held: { key: InstanceKey; hash: readonly [number, number] }[] = []
    const add = (bucket: number) => {
      for (const entry of digest.entries(bucket, buckets)) {
        held.push({ key: keyOf(entry), hash: recordHash(entry) })
      }
    }
    for (const bucket of wanted) add(bucket)
    while (session.asked.length === 0 && todo.length > 0 && held.length < PAGE_RECORDS_MAX) {
      const bucket = todo.shift()
      if (bucket === undefined) break
      wanted.push(bucket)
      add(bucket)
    }
    session.asked = wanted
    return { kind: 'buckets', sync: id, page, buckets, wanted, held, marks }
  }

  #end(session: Session, outcome: SyncOutcome): void {
    this.#sessions.delete(session.node)
    const { node, startedAtMs, whole, direct, memory } = session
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

  answerBuckets(node: string, message: BucketsMessage): void {
    const { sync, page, buckets, wanted, held, marks } = message
    const { core } = this.#port
    const nowMs = core.time.lastMs
    const theirs = new Map(held.map(({ key, hash }) => [instanceKeyText(key), hash]))
    const records: ShippedRecord[] = []
    const differing: Entry[] = []
    let done = 0
    let bytes = 0
    const add = (record: ShippedRecord) => {
      records.push(record)
      bytes += roughBytes(record)
    }
    for (const bucket of wanted) {
      if (records.length >= PAGE_RECORDS_MAX || bytes >= BATCH_BYTES) break
      for (const entry of core.digest.entries(bucket, buckets)) {
        const [a, b] = recordHash(entry)
        const hash = theirs.get(instanceKeyText(keyOf(entry)))
        const isEqual = hash?.[0] === a && hash[1] === b
        const { life } = entry.record
        if (!isEqual) {
          differing.push(entry)
          add(shippedOf(entry, entry.record, nowMs))
        } else if (marks && entry.hideAtMs !== UNKNOWN) {
          add(shippedOf(entry, { ...EMPTY_RECORD, life }, nowMs))
        }
      }
      done += 1
    }
    this.#port.differed(node, differing)
    const left = wanted.slice(done)
    const lacking = held
      .filter(({ key }) => core.table.find(key) === undefined)
      .map(({ key }) => key)
    this.#port.send(node, { kind: 'buckets-answer', sync, page, records, lacking, left })
  }
}
