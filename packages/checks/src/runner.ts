/**
 * Repeats the checks of many instances. Each check has its own timer, so none waits for another.
 *
 * @module
 */

import type { Clock, Random } from '@rollcall/runtime'
import {
  afterResult,
  isSameHealth,
  UNCHECKED,
  worstOf,
  type Health,
  type CheckStanding,
} from './health.ts'
import type { PlannedCheck } from './plan.ts'
import type { ProbeOptions, Prober, ProbeRules } from './prober.ts'

/** Checks that are added together start this far apart, but all start within one interval. */
const BEGIN_EVERY_MS = 1

export interface RunnerOptions<Key> {
  readonly prober: Pick<Prober, 'probe'>
  readonly clock: Clock
  readonly random: Random
  /** Called when the status or its reason changes. Must not throw. */
  readonly onChange: (key: Key, health: Health) => void
}

export interface CheckOptions extends ProbeRules {
  /**
   * The initial health, such as what another node has found. It holds until results contradict it.
   */
  readonly from?: Health | undefined
  /**
   * Whether to report each check's health in `parts`, and to call `onChange` when any part changes.
   */
  readonly hasParts?: boolean
}

interface Repeated {
  readonly check: PlannedCheck
  standing: CheckStanding
  cancel: () => void
}

interface Entry<Key> {
  readonly key: Key
  readonly text: string
  readonly checks: readonly Repeated[]
  readonly hasParts: boolean
  options: ProbeOptions
  health: Health
}

export class CheckRunner<Key> {
  readonly #options: RunnerOptions<Key>
  readonly #entries = new Map<Key, Entry<Key>>()
  readonly #closing = new AbortController()
  #lastBeginMs = -Infinity

  constructor(options: RunnerOptions<Key>) {
    this.#options = options
  }

  /**
   * Sets the checks of an instance. If the checks are unchanged, they keep their timers and
   * results. Otherwise they start from `from`, or else from the current health.
   */
  set(key: Key, planned: readonly PlannedCheck[], checkOptions: CheckOptions = {}): void {
    const { from, hasParts = false, ...rules } = checkOptions
    const options = { ...rules, signal: this.#closing.signal }
    if (options.signal.aborted) return
    const text = JSON.stringify(planned)
    const before = this.#entries.get(key)
    if (before?.text === text) {
      before.options = options
      return
    }
    this.delete(key)
    const first: Health = from ?? before?.health ?? UNCHECKED
    const checks = planned.map((check, at) => {
      const standing = { health: first.parts?.[at] ?? first, against: 0 }
      return { check, standing, cancel: () => {} }
    })
    const entry = { key, text, checks, hasParts, options, health: healthOf(checks, hasParts) }
    this.#entries.set(key, entry)
    for (const repeated of checks)
      this.#schedule(entry, repeated, this.#firstWaitMs(repeated.check))
  }

  delete(key: Key): void {
    for (const { cancel } of this.#entries.get(key)?.checks ?? []) cancel()
    this.#entries.delete(key)
  }

  healthOf(key: Key): Health | undefined {
    return this.#entries.get(key)?.health
  }

  /** Stops all checks, including those that are running. */
  close(): void {
    for (const key of this.#entries.keys()) this.delete(key)
    this.#closing.abort()
  }

  #firstWaitMs({ intervalMs }: PlannedCheck): number {
    const { clock, random } = this.#options
    const nowMs = clock.monotonicMs()
    const waitMs = Math.max(0, this.#lastBeginMs + BEGIN_EVERY_MS - nowMs)
    if (waitMs >= intervalMs) return random() * intervalMs
    this.#lastBeginMs = nowMs + waitMs
    return waitMs
  }

  #schedule(entry: Entry<Key>, repeated: Repeated, waitMs: number): void {
    repeated.cancel = this.#options.clock.after(waitMs, () => void this.#run(entry, repeated))
  }

  async #run(entry: Entry<Key>, repeated: Repeated): Promise<void> {
    const { prober, clock, onChange } = this.#options
    const { check } = repeated
    const startedMs = clock.monotonicMs()
    const problem = await prober.probe(check, entry.options)
    if (this.#entries.get(entry.key) !== entry) return
    repeated.standing = afterResult(repeated.standing, problem, check)
    this.#schedule(entry, repeated, startedMs + check.intervalMs - clock.monotonicMs())
    const health = healthOf(entry.checks, entry.hasParts)
    if (isSameHealth(health, entry.health)) return
    entry.health = health
    onChange(entry.key, health)
  }
}

function healthOf(checks: readonly Repeated[], hasParts: boolean): Health {
  const parts = checks.map(({ standing }) => standing.health)
  return hasParts ? { ...worstOf(parts), parts } : worstOf(parts)
}
