/**
 * Keeps one machine supplied with the stored rules. Only one call to the machine is open at a time,
 * so these requests cannot overtake each other. The next comparison corrects any other difference.
 *
 * Nothing at the command port shows the application. So after any sign that the process has changed,
 * only a heartbeat shows that the address still belongs to the machine.
 *
 * @module
 */

import { isGatewayKind, type SentinelMachine, type SentinelRuleKind } from '@rollcall/protocol'
import type { Clock, Logger } from '@rollcall/runtime'
import type { SentinelRuleSets, StoredRules } from '../../catalog/index.ts'
import type { CalledMachine } from './callers.ts'
import type { SentinelDirectory } from './directory.ts'
import { failureText, type Comparison, type CalledPort, type Shipment } from './shipment.ts'
import { CLUSTER_KINDS, readTokenRole, type TokenRole } from './token-role.ts'

export type DeliveryState = Pick<SentinelMachine, 'delivery' | 'reason'>

/** What this node has seen at a machine that affects how the stored rules work there. */
export interface Observations {
  /** The machine's role in cluster flow control. Read only if a stored rule asks a token server. */
  readonly tokens?: TokenRole | undefined
  /** For each kind, when rules from another source were last replaced, in epoch milliseconds. */
  readonly overwrittenAtMs?: Readonly<Partial<Record<SentinelRuleKind, number>>>
}

export interface RecipientParts {
  readonly directory: Pick<SentinelDirectory, 'isReplaced' | 'unhealthyAfterMs'>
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
  readonly clock: Pick<Clock, 'monotonicMs' | 'wallMs'>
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
/** For how long users learn that rules from another source were replaced. */
const OVERWRITTEN_SHOWN_MS = 3_600_000

export const SENDING: DeliveryState = { delivery: 'pending', reason: 'the rules are being sent' }
const CURRENT: DeliveryState = { delivery: 'current' }
const NO_GATEWAY: DeliveryState = {
  delivery: 'current',
  reason: 'it is not a gateway, so gateway and api rules do not apply',
}
const CHANGED: DeliveryState = {
  delivery: 'pending',
  reason: 'it has lost or changed its rules, and gets them again after its next heartbeat',
}
const SHARED: DeliveryState = {
  delivery: 'pending',
  reason: 'another application has reported this address, so the node awaits its next heartbeat',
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
  readonly #overwrittenAtMs = new Map<SentinelRuleKind, number>()
  /** The versions that the machine should have had before this node took it over. */
  readonly #inherited: WeakSet<StoredRules>
  readonly #createdAtMs: number
  /** Why another process may have the address now. While it is set, only a heartbeat causes calls. */
  #doubt: DeliveryState | undefined
  #tokens: TokenRole | undefined
  #beganAtMs = -Infinity
  #heardAtMs = -Infinity
  /** Whether a heartbeat has arrived since the last visit began. */
  #isHeard = false

  /** `isTakenOver`: another node or process may have called the machine, and seen it fail. */
  constructor(machine: CalledMachine, parts: RecipientParts, isTakenOver: boolean) {
    const isNew = parts.clock.wallMs() - machine.registeredAtMs < HEARD_WITHIN_MS
    this.#inherited = new WeakSet(isTakenOver && !isNew ? parts.rules.of(machine.app).values() : [])
    this.machine = machine
    this.#parts = parts
    this.#createdAtMs = parts.clock.monotonicMs()
  }

  get state(): DeliveryState {
    if (this.#doubt) return this.#doubt
    const kinds = [...this.#parts.rules.of(this.machine.app)]
    const states = kinds.map(([kind, stored]) => this.#resultOf(kind, stored)?.state ?? SENDING)
    return (
      states.find(({ delivery }) => delivery === 'failed') ??
      states.find(({ delivery }) => delivery !== 'current') ??
      (this.#asksTokenServer && !this.#tokens ? SENDING : undefined) ??
      (states.includes(NO_GATEWAY) ? NO_GATEWAY : CURRENT)
    )
  }

  get observations(): Observations {
    const oldestMs = this.#parts.clock.wallMs() - OVERWRITTEN_SHOWN_MS
    const recent = [...this.#overwrittenAtMs].filter(([, atMs]) => atMs > oldestMs)
    return { tokens: this.#tokens, overwrittenAtMs: Object.fromEntries(recent) }
  }

  /**
   * Schedules a comparison after a heartbeat. Any heartbeat may be the first of a new process, and
   * nothing in it shows that.
   */
  heard(): void {
    this.#isHeard = true
    this.#heardAtMs = this.#parts.clock.monotonicMs()
    this.dueAtMs = Math.min(this.dueAtMs, this.#beganAtMs + PAUSE_MIN_MS)
  }

  /**
   * Compares each stored kind of rules with the machine, and sends the new versions. After a
   * heartbeat, it also sends the other kinds that differ. Rejects only for bugs.
   */
  async visit(): Promise<void> {
    const { clock, log } = this.#parts
    const { app, id } = this.machine
    const before = this.state
    this.#beganAtMs = clock.monotonicMs()
    this.dueAtMs = Infinity
    const doubt = this.#isHeard ? undefined : this.#doubtWithoutHeartbeat()
    const mayRepair = this.#isHeard || this.#missesHeartbeats
    this.#isHeard = false
    this.#doubt = doubt ?? (await this.#deliverAll(mayRepair))
    if (this.isDropped) return
    const { delivery, reason } = this.state
    if ((delivery === 'failed' || delivery === 'not_called') && reason !== before.reason) {
      log.warn({ app, machine: id, reason }, 'failed to send the rules to a machine of Sentinel')
    }
    const nowMs = clock.monotonicMs()
    const pauseMs = nowMs - this.#heardAtMs < HEARD_WITHIN_MS ? HEARD_WITHIN_MS : COMPARE_EVERY_MS
    this.dueAtMs = Math.min(this.dueAtMs, nowMs + pauseMs)
  }

  #doubtWithoutHeartbeat(): DeliveryState | undefined {
    const { clock, directory } = this.#parts
    const heardAtWallMs = clock.wallMs() - (clock.monotonicMs() - this.#heardAtMs)
    const knownAtMs = Math.max(heardAtWallMs, this.machine.registeredAtMs)
    if (directory.isReplaced(this.machine, knownAtMs)) return SHARED
    return this.#missesHeartbeats ? undefined : this.#doubt
  }

  /**
   * Whether the machine has stayed healthy for so long that another node must be receiving its
   * heartbeats without passing them on, as a node of 0.2.0 does.
   */
  get #missesHeartbeats(): boolean {
    const { clock, directory } = this.#parts
    const silentMs = clock.monotonicMs() - Math.max(this.#heardAtMs, this.#createdAtMs)
    return silentMs > 2 * directory.unhealthyAfterMs
  }

  get #asksTokenServer(): boolean {
    return CLUSTER_KINDS.some((kind) => {
      const stored = this.#stored(kind)
      return stored && this.#parts.shipmentOf(kind, stored).asksTokenServer
    })
  }

  /**
   * Delivers all kinds of rules. Returns a state only if there is a sign that another process has
   * the machine's address now.
   */
  async #deliverAll(mayRepair: boolean): Promise<DeliveryState | undefined> {
    const { rules, port } = this.#parts
    // New versions come first. A kind that has failed comes last, because it may abort the visit
    // again.
    const rank = ([kind, stored]: [SentinelRuleKind, StoredRules]): number =>
      ['pending', 'current', 'failed'].indexOf(this.#resultOf(kind, stored)?.state.delivery ?? '')
    let doubt: DeliveryState | undefined
    for (const [kind] of [...rules.of(this.machine.app)].sort((a, b) => rank(a) - rank(b))) {
      doubt ??= await this.#deliver(kind, mayRepair)
    }
    if (doubt && doubt !== CHANGED) this.#filled.clear()
    const asks = !doubt && this.#asksTokenServer
    this.#tokens = asks ? await readTokenRole(port, this.machine) : undefined
    return doubt
  }

  #resultOf(kind: SentinelRuleKind, stored: StoredRules): Result | undefined {
    const result = this.#results.get(kind)
    return result?.stored === stored ? result : undefined
  }

  #stored(kind: SentinelRuleKind): StoredRules | undefined {
    return this.isDropped ? undefined : this.#parts.rules.of(this.machine.app).get(kind)
  }

  /** Delivers one kind of rules. Returns a state as `#deliverAll` does. */
  async #deliver(kind: SentinelRuleKind, mayRepair: boolean): Promise<DeliveryState | undefined> {
    const { port, shipmentOf, catchUp } = this.#parts
    const stored = this.#stored(kind)
    if (!stored) return undefined
    const shipment = shipmentOf(kind, stored)
    const last = this.#resultOf(kind, stored)
    const wasCurrent = last?.state.delivery === 'current'
    if (last && !wasCurrent && !mayRepair) return undefined
    const isFutile = this.#parts.clock.monotonicMs() < (last?.futileUntilMs ?? 0)
    // A new version is always sent: the answers of some clients do not show all characters.
    const isExpected = last ? wasCurrent || isFutile : this.#inherited.has(stored)
    let found = isExpected ? await shipment.compare(port, this.machine) : undefined
    if (found && found.outcome !== 'different') return this.#note(kind, stored, found)
    if (found && found.digest === last?.digest) return undefined
    if (found && !mayRepair) return CHANGED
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
    this.#tokens = undefined
    const failure = await shipment.send(port, this.machine)
    if (failure) return this.#note(kind, stored, failure)
    await this.#parts.afterOthers()
    const sent = await shipment.compare(port, this.machine)
    const hadOthers = found?.outcome === 'different' && !found.isEmpty
    if (last?.state === CURRENT && sent.outcome === 'same') this.#restored(kind, hadOthers)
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

  #restored(kind: SentinelRuleKind, hadOthers: boolean): void {
    const { clock, log, onRestored } = this.#parts
    const fields = { app: this.machine.app, machine: this.machine.id, kind }
    onRestored()
    if (hadOthers) {
      this.#overwrittenAtMs.set(kind, Math.round(clock.wallMs()))
      log.warn(fields, 'replaced rules from another source on a machine of Sentinel')
    } else {
      this.#overwrittenAtMs.delete(kind)
      log.info(
        fields,
        'sent the rules again to a machine of Sentinel that had lost or changed them',
      )
    }
  }
}
