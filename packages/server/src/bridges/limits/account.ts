/**
 * The usage that this node has recorded for one principal with limits. It survives reloads of the
 * access file.
 *
 * @module
 */

import type { LimitUse } from '@rollcall/protocol'
import { overLimit, type Excess, type PrincipalLimits, type Rights } from '../../security/index.ts'

/** The name of a limit in the access file, or of a share. */
export type UseName = LimitUse['limit']

/** What a call adds to the sizes and counts of a principal. */
export type Growth = Partial<Record<Exclude<UseName, 'writesPerSecond' | 'watchers'>, number>>

/**
 * Refusals beyond this rate are delayed, so that a client without a backoff cannot keep the node
 * busy.
 */
const REFUSALS_PER_SECOND = 100
const DELAY_MAX_MS = 1_000
/**
 * The longest wait after a large batch of writes. It is below the timeout of the SDK, so that an
 * import can continue.
 */
const DEBT_MAX_MS = 5_000

export class Account {
  readonly principal: string
  rights: Rights
  limits: PrincipalLimits = {}
  /** The growth that the calls in progress have reserved. */
  readonly reserved: Growth = {}
  readonly refusals: Partial<Record<UseName, number>> = {}
  readonly #refused = new Bucket(REFUSALS_PER_SECOND, DELAY_MAX_MS)
  #writes: Bucket | undefined
  /** The number of writes in the current second of the clock, and in the second before it. */
  #recent = { second: 0, writes: 0, before: 0 }

  constructor(principal: string, rights: Rights) {
    this.principal = principal
    this.rights = rights
  }

  update(rights: Rights, limits: PrincipalLimits): void {
    const { writesPerSecond: rate } = limits
    if (rate !== this.limits.writesPerSecond)
      this.#writes = rate === undefined ? undefined : new Bucket(rate, DEBT_MAX_MS)
    this.rights = rights
    this.limits = limits
  }

  /** Throws `rate_limited` unless the principal may write now. */
  checkRate(nowMs: number): void {
    const waitMs = this.#writes?.waitMs(nowMs) ?? 0
    if (waitMs === 0) return
    const limit = this.limits.writesPerSecond ?? 0
    const retryAfterMs = Math.ceil(waitMs / 1_000) * 1_000
    this.refuse({ what: 'writesPerSecond', limit, retryAfterMs }, nowMs)
  }

  noteWrites(count: number, nowMs: number): void {
    this.#writes?.take(count, nowMs)
    this.#recentAt(nowMs).writes += count
  }

  writesOfLastSecond(nowMs: number): number {
    return this.#recentAt(nowMs).before
  }

  refuse(excess: Omit<Excess, 'principal'>, nowMs: number): never {
    this.refusals[excess.what] = (this.refusals[excess.what] ?? 0) + 1
    this.#refused.take(1, nowMs)
    throw overLimit({ principal: this.principal, ...excess })
  }

  /** How long to hold back the answer to a refused request. */
  delayMs(nowMs: number): number {
    return Math.min(this.#refused.waitMs(nowMs), DELAY_MAX_MS)
  }

  #recentAt(nowMs: number): { writes: number; readonly before: number } {
    const second = Math.floor(nowMs / 1_000)
    const last = this.#recent
    if (second !== last.second)
      this.#recent = { second, writes: 0, before: second === last.second + 1 ? last.writes : 0 }
    return this.#recent
  }
}

/** A token bucket that holds the tokens of one second, and may go into debt. */
class Bucket {
  readonly #perSecond: number
  readonly #debtMaxMs: number
  /** The time at which the bucket is full again. */
  #fullAtMs = Number.NEGATIVE_INFINITY

  constructor(perSecond: number, debtMaxMs: number) {
    this.#perSecond = perSecond
    this.#debtMaxMs = debtMaxMs
  }

  /** Returns the time until the bucket has a token. */
  waitMs(nowMs: number): number {
    // Rounding removes the floating-point error that `take` adds up.
    const waitMs = Math.round(this.#fullAtMs - nowMs - 1_000 + 1_000 / this.#perSecond)
    return Math.max(0, waitMs)
  }

  take(tokens: number, nowMs: number): void {
    const fullAtMs = Math.max(this.#fullAtMs, nowMs) + (tokens * 1_000) / this.#perSecond
    this.#fullAtMs = Math.min(fullAtMs, nowMs + 1_000 + this.#debtMaxMs)
  }
}
