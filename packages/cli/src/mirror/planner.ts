/**
 * Decides what one direction of a mirror writes. Pure: readings and the time are arguments.
 *
 * It follows the changes of the source at once, but corrects the target only after `SETTLE_MS`.
 * The list of the target may lag behind the writes, or another mirror may know more.
 *
 * @module
 */

import { hasKeysOf, type Copy, type DueCopies } from './copies.ts'
import type { SideStep } from './side.ts'

/** Eureka's caches are up to 30 s behind, and so may be those of another mirror's server. */
export const SETTLE_MS = 75_000

/** At its start, a mirror may find a copy whose original is only in its next reading. */
const CATCH_UP_MS = 3_000

export interface CopyStep extends SideStep {
  readonly copy: Copy
}

/** `unknown`: the target does not have the copy. `failed`: it can be read, but has not judged the step. */
export type StepOutcome = 'done' | 'unknown' | 'refused' | 'failed'

export interface PlannerOptions {
  readonly renewMs: number
  /** How long a copy stays when its original is missing, and the source has no record of its end. */
  readonly keepMs: number
}

/** Each is undefined if its side has not answered. */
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
  /** For a copy that another mirror has written: until then, that one may know a new original. */
  trustedUntilMs?: number
  hasEnded?: boolean
  isListed?: boolean
  missingSinceMs?: number | undefined
  differsSinceMs?: number | undefined
  refused?: { readonly step: CopyStep; readonly retryAtMs: number } | undefined
  failedAtMs?: number | undefined
}

/** A round may end early. Then copies that are wrong or would lapse have had their turn. */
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

  /** Returns false if the target has only repeated a refusal, also for another state of the copy. */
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
        // Consul and Nacos refuse a token that is replaced late as they refuse a copy.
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

  /** Never writes old content: another mirror may still reach the source. */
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
