/**
 * Keeps the database and the raft log of this node's etcd member small. See `DESIGN.md`.
 *
 * @module
 */

import { untilAborted, type Actor, type ClockAndLog } from '@rollcall/runtime'
import { Endpoint } from '../client/endpoint.ts'
import { EtcdFailure } from '../client/etcd-failure.ts'
import {
  ALARM_TYPE,
  ALARM_ACTION,
  type Alarm,
  type EtcdMember,
  type MemberStatus,
} from '../client/messages.ts'
import { METHODS, type Method } from '../client/methods.ts'
import { HistoryBudget } from './history-budget.ts'
import { LogBudget } from './log-budget.ts'
import type { LogLimits } from './memory-settings.ts'
import { isFrom } from './releases.ts'
import { isTurnOf } from './turns.ts'

const LOOK_EVERY_MS = 10_000
const MEASURE_EVERY_MS = 500
/** For this time after an early compaction, further writes are expected to use the free pages. */
const REUSED_WITHIN_MS = 600_000
const CALL_MS = 5_000
/** The timeout for compaction and defragmentation, which take about 5 s per gigabyte of content. */
const LONG_CALL_MS = 300_000
/** Empty entries that are proposed at once, and so share a write to the disk. */
const FILLERS_AT_ONCE = 50
/** An id that no member has. */
const NO_MEMBER = '1'
const MIB = 1_024 * 1_024
/** A smaller database is not worth the interruption that defragmenting causes. */
const WORTH_BYTES = 100 * MIB
/**
 * The fraction of the file that must be unused before it is defragmented. Close to the quota, a
 * smaller fraction is enough.
 */
const UNUSED = { normal: 0.5, full: 0.05 }
/**
 * Above this fraction of the quota, the file is defragmented early and a space alarm is not
 * cleared.
 */
const WRITABLE_SHARE = 0.9

export interface MaintenanceOptions extends ClockAndLog {
  /** The endpoint of this node's member. */
  readonly url: string
  readonly quotaBytes: number
  /** Whether the member responds. A failed connection would also delay the engine's connections. */
  readonly isRunning: () => boolean
  /** The file size from which the database is defragmented; 100 MiB by default. */
  readonly worthBytes?: number
  /**
   * Returns the limits for the raft log, which depend on the running etcd release. If absent, the
   * raft log is left alone.
   */
  readonly logLimits?: (() => LogLimits) | undefined
  /** Whether the members tolerate empty entries, given this member's version. By default, they do. */
  readonly mayFill?: (version: string) => Promise<boolean>
}

export interface DatabaseStatus {
  /** The size of the file. etcd compares it with the quota. */
  readonly sizeBytes: number
  readonly usedBytes: number
  readonly quotaBytes: number
  /** Alarms of all members. */
  readonly alarms: readonly ('no_space' | 'corrupt')[]
}

interface Seen {
  readonly member: MemberStatus
  readonly members: readonly EtcdMember[]
  readonly alarms: readonly Alarm[]
}

export class Maintenance implements Actor {
  readonly #options: MaintenanceOptions
  readonly #endpoint: Endpoint
  readonly #budget: HistoryBudget
  readonly #logBudget = new LogBudget()
  #seen: Seen | undefined
  #shortenedAtMs = Number.NEGATIVE_INFINITY

  constructor(options: MaintenanceOptions) {
    this.#options = options
    this.#budget = new HistoryBudget(options.quotaBytes)
    this.#endpoint = new Endpoint({ url: options.url, clock: options.clock })
  }

  /** Undefined until the member has answered. */
  status(): DatabaseStatus | undefined {
    if (!this.#seen) return undefined
    const { member, alarms } = this.#seen
    return {
      sizeBytes: Number(member.dbSize),
      usedBytes: Number(member.dbSizeInUse),
      quotaBytes: this.#options.quotaBytes,
      alarms: alarms.map(({ alarm }) => (alarm === ALARM_TYPE.noSpace ? 'no_space' : 'corrupt')),
    }
  }

  async run(signal: AbortSignal): Promise<void> {
    const loops = Promise.all([
      this.#repeat(() => this.#maintain(), LOOK_EVERY_MS, signal),
      this.#repeat(() => this.#shortenHistory(), MEASURE_EVERY_MS, signal),
      this.#repeat(() => this.#shortenLog(signal), MEASURE_EVERY_MS, signal),
    ])
    try {
      // The node does not wait for a compaction when it stops.
      await Promise.race([loops, untilAborted(signal)])
    } finally {
      this.#endpoint.close()
    }
  }

  async #repeat(act: () => Promise<void>, everyMs: number, signal: AbortSignal): Promise<void> {
    const { isRunning, clock, log } = this.#options
    do {
      try {
        if (isRunning()) await act()
      } catch (error) {
        if (!(error instanceof EtcdFailure)) throw error
        // The member restarts, is a learner or has no majority. The next round tries again.
        log.debug({ reason: error.message }, 'the member of etcd was not maintained')
      }
    } while (await clock.sleep(everyMs, signal))
  }

  /**
   * Compacts the history early if needed. etcd reuses the pages that a compaction frees, so the
   * file stops growing without an interruption.
   */
  async #shortenHistory(): Promise<void> {
    const { quotaBytes, clock, log } = this.#options
    const { header, dbSizeInUse } = await this.#call(METHODS.status, {})
    const usedBytes = Number(dbSizeInUse)
    const revision = this.#budget.note({ revision: Number(header?.revision), usedBytes })
    if (revision === undefined) return
    const isOurs = await this.#compact(revision)
    this.#budget.reset()
    this.#shortenedAtMs = clock.monotonicMs()
    if (isOurs)
      log.info(
        { usedBytes, quotaBytes },
        'compacted the history of etcd early, to stay below the quota',
      )
  }

  /**
   * No etcd setting limits the size of the raft log in bytes, so the node pushes large entries out
   * of the log with empty entries. A request for the alarms is such an entry: it passes through the
   * log and changes nothing.
   */
  async #shortenLog(signal: AbortSignal): Promise<void> {
    const limits = this.#options.logLimits?.()
    if (!limits) return
    const status = await this.#call(METHODS.status, {})
    let raftIndex = Number(status.raftIndex)
    if (!this.#logBudget.note({ raftIndex, usedBytes: Number(status.dbSizeInUse) }, limits)) return
    if ((await this.#options.mayFill?.(status.version)) === false) return
    // The entries of clients and of other nodes count too.
    const endIndex = raftIndex + limits.entries
    for (let sent = 0; sent < limits.entries; sent += FILLERS_AT_ONCE) {
      if (raftIndex >= endIndex || signal.aborted) return
      const fill = () => this.#call(METHODS.alarm, { action: ALARM_ACTION.get })
      await Promise.all(Array.from({ length: FILLERS_AT_ONCE }, fill))
      raftIndex = Number((await this.#call(METHODS.status, {})).raftIndex)
    }
  }

  async #maintain(): Promise<void> {
    let seen = await this.#look()
    const isFull = seen.alarms.some(({ alarm }) => alarm === ALARM_TYPE.noSpace)
    if (isFull) {
      await this.#compact(Number(seen.member.header?.revision))
      if (!isFrom(seen.member.version, '3.5')) await this.#countFreedPages()
      seen = await this.#look()
    }
    if (this.#isWorth(seen, isFull) && (await this.#defragment(seen))) seen = await this.#look()
    if (isFull && (await this.#disarm(seen))) await this.#look()
  }

  async #look(): Promise<Seen> {
    const member = await this.#call(METHODS.status, {})
    // The request is a filler, which harms some versions. Every alarm is also among the errors.
    const { alarms } =
      member.errors.length > 0
        ? await this.#call(METHODS.alarm, { action: ALARM_ACTION.get })
        : { alarms: [] }
    const { members } = await this.#call(METHODS.memberList, {})
    this.#seen = { member, members, alarms }
    return this.#seen
  }

  /**
   * Compacts all members up to this revision. Returns false if the earlier revisions were already
   * gone. Watches that are further behind have to read the content again.
   */
  async #compact(revision: number): Promise<boolean> {
    try {
      await this.#call(METHODS.compact, { revision, physical: true }, LONG_CALL_MS)
      return true
    } catch (error) {
      if (!(error instanceof EtcdFailure) || error.kind !== 'compacted') throw error
      return false
    }
  }

  /**
   * etcd 3.4 counts the pages that a compaction has freed only after its next write. A full
   * database accepts no put, but it does store an alarm.
   */
  async #countFreedPages(): Promise<void> {
    for (const action of [ALARM_ACTION.activate, ALARM_ACTION.deactivate]) {
      await this.#call(METHODS.alarm, { action, memberID: NO_MEMBER, alarm: ALARM_TYPE.noSpace })
    }
  }

  #isWorth({ member }: Seen, isFull: boolean): boolean {
    const { worthBytes = WORTH_BYTES, quotaBytes, clock } = this.#options
    const size = Number(member.dbSize)
    const unused = 1 - Number(member.dbSizeInUse) / size
    if (isFull || size > WRITABLE_SHARE * quotaBytes) return unused > UNUSED.full
    const isReused = clock.monotonicMs() - this.#shortenedAtMs < REUSED_WITHIN_MS
    return !isReused && size > worthBytes && unused > UNUSED.normal
  }

  /** Defragments the member's database. Returns false if it is another member's turn. */
  async #defragment({ member, members }: Seen): Promise<boolean> {
    const { clock, log } = this.#options
    const own = member.header?.member_id ?? ''
    const ids = members.filter(({ isLearner }) => !isLearner).map(({ ID }) => ID)
    if (!isTurnOf(own, ids, clock.wallMs())) return false
    const others = ids.filter((id) => id !== own)
    if (member.leader === own && others.length > 0) {
      // Only the leader renews leases, so hand over the leadership first. The target rotates,
      // because the chosen member may be down.
      const targetID = others[Math.floor(clock.wallMs() / LOOK_EVERY_MS) % others.length] ?? ''
      await this.#call(METHODS.moveLeader, { targetID })
    }
    const startedMs = clock.monotonicMs()
    await this.#call(METHODS.defragment, {}, LONG_CALL_MS)
    const tookMs = Math.round(clock.monotonicMs() - startedMs)
    log.info({ beforeBytes: Number(member.dbSize), tookMs }, 'defragmented the database of etcd')
    return true
  }

  /**
   * Clears space alarms. Each member clears only its own alarm, because the other members may still
   * need defragmenting. It also clears the alarms of removed members, which would otherwise remain.
   */
  async #disarm({ member, members, alarms }: Seen): Promise<boolean> {
    const { quotaBytes, log } = this.#options
    if (Number(member.dbSize) > WRITABLE_SHARE * quotaBytes) return false
    const others = members.map(({ ID }) => ID).filter((ID) => ID !== member.header?.member_id)
    const ended = alarms.filter(({ memberID, alarm }) => {
      return alarm === ALARM_TYPE.noSpace && !others.includes(memberID)
    })
    for (const { memberID } of ended) {
      const action = ALARM_ACTION.deactivate
      await this.#call(METHODS.alarm, { action, memberID, alarm: ALARM_TYPE.noSpace })
    }
    if (ended.length > 0) log.info({}, 'the database of etcd has space again')
    return ended.length > 0
  }

  #call<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    timeoutMs: number = CALL_MS,
  ): Promise<Response> {
    return this.#endpoint.call(method, request, { timeoutMs })
  }
}
