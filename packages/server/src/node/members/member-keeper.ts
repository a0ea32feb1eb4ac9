/**
 * Keeps the member of this node running. No failure of the member makes the node exit.
 *
 * ```
 * no data ─────────────────────▶ join or found a cluster (`member-bootstrap.ts`)
 * data ────────────────────────▶ restart it
 * a recovery was requested ────▶ restart it as the only member, with greater revisions
 * the others have recovered ───▶ save the data as a backup, set it aside, and join
 * data of a cluster that was left ▶ save it as a backup, and join
 * the disk is full ────────────▶ wait for space (`space-wait.ts`)
 * the database is damaged ─────▶ stay without a member (`integrity-check.ts`)
 * all voters were removed ─────▶ wait for a recovery, which gives the member a new log
 * removed ─────────────────────▶ stay without a member
 * ```
 *
 * @module
 */

import { rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { hasCode, type OwnMemberView } from '@rollcall/protocol'
import { Backoff, withoutRepeats, type Logger, type Surroundings } from '@rollcall/runtime'
import { type MemberHistory, type MemberStart, type OwnMember } from '../../engines/etcd/index.ts'
import { expectedFailure, type ClusterMemory } from './cluster-memory.ts'
import type { MemberBootstrap } from './member-bootstrap.ts'
import { fileTime, givenUpPath } from './given-up.ts'
import type { IntegrityCheck } from './integrity-check.ts'
import type { MemberContent } from './member-content.ts'
import { MEMBER_FOLDER, type ClusterRecord, type MemberRecord, type RecordFile } from './records.ts'
import { SpaceWait } from './space-wait.ts'

const RESTART = { firstMs: 200, maxMs: 5_000 }

export interface MemberKeeperOptions extends Surroundings {
  /** The data folder of the node. */
  readonly folder: string
  readonly member: OwnMember
  readonly entry: MemberBootstrap
  readonly content: MemberContent
  readonly integrity: IntegrityCheck
  readonly memory: ClusterMemory
  readonly cluster: RecordFile<ClusterRecord>
  readonly own: RecordFile<MemberRecord>
  /** Tells the other members the address of this member, if they have a majority. */
  readonly announce: () => Promise<void>
  /** Reads the history of the cluster that this node joins. */
  readonly history: () => Promise<MemberHistory>
  /** Called after each attempt to start the member, including a failed attempt. */
  readonly onTried: () => void
}

export class MemberKeeper {
  readonly #options: MemberKeeperOptions
  readonly #log: Logger
  readonly #spaceWait: SpaceWait
  #hasData = true
  #problem: string | undefined
  #isSuperseded = false
  #isLastCopy = false
  /** Whether the process was stopped on purpose. */
  #isInterrupted = false

  constructor(options: MemberKeeperOptions) {
    this.#options = options
    this.#log = withoutRepeats(options.log, options.clock)
    this.#spaceWait = new SpaceWait(options)
  }

  /** Whether the member has data. Data of a cluster that this node has left does not count. */
  get hasData(): boolean {
    return this.#hasData && this.#options.cluster.value?.hasStrayMember !== true
  }

  get isLearner(): boolean {
    return this.#options.own.value?.isLearner === true
  }

  /** Whether all voters were removed, and this member was the last one to receive writes. */
  get isLastCopy(): boolean {
    return this.#isLastCopy
  }

  get state(): OwnMemberView['state'] {
    if (this.#isDamaged) return 'failed'
    return this.hasData ? this.#options.member.status().state : 'empty'
  }

  /** Why the member does not run, if the reason is known. */
  get problem(): string | undefined {
    if (this.#isDamaged) return this.#options.integrity.damage
    const { member, entry } = this.#options
    if (this.state === 'running') return undefined
    return member.progress ?? entry.waitsFor ?? this.#problem
  }

  /** Reads what the folder contains. Call it before the node answers other nodes. */
  async open(): Promise<void> {
    this.#hasData = await this.#options.member.hasData()
    if (!this.#hasData) return
    await this.#options.own.read()
    await this.#options.integrity.open()
  }

  /** Makes the member the only member of its cluster. Writes that it has not received are lost. */
  async recover(): Promise<void> {
    await this.#options.own.update((own) => ({ ...own, isRecovering: true }))
    await this.#interrupt()
  }

  /** Replaces the member, whose cluster was recovered without it. */
  async supersede(): Promise<void> {
    // A second interruption would stop the process that writes the backup.
    if (this.#isSuperseded) return
    this.#isSuperseded = true
    await this.#interrupt()
  }

  /**
   * Starts the member, and restarts it whenever it exits. `sinceMs` is the time since which other
   * nodes can connect. Rejects if the node must not join.
   */
  async run(sinceMs: number, signal: AbortSignal): Promise<void> {
    const { member, onTried, clock, random } = this.#options
    const backoff = new Backoff({ ...RESTART, random })
    if (this.#isDamaged) onTried()
    do {
      if (this.#staysOut || this.#spaceWait.shouldWait()) continue
      const startedMs = clock.monotonicMs()
      this.#isInterrupted = false
      const end = await this.#runOnce(sinceMs, signal).catch((error: unknown) =>
        this.#failed(error),
      )
      if (signal.aborted) return
      if (end === 'refused') throw this.#options.content.ownCatalogRefusal()
      this.#hasData = await member.hasData()
      if (this.#isInterrupted || clock.monotonicMs() - startedMs > RESTART.maxMs) backoff.reset()
      if (!this.#isInterrupted && !this.#isDamaged) this.#report(end)
      onTried()
    } while (await clock.sleep(this.#staysOut ? RESTART.firstMs : backoff.nextMs(), signal))
  }

  get #isDamaged(): boolean {
    return this.hasData && this.#options.integrity.damage !== undefined
  }

  /**
   * Whether a damaged or removed member stays out of the cluster. A member that was removed before
   * it had a vote joins again, because it only made room for another member.
   */
  get #staysOut(): boolean {
    if (this.#isSuperseded) return false
    if (this.#isLastCopy && this.#options.own.value?.isRecovering !== true) return true
    return this.#isDamaged || (this.state === 'removed' && !this.isLearner)
  }

  /** Starts the member, and returns why it exited. */
  async #runOnce(sinceMs: number, signal: AbortSignal): Promise<string | undefined> {
    const { member, entry, onTried } = this.#options
    await this.#dropObsolete()
    if (this.#hasData) await this.#restart()
    else {
      const start = await entry.find(sinceMs, signal)
      if (start === undefined || start === 'refused') return start
      await this.#enter(start)
    }
    this.#problem = undefined
    onTried()
    // An interruption was requested while the process was about to start.
    if (this.#isInterrupted) await member.stop()
    return this.#failed(await member.ended())
  }

  /** Returns the message of an exit or a failed start, and remembers if no restart can succeed. */
  #failed(error: unknown): string {
    this.#isLastCopy ||= hasCode(error, 'unavailable') && error.details['reason'] === 'no_voters'
    return expectedFailure(error)
  }

  async #enter(start: MemberStart): Promise<void> {
    const { member, own, history } = this.#options
    await this.#deleteData()
    if (start.kind === 'found') await member.begin(start, this.#prepare)
    else {
      try {
        const joined = await history()
        await own.update(() => ({ ...joined, isLearner: true }))
        await member.begin(start)
      } catch (error) {
        // The others may have changed their members meanwhile. The next attempt starts without data.
        await this.#deleteData()
        throw error
      }
    }
    this.#hasData = true
  }

  async #restart(): Promise<void> {
    const { member, content, memory, cluster, own, integrity, announce } = this.#options
    if (own.value?.isRecovering !== true) {
      await announce()
      // If `cluster.json` is missing, the founding was interrupted, so prepare the cluster again.
      const prepare = cluster.value ? undefined : this.#prepare
      await member.begin({ kind: 'restart' }, prepare, integrity.verify)
      return
    }
    if (this.#isLastCopy) await member.rebuild()
    this.#isLastCopy = false
    await member.begin({ kind: 'recover' }, async (url) => {
      const recoveredAtMs = await content.recover(url, own.value?.recoveredAtMs ?? 0)
      await memory.refreshAt(url)
      await own.update((before) => ({ ...before, recoveredAtMs, isRecovering: false }))
    })
  }

  /** Gives a new cluster its content and its identity before any node can write to it. */
  readonly #prepare = async (url: string): Promise<void> => {
    await this.#options.content.moveOwn(url)
    await this.#options.memory.refreshAt(url)
  }

  /**
   * Removes obsolete member data. The data of another or a superseded cluster is never deleted
   * without a copy, because it may contain acknowledged writes.
   */
  async #dropObsolete(): Promise<void> {
    const { folder, member, content, cluster, clock, log } = this.#options
    const time = fileTime(clock.wallMs())
    const record = cluster.value
    if (record?.hasStrayMember === true) {
      if (this.#hasData) {
        const file = givenUpPath(folder, time, 'backup')
        await member.inspect((url) => content.save(url, file))
        log.warn({ file }, 'saved the catalog that this node had apart from its cluster')
      }
      await this.#deleteData()
      await cluster.update((before) => ({ ...record, ...before, hasStrayMember: false }))
    } else if (this.#isSuperseded && this.#hasData) {
      const kept = (await this.#saveSuperseded(givenUpPath(folder, time, 'backup')))
        ? join(folder, `${MEMBER_FOLDER}-${time}`)
        : givenUpPath(folder, time, 'unsaved')
      await rename(join(folder, MEMBER_FOLDER), kept)
      await this.#deleteData()
      log.warn({ folder: kept }, 'the catalog was recovered without this node, which joins it anew')
    }
    if (this.state === 'removed') await this.#deleteData()
    this.#isSuperseded = false
  }

  /**
   * Writes a backup of a superseded member, and returns false if that fails or the member is
   * damaged. The node joins anyway, because it also keeps the member's folder.
   */
  async #saveSuperseded(file: string): Promise<boolean> {
    const { member, content, log } = this.#options
    if (this.#isDamaged) return false
    try {
      await member.inspectCopy((url) => content.save(url, file))
      log.warn({ file }, 'saved the catalog that this node had apart from its cluster')
      return true
    } catch (error) {
      // The node stops, and tries again at its next start.
      if (member.isClosed) throw error
      log.error(
        { reason: expectedFailure(error) },
        'cannot save the catalog that this node gives up',
      )
      return false
    }
  }

  async #deleteData(): Promise<void> {
    const { folder, own, integrity } = this.#options
    this.#hasData = false
    this.#isLastCopy = false
    await rm(join(folder, MEMBER_FOLDER), { recursive: true, force: true })
    await own.read()
    await integrity.open()
  }

  async #interrupt(): Promise<void> {
    this.#isInterrupted = true
    await this.#options.member.stop()
  }

  #report(reason: string | undefined): void {
    this.#problem = reason
    const isRemoved = this.state === 'removed'
    if (isRemoved) this.#log.error({ reason }, 'the cluster has removed the member of this node')
    else if (this.#isLastCopy) this.#log.error({ reason }, 'the catalog has no member left')
    else this.#log.error({ reason }, 'the etcd of this node does not run, and is started again')
  }
}
