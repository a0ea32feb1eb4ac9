/**
 * Keeps one machine supplied with the stored rules. Only one call to the machine is open at a time,
 * so these requests cannot overtake each other. The next comparison corrects any other difference.
 *
 * @module
 */

import { isGatewayKind, type SentinelMachine, type SentinelRuleKind } from '@rollcall/protocol'
import { exponentialDelayMs, type Clock, type Logger } from '@rollcall/runtime'
import type { SentinelRuleSets, StoredRules } from '../../catalog/index.ts'
import type { CalledMachine } from './callers.ts'
import { failureText, type Comparison, type CalledPort, type Shipment } from './shipment.ts'

export type DeliveryState = Pick<SentinelMachine, 'delivery' | 'reason'>

export interface RecipientParts {
  readonly port: CalledPort
  readonly rules: Pick<SentinelRuleSets, 'of'>
  readonly shipmentOf: (kind: SentinelRuleKind, stored: StoredRules) => Shipment
  /**
   * Resolves to true once the view has all changes up to now, and to false if the catalog has no
   * majority.
   */
  readonly catchUp: () => Promise<boolean>
  /**
   * Resolves when all due visits have started, so that sending a change never waits for a
   * comparison.
   */
  readonly afterOthers: () => Promise<void>
  /** Whether nodes that this node cannot reach may be calling the same machine. */
  readonly isCutOff: () => boolean
  readonly onRestored: () => void
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly log: Logger
}

/** The result of the last attempt to deliver one kind of rules. */
interface Result {
  readonly stored: StoredRules
  readonly state: DeliveryState
  /**
   * The digest of the rules that the machine had after accepting the stored rules, if they still
   * differed.
   */
  readonly digest?: string
  /**
   * Set when two attempts had the same wrong result. Until this time, a third attempt is made only
   * if the rules on the machine change.
   */
  readonly futileUntilMs?: number
}

/**
 * The pause after futile attempts. It is long because a client writes all rules to its log each
 * time it receives them.
 */
const FUTILE_MS = 60_000
/**
 * The interval of comparisons while no heartbeats arrive. It equals the shortest default interval
 * between heartbeats.
 */
const COMPARE_EVERY_MS = 5_000
/**
 * The interval of the timer while heartbeats trigger the comparisons. It is longer than the longest
 * default interval between heartbeats.
 */
const HEARD_WITHIN_MS = 12_000
const PAUSE_MIN_MS = 500

export const SENDING: DeliveryState = { delivery: 'pending', reason: 'the rules are being sent' }
const CURRENT: DeliveryState = { delivery: 'current' }
const NO_GATEWAY: DeliveryState = {
  delivery: 'current',
  reason: 'it is not a gateway, so gateway and api rules do not apply',
}
const UNCERTAIN: DeliveryState = {
  delivery: 'pending',
  reason: 'it has other rules, which may be newer: the catalog is unavailable to its node',
}

export class Recipient {
  machine: CalledMachine
  /** Monotonic time of the next visit. */
  dueAtMs = 0
  isBusy = false
  /** Set when this node is no longer responsible for the machine. */
  isDropped = false
  readonly #parts: RecipientParts
  readonly #results = new Map<SentinelRuleKind, Result>()
  /** The kinds of rules that were sent from a view that may have been outdated. */
  readonly #filled = new Set<SentinelRuleKind>()
  /** Why the last visit did not reach the machine. */
  #unreached: DeliveryState | undefined
  #failures = 0
  #beganAtMs = -Infinity
  #heardAtMs = -Infinity

  constructor(machine: CalledMachine, parts: RecipientParts) {
    this.machine = machine
    this.#parts = parts
  }

  get state(): DeliveryState {
    if (this.#unreached) return this.#unreached
    const kinds = [...this.#parts.rules.of(this.machine.app)]
    const states = kinds.map(([kind, stored]) => this.#resultOf(kind, stored)?.state ?? SENDING)
    return (
      states.find(({ delivery }) => delivery === 'failed') ??
      states.find(({ delivery }) => delivery !== 'current') ??
      (states.includes(NO_GATEWAY) ? NO_GATEWAY : CURRENT)
    )
  }

  /**
   * Schedules a comparison after a heartbeat. Any heartbeat may be the first of a new process, and
   * nothing in it shows that.
   */
  heard(): void {
    this.#heardAtMs = this.#parts.clock.monotonicMs()
    this.dueAtMs = Math.min(this.dueAtMs, this.#beganAtMs + PAUSE_MIN_MS)
  }

  /**
   * Compares each stored kind of rules with the machine, and sends those that differ. Rejects only
   * for bugs.
   */
  async visit(): Promise<void> {
    const { clock, rules, log } = this.#parts
    const { app, id } = this.machine
    const before = this.state
    this.#beganAtMs = clock.monotonicMs()
    this.dueAtMs = Infinity
    // New versions come first. A kind that has failed comes last, because it may abort the visit
    // again.
    const rank = ([kind, stored]: [SentinelRuleKind, StoredRules]): number =>
      ['pending', 'current', 'failed'].indexOf(this.#resultOf(kind, stored)?.state.delivery ?? '')
    let unreached: DeliveryState | undefined
    for (const [kind] of [...rules.of(app)].sort((a, b) => rank(a) - rank(b))) {
      unreached ??= await this.#deliver(kind)
    }
    if (this.isDropped) return
    this.#unreached = unreached
    if (unreached) this.#filled.clear()
    const { delivery, reason } = this.state
    const hasFailed = delivery === 'failed' || delivery === 'not_called'
    if (hasFailed && reason !== before.reason) {
      log.warn({ app, machine: id, reason }, 'failed to send the rules to a machine of Sentinel')
    }
    this.#failures = hasFailed ? this.#failures + 1 : 0
    this.dueAtMs = Math.min(this.dueAtMs, clock.monotonicMs() + this.#pauseMs)
  }

  get #pauseMs(): number {
    if (this.#failures > 0)
      return exponentialDelayMs(this.#failures, { firstMs: PAUSE_MIN_MS, maxMs: COMPARE_EVERY_MS })
    const isHeard = this.#parts.clock.monotonicMs() - this.#heardAtMs < HEARD_WITHIN_MS
    return isHeard ? HEARD_WITHIN_MS : COMPARE_EVERY_MS
  }

  #resultOf(kind: SentinelRuleKind, stored: StoredRules): Result | undefined {
    const result = this.#results.get(kind)
    return result?.stored === stored ? result : undefined
  }

  #stored(kind: SentinelRuleKind): StoredRules | undefined {
    return this.isDropped ? undefined : this.#parts.rules.of(this.machine.app).get(kind)
  }

  /** Delivers one kind of rules. Returns a state only if the machine cannot be reached. */
  async #deliver(kind: SentinelRuleKind): Promise<DeliveryState | undefined> {
    const { port, shipmentOf, catchUp } = this.#parts
    const stored = this.#stored(kind)
    if (!stored) return undefined
    const shipment = shipmentOf(kind, stored)
    const last = this.#resultOf(kind, stored)
    const wasCurrent = last?.state.delivery === 'current'
    const isFutile = this.#parts.clock.monotonicMs() < (last?.futileUntilMs ?? 0)
    // A new version is always sent: the answers of some clients do not show all characters.
    let found = wasCurrent || isFutile ? await shipment.compare(port, this.machine) : undefined
    if (found && found.outcome !== 'different') return this.#note(kind, stored, found)
    if (found && found.digest === last?.digest) return undefined
    const isCertain = await catchUp()
    if (isCertain) this.#filled.clear()
    else found ??= await shipment.compare(port, this.machine)
    if (this.#stored(kind) !== stored) return undefined
    if (!isCertain && !this.#mayFill(kind, found)) {
      if (found && found.outcome !== 'different') return this.#note(kind, stored, found)
      this.#results.set(kind, { stored, state: UNCERTAIN })
      return undefined
    }
    if (!isCertain) this.#filled.add(kind)
    const failure = await shipment.send(port, this.machine)
    if (failure) return this.#note(kind, stored, failure)
    await this.#parts.afterOthers()
    const sent = await shipment.compare(port, this.machine)
    if (last?.state === CURRENT && sent.outcome === 'same') this.#restored(kind)
    return this.#note(kind, stored, sent)
  }

  /**
   * Whether rules may be sent from a view that may be outdated. That is allowed only if the machine
   * has no rules. Other nodes may know a newer, empty list, so a node that is cut off from them
   * sends only once.
   */
  #mayFill(kind: SentinelRuleKind, found: Comparison | undefined): boolean {
    const isEmpty = found?.outcome === 'different' && found.isEmpty
    return isEmpty && !(this.#filled.has(kind) && this.#parts.isCutOff())
  }

  #note(kind: SentinelRuleKind, stored: StoredRules, found: Comparison): DeliveryState | undefined {
    const last = this.#resultOf(kind, stored)
    const keep = (result: Omit<Result, 'stored'>) => this.#results.set(kind, { stored, ...result })
    const { version, reportsGateway } = this.machine
    if (found.outcome === 'same') keep({ state: CURRENT })
    else if (found.outcome === 'different') {
      const { digest } = found
      const reason = `after accepting the rules, it ${found.reason}; check that Sentinel ${version} supports them, and that nothing else sets rules`
      const futileUntilMs =
        digest === last?.digest ? this.#parts.clock.monotonicMs() + FUTILE_MS : 0
      keep({ state: { delivery: 'failed', reason }, digest, futileUntilMs })
    } else if (isGatewayKind(kind) && found.isUnknownCommand === true && !reportsGateway) {
      keep({ state: NO_GATEWAY })
    } else {
      const delivery = found.outcome === 'not_called' ? 'not_called' : 'failed'
      const state: DeliveryState = { delivery, reason: failureText(kind, found) }
      const isReached = found.outcome === 'rejected'
      if (isReached || last?.state.delivery !== 'current') keep({ state })
      if (!isReached) return state
    }
    return undefined
  }

  #restored(kind: SentinelRuleKind): void {
    const { app, id: machine } = this.machine
    this.#parts.onRestored()
    this.#parts.log.info(
      { app, machine, kind },
      'sent the rules again to a machine of Sentinel that had lost or changed them',
    )
  }
}
