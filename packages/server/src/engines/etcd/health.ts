/**
 * Checks every second whether etcd is writable, so that requests can fail fast.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { Listeners } from '@rollcall/runtime'
import type { EngineCluster } from '../../catalog/engine.ts'
import { asRefusal, engineFull, EtcdFailure } from './client/etcd-failure.ts'
import type { EtcdMember, MemberStatus } from './client/messages.ts'
import type { EtcdParts } from './local-state.ts'
import { formatEtcdId } from './member-probes.ts'
import { METHODS } from './client/methods.ts'
import { isSoundVersion } from './sound-version.ts'

const LOOK_EVERY_MS = 1_000
/** Timeout of a check. */
const LOOK_MS = 1_000
/** A single failed check may be caused by an election. After two, etcd counts as unavailable. */
const FAILS = 2

export interface HealthOptions extends EtcdParts {
  /** Returns why the catalog must not change, although etcd is writable. */
  readonly refusal?: () => string | undefined
  /** Returns why etcd cannot be reached, if the reason is known. */
  readonly obstacle?: () => string | undefined
}

/** The state that the current member reports. */
export interface MemberReport extends Omit<EngineCluster, 'members'> {
  readonly members: readonly EtcdMember[]
  readonly sizeBytes: number
  /** The quota. Undefined if there is none, or if etcd does not report it. */
  readonly quotaBytes: number | undefined
  /**
   * The bytes left under the quota, including free pages in the database. Undefined whenever
   * `quotaBytes` is undefined.
   */
  readonly freeBytes: number | undefined
}

export class Health {
  readonly #options: HealthOptions
  readonly #listeners = new Listeners()
  #broken: string | undefined
  /** Whether `#broken` only says that no majority has answered. */
  #isUnanswered = false
  #fails = 0
  #seen: MemberReport | undefined
  #warned = false

  constructor(options: HealthOptions) {
    this.#options = options
  }

  get broken(): string | undefined {
    return this.#broken
  }

  /** Whether the database has reached its quota. */
  get isFull(): boolean {
    return this.#broken === NO_SPACE
  }

  /** The member's latest report. Undefined until etcd has responded. */
  get seen(): MemberReport | undefined {
    return this.#seen
  }

  onChange(listener: () => void): () => void {
    return this.#listeners.add(listener)
  }

  /**
   * Call this after each commit, since a commit proves that there is a majority. A commit that
   * waited for an election can succeed up to a second before the next health check, and the writes
   * that follow it must not be rejected.
   */
  noteCommit(): void {
    this.#fails = 0
    if (this.#isUnanswered) this.#set(this.#options.refusal?.())
    this.#isUnanswered = false
  }

  async run(signal: AbortSignal): Promise<void> {
    do await this.#look()
    while (await this.#options.clock.sleep(LOOK_EVERY_MS, signal))
  }

  async #look(): Promise<void> {
    const { client, local, refusal: refuse, obstacle } = this.#options
    try {
      await local.rollbacks?.check(LOOK_MS)
      const known = local.isOpen ? local.generation : undefined
      // This read needs a majority. The status of a member does not.
      const key = local.keyspace.generation
      const { header, kvs } = await client.call(METHODS.range, { key }, LOOK_MS)
      // A watch that is waiting for a later revision would miss the new generation after a
      // recovery.
      if (known) local.found(kvs[0], known)
      await local.ensure()
      const status = await this.#see(Number(header?.raft_term))
      this.#fails = 0
      this.#isUnanswered = false
      const isFull = status?.errors.some((error) => error.includes('NOSPACE')) === true
      this.#set(isFull ? NO_SPACE : refuse?.())
    } catch (error) {
      const refusal = asRefusal(error)
      if (!(refusal instanceof RegistryError)) throw error
      this.#fails += 1
      const isPassing = error instanceof EtcdFailure && error.isPassing
      if (isPassing && this.#fails < FAILS) return
      this.#isUnanswered = isPassing
      local.refreshLane()
      if (this.#seen) this.#seen = { ...this.#seen, leader: undefined }
      this.#set(refuse?.() ?? (isPassing ? obstacle?.() : undefined) ?? refusal.message)
    }
  }

  /**
   * Reads display-only information. Some etcd releases return the status only to root, and some
   * also restrict the member list, so the catalog must work without either.
   */
  async #see(term: number): Promise<MemberStatus | undefined> {
    const { client } = this.#options
    const [status, list] = await Promise.all([
      client.glance(METHODS.status, LOOK_MS),
      client.glance(METHODS.memberList, LOOK_MS),
    ])
    this.#seen = { members: list?.members ?? this.#seen?.members ?? [], term, ...shownBy(status) }
    const { version } = this.#seen
    if (this.#warned || version === '' || isSoundVersion(version)) return status
    this.#warned = true
    this.#options.log.warn(
      { version },
      'this etcd has known faults in leases and watches; use 3.5.8 or later',
    )
    return status
  }

  #set(broken: string | undefined): void {
    if (this.#broken === broken) return
    const { log, client } = this.#options
    if (broken === undefined) log.info({ url: client.url }, 'etcd is writable again')
    else if (this.#broken === undefined) log.error({ reason: broken }, 'etcd is not writable')
    this.#broken = broken
    this.#listeners.notify()
  }
}

export const NO_LEADER = '0'

function shownBy(status: MemberStatus | undefined): Omit<MemberReport, 'members' | 'term'> {
  if (!status) {
    return { version: '', leader: null, sizeBytes: 0, quotaBytes: undefined, freeBytes: undefined }
  }
  const { version, leader, dbSize, dbSizeInUse, dbSizeQuota } = status
  const quotaBytes = Number(dbSizeQuota) > 0 ? Number(dbSizeQuota) : undefined
  return {
    version,
    leader: leader === NO_LEADER ? undefined : formatEtcdId(leader),
    sizeBytes: Number(dbSize),
    quotaBytes,
    freeBytes: quotaBytes && Math.max(0, quotaBytes - Number(dbSizeInUse)),
  }
}

const NO_SPACE = engineFull().message
