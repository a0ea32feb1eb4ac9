/**
 * Detects whether this node is cut off: it hears fewer than half of the members. A network failure
 * is then more likely than the loss of that many nodes, so this node removes no instance for up to
 * two hours. If it is still cut off after that, it decides about all instances itself.
 *
 * Replaced members do not count. Exactly half does not count as cut off. Otherwise, when one of two
 * nodes fails, the other would show dead instances for hours.
 *
 * @module
 */

import { HORIZON_MS } from '../../constants.ts'
import type { Reach } from '../../neighbours.ts'
import type { MembershipLogOptions } from './membership-log.ts'
import { members as membersOf } from './membership.ts'
import type { Replacements } from './replacements.ts'
import { BEAT_MS } from '../constants.ts'

/** `alone`: cut off for longer than two hours. */
type State = 'connected' | 'isolated' | 'alone'

export interface IsolationOptions extends MembershipLogOptions {
  readonly replacements: Pick<Replacements, 'successorOf'>
}

export class Isolation implements Reach {
  readonly #options: IsolationOptions
  #period: { readonly sinceMs: number; held: number; countedAtMs: number } | undefined
  #cutOffAtMs: number | undefined
  #state: State = 'connected'
  #missesMember = false

  constructor(options: IsolationOptions) {
    this.#options = options
  }

  get isCutOff(): boolean {
    return this.#state !== 'connected'
  }

  get isHolding(): boolean {
    return this.#state === 'isolated'
  }

  /**
   * True after this node has been cut off for two hours. It then decides about all instances
   * itself.
   */
  get isAlone(): boolean {
    return this.#state === 'alone'
  }

  get missesMember(): boolean {
    return this.#missesMember
  }

  /** Updates the state. The isolation ends when half of the members are heard, and a sync with each returned node is done. */
  update(nowMs: number, isBooting: boolean): void {
    const headcount = this.#count(nowMs)
    const { total, alive } = headcount
    if (2 * alive < total) {
      if (!isBooting) this.#cutOffAtMs ??= nowMs
    } else if (this.#options.members.doubted(nowMs).length === 0) this.#cutOffAtMs = undefined
    this.#enter(this.#stateAt(nowMs), alive < total)
    this.#log(nowMs, headcount)
  }

  #count(nowMs: number): Headcount {
    const { core, members, replacements } = this.#options
    let total = 1
    let alive = 1
    for (const { node } of membersOf(core)) {
      if (node === core.options.node || replacements.successorOf(node) !== undefined) continue
      total += 1
      alive += Number(members.isAlive(node, nowMs))
    }
    return { total, alive }
  }

  #stateAt(nowMs: number): State {
    if (this.#cutOffAtMs === undefined) return 'connected'
    return nowMs - this.#cutOffAtMs < HORIZON_MS ? 'isolated' : 'alone'
  }

  /**
   * Enters a state. When the state changes, all entries are visited again, because the previous
   * state may have kept instances visible.
   */
  #enter(state: State, missesMember: boolean): void {
    const isStricter = (this.#missesMember && !missesMember) || state !== this.#state
    this.#state = state
    this.#missesMember = missesMember
    if (!isStricter) return
    const { homes } = this.#options.core
    for (const group of homes.groups()) homes.walk(group)
  }

  /** Logs when this node is cut off from the other members, and when that is over. */
  #log(nowMs: number, { total, alive }: Headcount): void {
    const { isCutOff } = this
    const reach = { members: total, reachable: alive }
    if (isCutOff && !this.#period) {
      this.#period = { sinceMs: nowMs, held: 0, countedAtMs: nowMs }
      const message =
        'this node is cut off from most members; it removes no instances for two hours'
      this.#options.log.warn(reach, message)
    }
    const period = this.#period
    if (!period) return
    if (!isCutOff) {
      this.#period = undefined
      const facts = { lastedMs: nowMs - period.sinceMs, ...reach, held: period.held }
      this.#options.log.info(facts, 'this node reaches enough members again')
    } else if (nowMs - period.countedAtMs >= BEAT_MS) {
      period.countedAtMs = nowMs
      period.held = Math.max(period.held, this.#countHeld())
    }
  }

  #countHeld(): number {
    let count = 0
    for (const { isolated } of this.#options.core.table.services()) count += isolated?.size ?? 0
    return count
  }
}

/** Members that count towards the majority, including this node. */
interface Headcount {
  readonly total: number
  readonly alive: number
}
