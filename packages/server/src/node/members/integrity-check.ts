/**
 * Compares the database of this node's member with the others, at each start and periodically, and
 * stops a member that differs from the majority. See `engines/etcd/integrity/DESIGN.md`.
 *
 * @module
 */

import { join } from 'node:path'
import {
  exponentialDelayMs,
  untilAborted,
  within,
  withoutRepeats,
  type Actor,
  type Logger,
  type Surroundings,
} from '@rollcall/runtime'
import { RegistryError } from '@rollcall/protocol'
import type { Comparison, HashVerdict, OwnMemberStatus } from '../../engines/etcd/index.ts'
import { expectedFailure } from './cluster-memory.ts'
import { MEMBER_FOLDER, type DamageRecord, type RecordFile } from './records.ts'
import { toRejoin } from '../../engines/etcd/member/member-problems.ts'

const LOOK_EVERY_MS = 200
/** How long a start waits for its comparison, which then continues while the member serves. */
const START_WITHIN_MS = 5_000
const COMPARE_EVERY_MS = 60_000
const RETRY = { firstMs: 1_000, maxMs: 15_000 }
/** A hash blocks its member, so the next comparison waits for this many times its duration. */
const REST_FACTOR = { sound: 3_000, undecided: 50 }
/** Limits the effect of a hash that only seemed slow, because the machine was paused. */
const REST_MAX_MS = 6 * 3_600_000
/** Keeps the nodes from blocking their members at the same time. */
const JITTER_RATIO = 0.2

export interface IntegrityCheckOptions extends Surroundings {
  readonly config: { readonly id: string }
  /** The data folder of the node. */
  readonly folder: string
  readonly file: Pick<RecordFile<DamageRecord>, 'read' | 'update' | 'value'>
  readonly member: {
    readonly url: string
    status(): Pick<OwnMemberStatus, 'state'>
    stop(): Promise<void>
  }
  /** See `compareHashes`. */
  readonly compare: (url: string, signal: AbortSignal) => Promise<Comparison | undefined>
  /** See `announceDamage`. */
  readonly announce: () => Promise<void>
}

export interface IntegrityStatus {
  /** Set if the database differs from the majority. Names the member and the repair. */
  readonly damage: string | undefined
  /** Set if the database differs from another one, and no majority decides. Says what to do. */
  readonly dispute: string | undefined
  /** When a majority last had the same hash, in epoch milliseconds; 0 if it has not yet. */
  readonly verifiedAtMs: number
}

export class IntegrityCheck implements Actor, IntegrityStatus {
  readonly #options: IntegrityCheckOptions
  readonly #log: Logger
  /** Also kept here, because a bad disk may refuse the file. */
  #damage: DamageRecord | undefined
  /** The last verdict. `unknown` does not replace an earlier one. */
  #verdict: HashVerdict | undefined
  #verifiedAtMs = 0
  #dueMs = Number.NEGATIVE_INFINITY
  #retries = 0
  #comparing = Promise.resolve()
  /** Aborts when the result of the running comparison is no longer wanted. */
  #outdated = new AbortController()

  constructor(options: IntegrityCheckOptions) {
    this.#options = options
    this.#log = withoutRepeats(options.log, options.clock)
  }

  get damage(): string | undefined {
    if (!this.#damage) return undefined
    const { config, folder } = this.#options
    return `The database of the member "${config.id}" is damaged: it differs from the majority (${this.#damage.others.join(', ')}). The node has stopped this member, and uses the others. Check its disk. To copy the catalog again, ${toRejoin(join(folder, MEMBER_FOLDER))}.`
  }

  get dispute(): string | undefined {
    if (this.#verdict?.kind !== 'disputed') return undefined
    return `The database of the member "${this.#options.config.id}" differs from that of ${this.#verdict.others.join(', ')}, and no majority shows which is damaged, so reads and backups may be wrong. Start all stopped members, and open the raft ports between all members, so that a majority can decide. Only if all members already run and reach each other, save and compare the files of "rollcall backup" from each node. Then remove the node with the wrong content with "rollcall members remove", stop it, move the folder "${MEMBER_FOLDER}" out of its data folder, and start it again.`
  }

  get verifiedAtMs(): number {
    return this.#verifiedAtMs
  }

  /**
   * Whether a learner may get a vote. A copy of a damaged leader would otherwise form a majority
   * with that leader, against a sound member.
   */
  get mayVote(): boolean {
    return this.#verdict?.kind === 'sound' || this.#verdict?.kind === 'unknown'
  }

  /** Reads what the folder says about the member. Call it again when the member was deleted. */
  async open(): Promise<void> {
    const { file } = this.#options
    this.#outdated.abort()
    this.#verdict = undefined
    this.#damage = undefined
    this.#dueMs = Number.NEGATIVE_INFINITY
    await file.read()
    if (file.value) this.#noteDamage(file.value)
  }

  /** Compares a restarted member before any node can use it. Rejects if it is damaged. */
  readonly verify = async (url: string): Promise<void> => {
    this.#comparing = this.#compare(url)
    await within(this.#comparing, { clock: this.#options.clock, ms: START_WITHIN_MS })
    if (this.damage !== undefined) throw new RegistryError('unavailable', this.damage)
  }

  async run(signal: AbortSignal): Promise<void> {
    try {
      // The node does not wait for a hash when it stops.
      await Promise.race([this.#watch(signal), untilAborted(signal)])
    } finally {
      this.#outdated.abort()
    }
  }

  async #watch(signal: AbortSignal): Promise<void> {
    const { member, clock } = this.#options
    do {
      const isDue = !this.#damage && clock.monotonicMs() >= this.#dueMs
      if (isDue && member.status().state === 'running') this.#comparing = this.#compare(member.url)
      await this.#comparing
      if (this.#damage) await this.#isolate()
    } while (await clock.sleep(this.#damage ? RETRY.firstMs : LOOK_EVERY_MS, signal))
  }

  async #compare(url: string): Promise<void> {
    const { compare, clock } = this.#options
    this.#outdated.abort()
    this.#outdated = new AbortController()
    const { signal } = this.#outdated
    this.#dueMs = Number.POSITIVE_INFINITY
    const first = await compare(url, signal)
    const kind = first?.verdict.kind
    // A difference counts only if a second comparison has the same result.
    const last = kind === 'damaged' || kind === 'disputed' ? await compare(url, signal) : first
    if (signal.aborted) return
    const verdict = last?.verdict.kind === kind ? last?.verdict : undefined
    if (verdict) this.#note(verdict)
    this.#dueMs = clock.monotonicMs() + this.#nextRestMs(verdict, last?.hashMs)
  }

  #note(verdict: HashVerdict): void {
    const { clock, log } = this.#options
    const before = this.#verdict
    if (verdict.kind === 'unknown' && before) return
    this.#verdict = verdict
    if (verdict.kind === 'sound') this.#verifiedAtMs = clock.wallMs()
    if (verdict.kind === 'damaged') {
      this.#noteDamage({ others: [...verdict.others], isAnnounced: false })
    }
    if (verdict.kind === 'disputed' && before?.kind !== 'disputed') {
      log.error({ reason: this.dispute }, 'the databases of the members differ')
    }
  }

  #noteDamage(damage: DamageRecord): void {
    this.#damage = damage
    this.#options.log.error({ reason: this.damage }, 'the database of this node is damaged')
  }

  #nextRestMs(verdict: HashVerdict | undefined, hashMs: number | undefined): number {
    let restMs = RETRY.firstMs
    if (verdict?.kind === 'sound') {
      restMs = Math.max(COMPARE_EVERY_MS, REST_FACTOR.sound * (hashMs ?? 0))
      this.#retries = 0
    } else if (hashMs !== undefined) {
      restMs = Math.max(exponentialDelayMs(this.#retries, RETRY), REST_FACTOR.undecided * hashMs)
      this.#retries += 1
    }
    return Math.min(REST_MAX_MS, restMs) * (1 - JITTER_RATIO * this.#options.random())
  }

  /** Stops the member for good, and tells all nodes. The next call repeats what has failed. */
  async #isolate(): Promise<void> {
    const { member, announce } = this.#options
    await Promise.all([member.stop(), this.#save()])
    if (this.#damage?.isAnnounced !== false) return
    await this.#try(async () => {
      await announce()
      this.#damage &&= { ...this.#damage, isAnnounced: true }
    })
  }

  async #save(): Promise<void> {
    const damage = this.#damage
    if (damage) await this.#try(() => this.#options.file.update(() => damage))
  }

  async #try(act: () => Promise<void>): Promise<void> {
    try {
      await act()
    } catch (error) {
      const reason = expectedFailure(error)
      this.#log.warn({ reason }, 'cannot record that the database of this node is damaged')
    }
  }
}
