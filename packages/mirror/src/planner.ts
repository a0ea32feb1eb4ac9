/**
 * Decides what one direction of a mirror writes. Pure: readings and the time are arguments.
 *
 * The planner follows changes of the source at once, but corrects a difference in the target only
 * after `SETTLE_MS`. The target's list may lag behind the writes, or another mirror may have newer
 * information.
 *
 * @module
 */

import { hasKeysOf, type Copy, type DueCopies } from './copies.ts'
import type { SideStep } from './side.ts'

/**
 * How long a difference in the target is tolerated. Eureka's caches lag by up to 30 s, and so may
 * the caches of the server that another mirror reads.
 */
export const SETTLE_MS = 75_000

/**
 * How long a starting mirror keeps an existing copy without an original. The original may only
 * appear in the next reading.
 */
const CATCH_UP_MS = 3_000

export interface CopyStep extends SideStep {
  readonly copy: Copy
}

/**
 * The result of a step. `unknown`: the target does not have the copy. `failed`: the target can be
 * read, but was unavailable for this write.
 */
export type StepOutcome = 'done' | 'unknown' | 'refused' | 'failed'

export interface PlannerOptions {
  readonly renewMs: number
  /** How long a copy stays when its original is missing, and the source has no record of its end. */
  readonly keepMs: number
}

/**
 * The input of one round. `wanted` is undefined if the source did not answer, and `listed` if the
 * target did not.
 */
export interface Sight {
  readonly wanted: DueCopies | undefined
  readonly listed: ReadonlyMap<string, Copy> | undefined
  readonly nowMs: number
}

interface Tracked {
  copy: Copy
  /** The state that the target has accepted; undefined while it lacks the copy. */
  written: string | undefined
  renewAtMs: number
  /** The epoch in which the source last listed the original. */
  epoch?: number | undefined
  /**
   * Set for a copy that another mirror wrote. Until this time, that mirror may know an original
   * that this mirror has not seen yet.
   */
  trustedUntilMs?: number
  hasEnded?: boolean
  isListed?: boolean
  missingSinceMs?: number | undefined
  differsSinceMs?: number | undefined
  refused?: { readonly step: CopyStep; readonly retryAtMs: number } | undefined
  failedAtMs?: number | undefined
}

/**
 * The order of steps. A round may run out of time, so copies that are wrong or about to expire come
 * first.
 */
const URGENCY: readonly CopyStep['action'][] = ['remove', 'update', 'renew', 'add']

/** The state of a copy that must be written again, whatever its fingerprint says. */
const OUTDATED = ''

export class Planner {
  readonly #options: PlannerOptions
  readonly #tracked = new Map<string, Tracked>()
  /** When each copy was removed. The target may still list it. */
  readonly #removedAtMs = new Map<string, number>()
  #wasListed = true
  #trustMs = CATCH_UP_MS

  constructor(options: PlannerOptions) {
    this.#options = options
  }

  /** The services that have copies. */
  services(): Set<string> {
    return new Set([...this.#tracked.values()].map(({ copy }) => copy.service))
  }

  /** Returns the steps that are due, most urgent first. A step without an outcome is planned again. */
  plan(sight: Sight): CopyStep[] {
    this.#track(sight)
    const steps: CopyStep[] = []
    for (const [id, tracked] of this.#tracked) {
      const copy = sight.wanted?.copies.get(id)
      const step = copy ? this.#follow(tracked, copy, sight) : this.#miss(tracked, sight)
      const { refused } = tracked
      const isWaiting = step && refused && isSame(refused.step, step)
      if (step && !(isWaiting && sight.nowMs < refused.retryAtMs)) steps.push(step)
    }
    // A failure ends the writes of a round. A step that always fails must not block the others.
    const failedAtMs = ({ copy }: CopyStep) => this.#tracked.get(copy.id)?.failedAtMs
    const urgent = URGENCY.flatMap((action) => steps.filter((step) => step.action === action))
    const failed = urgent.filter((step) => failedAtMs(step) !== undefined)
    return [
      ...urgent.filter((step) => failedAtMs(step) === undefined),
      ...failed.sort((a, b) => (failedAtMs(a) ?? 0) - (failedAtMs(b) ?? 0)),
    ]
  }

  /**
   * Records the outcome of a step. Returns false if the target has merely repeated its refusal of
   * this action, even for another state of the copy.
   */
  record(step: CopyStep, outcome: StepOutcome, nowMs: number): boolean {
    const { id, state } = step.copy
    const tracked = this.#tracked.get(id)
    if (!tracked) return true
    tracked.failedAtMs = outcome === 'failed' ? nowMs : undefined
    if (outcome === 'failed') return true
    const nextMs = nowMs + this.#options.renewMs
    const isRepeated = tracked.refused?.step.action === step.action
    tracked.refused = outcome === 'refused' ? { step, retryAtMs: nextMs } : undefined
    if (outcome === 'refused') return !isRepeated
    tracked.renewAtMs = nextMs
    if (step.action === 'remove') {
      this.#tracked.delete(id)
      this.#removedAtMs.set(id, nowMs)
    } else if (outcome === 'unknown') {
      tracked.written = undefined
    } else if (step.action !== 'renew') {
      tracked.written = state
      tracked.differsSinceMs = undefined
    }
    return true
  }

  /** Takes over the copies of earlier and other mirrors, and notes new originals. */
  #track({ wanted, listed, nowMs }: Sight): void {
    for (const [id, atMs] of this.#removedAtMs) {
      if (nowMs - atMs >= SETTLE_MS) this.#removedAtMs.delete(id)
    }
    if (listed && !this.#wasListed) {
      for (const one of this.#tracked.values()) {
        // The target may have restarted without its data. A renewal finds out.
        one.renewAtMs = nowMs
        // Retry refused steps too. If a token was replaced too late, Consul and Nacos refused it in
        // the same way as an invalid copy.
        one.refused &&= { ...one.refused, retryAtMs: nowMs }
      }
    }
    this.#wasListed = listed !== undefined
    for (const [id, copy] of listed ?? []) {
      if (this.#tracked.has(id) || this.#removedAtMs.has(id)) continue
      const written = hasKeysOf(copy, wanted?.copies.get(id) ?? copy) ? copy.state : OUTDATED
      this.#tracked.set(id, {
        copy,
        written,
        renewAtMs: nowMs,
        trustedUntilMs: nowMs + this.#trustMs,
      })
    }
    if (listed) this.#trustMs = SETTLE_MS
    for (const [id, copy] of wanted?.copies ?? []) {
      if (this.#tracked.has(id)) continue
      this.#tracked.set(id, { copy, written: undefined, renewAtMs: nowMs })
    }
  }

  #follow(tracked: Tracked, copy: Copy, { wanted, listed, nowMs }: Sight): CopyStep | undefined {
    tracked.copy = copy
    tracked.epoch = wanted?.epoch
    tracked.hasEnded = false
    tracked.trustedUntilMs = nowMs
    tracked.missingSinceMs = undefined
    // Another mirror may have removed the copy. If it was right, the next round will know.
    if (tracked.isListed && listed?.has(copy.id) === false) {
      tracked.renewAtMs = Math.min(tracked.renewAtMs, nowMs + 1)
    }
    tracked.isListed = listed?.has(copy.id) ?? false
    const found = listed?.get(copy.id)
    const differs = listed !== undefined && !(found?.state === copy.state && hasKeysOf(found, copy))
    tracked.differsSinceMs = differs ? (tracked.differsSinceMs ?? nowMs) : undefined
    if (tracked.written === undefined) return { action: 'add', copy }
    const isWrong = nowMs - (tracked.differsSinceMs ?? nowMs) >= SETTLE_MS
    if (isWrong || tracked.written !== copy.state) return { action: 'update', copy }
    return nowMs >= tracked.renewAtMs ? { action: 'renew', copy } : undefined
  }

  /**
   * Plans the step for a copy whose original is not in the reading. It only renews or removes the
   * copy, and never writes old content, because another mirror may still reach the source.
   */
  #miss(tracked: Tracked, { wanted, listed, nowMs }: Sight): CopyStep | undefined {
    const { id, service } = tracked.copy
    const isMissing = wanted !== undefined && !wanted.hides(service)
    if (isMissing) tracked.missingSinceMs ??= nowMs
    // A service of a large catalog may be postponed in most rounds, and the time must still run out.
    else if (!wanted?.postponed?.has(service.toLowerCase())) tracked.missingSinceMs = undefined
    tracked.hasEnded ||=
      wanted?.ended.has(id) === true ||
      (nowMs >= (tracked.trustedUntilMs ?? nowMs) && wanted?.isCertain?.(tracked.copy) === true) ||
      (isMissing && wanted.epoch !== undefined && wanted.epoch === tracked.epoch) ||
      (isMissing && nowMs - (tracked.missingSinceMs ?? nowMs) >= this.#options.keepMs)
    const copy = listed?.get(id) ?? tracked.copy
    if (tracked.hasEnded) return { action: 'remove', copy }
    const isDue = tracked.written !== undefined && nowMs >= tracked.renewAtMs
    return isDue ? { action: 'renew', copy } : undefined
  }
}

function isSame(one: CopyStep, other: CopyStep): boolean {
  return one.action === other.action && one.copy.state === other.copy.state
}
