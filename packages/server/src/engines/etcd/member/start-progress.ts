/**
 * Follows a member from the start of its process until it answers. That time grows with the
 * database and has no limit, so a start fails only if the member does nothing. See `DESIGN.md`.
 *
 * @module
 */

import { unlessCode } from '@rollcall/protocol/errors'
import { deferred, untilAborted, type Actor, type ClockAndLog } from '@rollcall/runtime'
import {
  activityOf,
  describeActivity,
  type MemberActivity,
  type MemberSample,
} from './member-activity.ts'
import type { Membership } from './membership.ts'

const MEASURE_EVERY_MS = 1_000
const REPORT_EVERY_MS = 10_000
/** Limits in measurements instead of time, so that a pause of the machine does not count. */
const MEASUREMENTS = {
  /** A start that ends within this number shows no activity. */
  quickStart: 5,
  /** An activity stays visible for this long, since a slow link delivers entries in bursts. */
  shownIdle: 5,
  stalled: 60,
} as const

export interface StartProgressOptions extends ClockAndLog {
  readonly measure: () => Promise<MemberSample>
  /** The raft address of the member. */
  readonly advertise: string
  /** Reaches the other members. */
  readonly membership?: (() => Pick<Membership, 'announceJoin' | 'databaseBytes'>) | undefined
}

export class StartProgress implements Actor {
  readonly #options: StartProgressOptions
  readonly #stalled = deferred()
  #activity: MemberActivity | undefined
  #hasCopied = false
  #totalBytes: number | undefined

  constructor(options: StartProgressOptions) {
    this.#options = options
  }

  /** Resolves when the member has done nothing for a minute. */
  get stalled(): Promise<void> {
    return this.#stalled.promise
  }

  /** What delays the start. Undefined in its first seconds, and while the member only waits. */
  get activity(): MemberActivity | undefined {
    if (this.#activity?.kind !== 'copying' || this.#totalBytes === undefined) return this.#activity
    const { receivedBytes } = this.#activity.copy
    // The databases of two members differ in their free pages.
    const totalBytes = Math.max(receivedBytes, this.#totalBytes)
    return { kind: 'copying', copy: { receivedBytes, totalBytes } }
  }

  async run(signal: AbortSignal): Promise<void> {
    // A stop does not wait for a request, which can take seconds.
    await Promise.race([this.#measure(signal), this.#report(signal), untilAborted(signal)])
    this.#activity = undefined
  }

  async #measure(signal: AbortSignal): Promise<void> {
    const { measure, clock } = this.#options
    let before: MemberSample | undefined
    let idleCount = 0
    for (let count = 1; await clock.sleep(MEASURE_EVERY_MS, signal); count += 1) {
      const sample = await measure()
      if (signal.aborted) return
      const activity = activityOf(before, sample)
      before = sample
      idleCount = activity ? 0 : idleCount + 1
      if (activity && count > MEASUREMENTS.quickStart) this.#activity = activity
      this.#hasCopied ||= this.#activity?.kind === 'copying'
      if (idleCount === MEASUREMENTS.shownIdle) this.#activity = undefined
      if (idleCount === MEASUREMENTS.stalled) this.#stalled.resolve()
    }
  }

  async #report(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#options
    while (await clock.sleep(REPORT_EVERY_MS, signal)) {
      if (this.#activity && this.#hasCopied) await unlessCode('any', () => this.#keepPlace())
      const { activity } = this
      if (activity) log.info({ reason: describeActivity(activity) }, 'this node waits for its etcd')
    }
  }

  /** Keeps other joining nodes from removing this member, and learns the size of the copy. */
  async #keepPlace(): Promise<void> {
    const membership = this.#options.membership?.()
    await membership?.announceJoin(this.#options.advertise)
    this.#totalBytes = await membership?.databaseBytes()
  }
}
