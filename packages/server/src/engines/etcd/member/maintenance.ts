/**
 * Keeps the database of an own member small. See `DESIGN.md`.
 *
 * @module
 */

import { untilAborted, type Actor, type Clock, type Logger } from '@rollcall/runtime'
import { Endpoint } from '../endpoint.ts'
import { EtcdFailure } from '../etcd-failure.ts'
import {
  ALARM_TYPE,
  ALARM_ACTION,
  type Alarm,
  type EtcdMember,
  type MemberStatus,
} from '../messages.ts'
import { METHODS, type Method } from '../methods.ts'
import { isTurnOf } from './turns.ts'

const LOOK_EVERY_MS = 10_000
const CALL_MS = 5_000
/** For compaction and defragmentation, which need about 5 s for each gigabyte of content. */
const LONG_CALL_MS = 300_000
const MIB = 1_024 * 1_024
/** A smaller database is not worth the interruption. */
const WORTH_BYTES = 100 * MIB
/** The part of the file that must be unused. In a full database, a smaller part is enough. */
const UNUSED = { normal: 0.5, full: 0.05 }
/** The part of the quota that a database may use to accept writes again. */
const WRITABLE_SHARE = 0.9

export interface MaintenanceOptions {
  /** The endpoint of the own member. */
  readonly url: string
  readonly quotaBytes: number
  /** Whether the member answers. A failed connection would delay those of the engine, too. */
  readonly isRunning: () => boolean
  /** The file size from which the database is defragmented; 100 MiB by default. */
  readonly worthBytes?: number
  readonly clock: Clock
  readonly log: Logger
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
  #seen: Seen | undefined

  constructor(options: MaintenanceOptions) {
    this.#options = options
    this.#endpoint = new Endpoint({ url: options.url, tls: {}, clock: options.clock })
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
    const { clock } = this.#options
    const stopped = untilAborted(signal)
    try {
      // The node does not wait for a compaction when it stops.
      do await Promise.race([this.#tryToMaintain(), stopped])
      while (await clock.sleep(LOOK_EVERY_MS, signal))
    } finally {
      this.#endpoint.close()
    }
  }

  async #tryToMaintain(): Promise<void> {
    if (!this.#options.isRunning()) return
    try {
      await this.#maintain()
    } catch (error) {
      if (!(error instanceof EtcdFailure)) throw error
      // The member restarts, is a learner or has no majority. The next look tries again.
      this.#options.log.debug({ reason: error.message }, 'the member of etcd was not maintained')
    }
  }

  async #maintain(): Promise<void> {
    let seen = await this.#look()
    const isFull = seen.alarms.some(({ alarm }) => alarm === ALARM_TYPE.noSpace)
    if (isFull) {
      await this.#compact(seen)
      seen = await this.#look()
    }
    if (this.#isWorth(seen, isFull) && (await this.#defragment(seen))) seen = await this.#look()
    if (isFull && (await this.#disarm(seen))) await this.#look()
  }

  async #look(): Promise<Seen> {
    const member = await this.#call(METHODS.status, {})
    const { alarms } = await this.#call(METHODS.alarm, { action: ALARM_ACTION.get })
    const { members } = await this.#call(METHODS.memberList, {})
    this.#seen = { member, members, alarms }
    return this.#seen
  }

  /** Deletes all old revisions. Watches that are behind have to read the content again. */
  async #compact({ member }: Seen): Promise<void> {
    const request = { revision: Number(member.header?.revision), physical: true }
    try {
      await this.#call(METHODS.compact, request, LONG_CALL_MS)
    } catch (error) {
      if (!(error instanceof EtcdFailure) || error.kind !== 'compacted') throw error
    }
  }

  #isWorth({ member }: Seen, isFull: boolean): boolean {
    const { worthBytes = WORTH_BYTES } = this.#options
    const size = Number(member.dbSize)
    const unused = 1 - Number(member.dbSizeInUse) / size
    return isFull ? unused > UNUSED.full : size > worthBytes && unused > UNUSED.normal
  }

  /** Returns false if another member has its turn. */
  async #defragment({ member, members }: Seen): Promise<boolean> {
    const { clock, log } = this.#options
    const own = member.header?.member_id ?? ''
    const ids = members.filter(({ isLearner }) => !isLearner).map(({ ID }) => ID)
    if (!isTurnOf(own, ids, clock.wallMs())) return false
    const others = ids.filter((id) => id !== own)
    if (member.leader === own && others.length > 0) {
      // Leases are renewed by the leader only. The other member may not run, so it changes.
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
   * Each member disarms its own alarm, because the others may still need to be defragmented. The alarm
   * of a removed member would otherwise remain.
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
    return this.#endpoint.call(method, request, { timeoutMs, token: undefined })
  }
}
