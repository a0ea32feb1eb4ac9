/**
 * Keeps a record in the instance plane for each persistent instance in the catalog. The keeper
 * reviews an instance when one of the planes, the instance's health or the set of nodes has
 * changed, and when a review is due.
 *
 * @module
 */

import { CheckRunner, type Prober } from '@rollcall/checks'
import { getOrAdd, withoutRepeats, type Actor, type Random } from '@rollcall/runtime'
import { instanceKeyText, type InstanceKey } from '../../instances/index.ts'
import { NetworkFault, limitSockets, type SocketOptions } from './probers.ts'
import { Duty, type DutyParts } from './duty.ts'
import type { OwnChecks } from './own-checks.ts'

export interface KeeperOptions
  extends
    Omit<DutyParts, 'runner' | 'networkFault' | 'failureLog' | 'disturbedAtMs'>,
    SocketOptions {
  readonly prober: Pick<Prober, 'probe'>
  readonly random: Random
}

const TICK_MS = 1_000
/**
 * Delays reviews to batch changes. If two nodes both rank themselves first, it also limits how fast
 * they overwrite each other.
 */
const GATHER_MS = 20
const REVIEWS_PER_TURN = 200
const ENQUEUED_PER_TURN = 2_000

export class Keeper implements Actor {
  readonly #parts: DutyParts
  readonly #duties = new Map<string, Duty>()
  readonly #pending = new Set<Duty>()
  /** The instances that the current full review has not enqueued yet. */
  #walk: Iterator<InstanceKey, void> | undefined
  #isRunning = false
  #disturbedAtMs = -Infinity
  #cancelTurn: (() => void) | undefined

  /**
   * Create the keeper before the instance plane loads its records, so that the keeper finds the
   * records that have no definition.
   */
  constructor(options: KeeperOptions) {
    const { instances, clock, random } = options
    const failureLog = withoutRepeats(options.log, clock)
    const networkFault = new NetworkFault(() => options.nodes.isCutOff)
    const prober = limitSockets(networkFault.wrap(options.prober), {
      ...options,
      log: failureLog,
    })
    const onChange = ({ key }: OwnChecks): void => {
      this.#enqueue(key)
    }
    const runner = new CheckRunner<OwnChecks>({ prober, clock, random, onChange })
    const disturbedAtMs = (): number => this.#disturbedAtMs
    this.#parts = { ...options, runner, networkFault, failureLog, disturbedAtMs }
    instances.persistent.follow((key) => {
      this.#enqueue(key)
    })
  }

  /** Counts the instances that this node renews, and those whose checks the call rule refuses. */
  counts(): { readonly kept: number; readonly refused: number } {
    const kept = [...this.#duties.values()].filter(({ isFirst }) => isFirst)
    return { kept: kept.length, refused: kept.filter(({ checks }) => checks.isRefused).length }
  }

  /**
   * Schedules a review of an instance. Call it after a change that affects the instance but is not
   * visible in its own record or definition.
   */
  review(key: InstanceKey): void {
    this.#enqueue(key)
  }

  async run(signal: AbortSignal): Promise<void> {
    const { instances, definitions, nodes, runner, clock } = this.#parts
    nodes.look()
    const unfollow = definitions.follow((key) => {
      if (key) this.#enqueue(key).startSettling()
      else this.#enqueueAll()
    })
    this.#isRunning = true
    try {
      this.#turn()
      while (await clock.sleep(TICK_MS, signal)) {
        const hasChanged = nodes.look()
        if (hasChanged || nodes.hasQuietMember) this.#disturbedAtMs = instances.persistent.nowMs()
        if (hasChanged) this.#enqueueAll()
        const nowMs = clock.monotonicMs()
        for (const duty of this.#duties.values()) if (duty.dueAtMs <= nowMs) this.#pending.add(duty)
        if (this.#pending.size > 0) this.#turnAfter(GATHER_MS)
      }
    } finally {
      this.#isRunning = false
      this.#cancelTurn?.()
      unfollow()
      runner.close()
    }
  }

  #enqueueAll(): void {
    this.#walk = this.#allKeys()
    this.#turnAfter(0)
  }

  *#allKeys(): Generator<InstanceKey, void> {
    const { definitions } = this.#parts
    for (const { place } of definitions.all()) yield place
    for (const { key } of this.#duties.values()) if (!definitions.get(key)) yield key
  }

  #walkOn(): void {
    for (let count = 0; this.#walk && count < ENQUEUED_PER_TURN; count += 1) {
      const { done, value } = this.#walk.next()
      if (done === true) this.#walk = undefined
      else this.#pending.add(this.#dutyOf(value))
    }
  }

  #enqueue(key: InstanceKey): Duty {
    const duty = this.#dutyOf(key)
    this.#pending.add(duty)
    this.#turnAfter(GATHER_MS)
    return duty
  }

  #dutyOf(key: InstanceKey): Duty {
    return getOrAdd(this.#duties, instanceKeyText(key), () => new Duty(key, this.#parts))
  }

  #turnAfter(ms: number): void {
    if (!this.#isRunning) return
    this.#cancelTurn ??= this.#parts.clock.after(ms, () => {
      this.#turn()
    })
  }

  #turn(): void {
    this.#walkOn()
    const duties: Duty[] = []
    for (const duty of this.#pending) if (duties.push(duty) === REVIEWS_PER_TURN) break
    this.#cancelTurn = undefined
    if (this.#walk || this.#pending.size > duties.length) this.#turnAfter(0)
    for (const duty of duties) {
      this.#pending.delete(duty)
      if (!duty.review()) this.#duties.delete(instanceKeyText(duty.key))
    }
  }
}
