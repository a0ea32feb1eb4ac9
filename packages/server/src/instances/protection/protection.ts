/**
 * Decides which lapsed instances are removed, and holds the others.
 *
 * Every lapsed instance belongs to two sets: its service, and all instances that this node decides about.
 * It is removed when both sets allow it, or when an operator decided so. The order is random.
 *
 * @module
 */

import { sample, type Clock, type Random } from '@rollcall/runtime'
import {
  HORIZON_MS,
  NODE_CEILING_MS,
  SERVICE_CEILING_TTLS,
  STEP_ENTRIES,
  UNKNOWN,
} from '../constants.ts'
import type { Entry, ServiceTable } from '../table/entry.ts'
import { ALL, LossSet } from './loss-set.ts'
import { POLICY_ID, type Override, type ProtectionPolicy } from '../record/record.ts'
import { compareStamps } from '../record/stamp.ts'

export interface ProtectionOptions {
  readonly clock: Pick<Clock, 'wallMs'>
  readonly random: Random
  readonly defaultTtlMs: number
  /** True when other nodes are also homes of instances, so newcomers may have registered there. */
  readonly isShared: () => boolean
  /** True while this node is cut off. Then only an operator can remove a held instance. */
  readonly isPaused: () => boolean
  /** Evicts or hides a lapsed entry. */
  readonly evictOrHide: (entry: Entry) => void
  /** Keeps a lapsed entry visible as held. */
  readonly markHeld: (entry: Entry) => void
}

/** Why and how long protection holds lapsed instances of a service. Times are epoch milliseconds. */
export interface ProtectionState {
  readonly reason: 'mass_lapse' | 'node_mass_lapse' | 'isolated'
  readonly sinceMs: number
  readonly held: number
  readonly endsAtMs: number
}

/** The plane time, which advances between the steps of a sweep. */
interface Time {
  readonly lastMs: number
}

interface Decision {
  readonly atMs: number
  /** The number of removals that are still allowed. */
  allowed: number
  readonly isCompensated: boolean
}

const SETTLE_ALL_MS = 1_000

export class Protection {
  readonly #options: ProtectionOptions
  readonly #node: LossSet<Entry>
  readonly #holding = new Set<ServiceTable>()
  /** Entries that lapsed since the last call of `settle`. */
  #newlyLapsed: Entry[] = []
  #settledAllMs = 0
  #worked = 0

  constructor(options: ProtectionOptions) {
    this.#options = options
    this.#node = new LossSet({ ttlMs: options.defaultTtlMs, ceilingMs: () => NODE_CEILING_MS })
  }

  /** The number of services with held instances. */
  get holdingCount(): number {
    return this.#holding.size
  }

  /** The number of held instances of each protected service. */
  heldByService(): ReadonlyMap<ServiceTable, number> {
    return new Map([...this.#holding].map((service) => [service, service.losses?.held.size ?? 0]))
  }

  get heldCount(): number {
    return this.#node.held.size
  }

  /**
   * Updates the membership of an entry in the two sets: `isCounted` for its service, `isOurs` for
   * the instances that this node decides about. An entry with an unknown `appearedAtMs` is not a newcomer.
   */
  count(entry: Entry, { isCounted, isOurs, ttlMs }: Membership, nowMs: number): void {
    const countedIn = Number(isCounted) * OF_SERVICE + Number(isOurs) * OF_NODE
    const changed = countedIn ^ entry.countedIn
    if (changed === 0) return
    const { service } = entry
    if (isCounted) service.losses ??= new LossSet({ ttlMs, ceilingMs: serviceCeilingMs })
    // An instance that only changes its home is not a newcomer, in either set.
    if (isCounted && changed === OF_NODE) dropNewcomer(entry, nowMs, this.#node)
    const newcomer = entry.appearedAtMs !== UNKNOWN
    if ((changed & OF_SERVICE) !== 0) {
      if (isCounted) service.losses?.fit(ttlMs, nowMs)
      if (isCounted) service.losses?.join(nowMs, newcomer)
      else service.losses?.remove(entry, nowMs)
    }
    if ((changed & OF_NODE) !== 0) {
      if (isOurs) this.#node.join(nowMs, newcomer)
      else this.#handOver(entry, nowMs)
    }
    entry.countedIn = countedIn
    if (countedIn === 0) entry.appearedAtMs = UNKNOWN
    this.#forgetIfNoneHeld(service)
  }

  /** Removes an entry from the set of this node, since another node decides about it now. */
  #handOver(entry: Entry, nowMs: number): void {
    entry.service.losses?.recover(entry)
    this.#node.remove(entry, nowMs)
  }

  /** Counts an eviction by another node as a loss of the service. */
  lostElsewhere(entry: Entry, nowMs: number): void {
    if ((entry.countedIn & OF_SERVICE) === 0) return
    entry.service.losses?.lapse(entry, nowMs)
    this.#removeLapsed(entry, nowMs, false)
  }

  /** Marks an entry as lapsed. `settle` decides whether it is removed. */
  lapse(entry: Entry, nowMs: number): void {
    entry.service.losses?.lapse(entry, nowMs)
    this.#node.lapse(entry, nowMs)
    // The sets no longer count it as a newcomer. A second lapse must not subtract it again.
    entry.appearedAtMs = UNKNOWN
    this.#holding.add(entry.service)
    this.#newlyLapsed.push(entry)
  }

  /** Ends the lapse of an entry, if it has lapsed. */
  recover(entry: Entry): void {
    if (!this.#node.held.has(entry)) return
    entry.service.losses?.recover(entry)
    this.#node.recover(entry)
    this.#forgetIfNoneHeld(entry.service)
  }

  isHeld(entry: Entry): boolean {
    return this.#node.held.has(entry)
  }

  /**
   * Removes the lapsed entries that may be removed now, and marks the others as held. Yields after
   * each step; entries may recover or end in between.
   */
  *settle(time: Time): Generator<void> {
    const newlyLapsed = this.#newlyLapsed
    this.#newlyLapsed = []
    const { random, markHeld } = this.#options
    const services = [...this.#due(newlyLapsed, time.lastMs)]
    for (const service of sample(services, services.length, random)) {
      yield* this.#settleService(service, time)
      this.#forgetIfNoneHeld(service)
      if (this.#endsStep()) yield
    }
    for (const entry of newlyLapsed) {
      if (this.isHeld(entry)) markHeld(entry)
      if (this.#endsStep()) yield
    }
  }

  /** Settles one service at once, after a decision of an operator. */
  review(service: ServiceTable, time: Time): void {
    Array.from(this.#settleService(service, time))
    this.#forgetIfNoneHeld(service)
  }

  /** Returns services with new lapses at each call, and all services with held instances only once a second. */
  #due(newlyLapsed: readonly Entry[], nowMs: number): ReadonlySet<ServiceTable> {
    if (nowMs - this.#settledAllMs < SETTLE_ALL_MS)
      return new Set(newlyLapsed.map((e) => e.service))
    this.#settledAllMs = nowMs
    return this.#holding
  }

  /** Counts one unit of work. Returns true when the sweep should yield. */
  #endsStep(): boolean {
    this.#worked = (this.#worked + 1) % STEP_ENTRIES
    return this.#worked === 0
  }

  /** Clears all lapses after a long stall, when no deadline is reliable. Returns the held entries. */
  clearLapses(): Entry[] {
    const held = [...this.#node.held]
    for (const service of this.#holding) service.losses?.clearLapses()
    this.#node.clearLapses()
    this.#holding.clear()
    this.#newlyLapsed = []
    return held
  }

  /** Returns null when no instance of the service is held. */
  stateOf(service: ServiceTable, nowMs: number): ProtectionState | null {
    if (service.isolated && service.isolated.size > 0) return this.#isolation(service.isolated)
    const held = service.losses?.held.size ?? 0
    const own = service.losses?.protection()
    const protection = own ?? this.#node.protection()
    if (held === 0 || !protection) return null
    const wallMs = this.#options.clock.wallMs()
    return {
      reason: own ? 'mass_lapse' : 'node_mass_lapse',
      sinceMs: wallMs - (nowMs - protection.sinceMs),
      held,
      endsAtMs: wallMs + (protection.endsAtMs - nowMs),
    }
  }

  /** Instances that are held because this node is cut off, for at most two hours. */
  #isolation(isolated: ReadonlySet<Entry>): ProtectionState {
    // The first entry is held for the longest time.
    const [{ heldSinceMs: sinceMs } = { heldSinceMs: 0 }] = isolated
    return { reason: 'isolated', sinceMs, held: isolated.size, endsAtMs: sinceMs + HORIZON_MS }
  }

  *#settleService(service: ServiceTable, time: Time): Generator<void> {
    const losses = service.losses
    if (!losses) return
    const { evictOrHide, random } = this.#options
    const policy = policyOf(service)
    for (const entry of policy ? overruledBy(policy, losses, service.isolated) : []) {
      if (!losses.held.has(entry) && service.isolated?.has(entry) !== true) continue
      this.#removeLapsed(entry, time.lastMs, true)
      evictOrHide(entry)
      if (this.#endsStep()) yield
    }
    let decision = this.#decide(losses, time.lastMs)
    const { allowed } = decision
    if (allowed === 0) return
    const held = [...losses.held]
    for (const entry of allowed === ALL ? held : sample(held, allowed, random)) {
      // The decision of an earlier turn may be out of date.
      if (decision.atMs !== time.lastMs) decision = this.#decide(losses, time.lastMs)
      if (decision.allowed === 0) return
      if (!losses.held.has(entry)) continue
      decision.allowed -= 1
      this.#removeLapsed(entry, time.lastMs, decision.isCompensated)
      evictOrHide(entry)
      if (this.#endsStep()) yield
    }
  }

  /**
   * Decides how many lapsed entries of a service may be removed now. Both sets must allow a
   * removal.
   */
  #decide(losses: LossSet<Entry>, nowMs: number): Decision {
    if (this.#options.isPaused()) return { atMs: nowMs, allowed: 0, isCompensated: false }
    // In a deployment, the new instances may register at other nodes. The set of this node then
    // sees only losses, so skip it if the newcomers of the service compensate them.
    const isCompensated = this.#options.isShared() && losses.isCompensated(nowMs)
    const allowedByNode = isCompensated ? ALL : this.#node.allowance(nowMs)
    return { atMs: nowMs, allowed: Math.min(losses.allowance(nowMs), allowedByNode), isCompensated }
  }

  #removeLapsed(entry: Entry, nowMs: number, overruled: boolean): void {
    if ((entry.countedIn & OF_SERVICE) !== 0)
      entry.service.losses?.removeLapsed(entry, nowMs, overruled)
    if ((entry.countedIn & OF_NODE) !== 0) this.#node.removeLapsed(entry, nowMs, overruled)
    entry.countedIn = 0
    this.#forgetIfNoneHeld(entry.service)
  }

  #forgetIfNoneHeld(service: ServiceTable): void {
    if ((service.losses?.held.size ?? 0) === 0) this.#holding.delete(service)
  }
}

export interface Membership {
  readonly isCounted: boolean
  readonly isOurs: boolean
  readonly ttlMs: number
}

const OF_SERVICE = 1
const OF_NODE = 2

function dropNewcomer(entry: Entry, nowMs: number, node: LossSet<Entry>): void {
  entry.service.losses?.dropNewcomer(entry, nowMs)
  if ((entry.countedIn & OF_NODE) !== 0) node.dropNewcomer(entry, nowMs)
  entry.appearedAtMs = UNKNOWN
}

/**
 * Returns the maximum duration of the protection of a service. It is capped at the maximum for a
 * whole node, since a ttl can be a day.
 */
function serviceCeilingMs(ttlMs: number): number {
  return Math.min(SERVICE_CEILING_TTLS * ttlMs, NODE_CEILING_MS)
}

/** Returns the latest decision of an operator about the protection of a service, from any zone. */
export function policyOf(service: ServiceTable): Override | undefined {
  return service
    .withId(POLICY_ID)
    .flatMap(({ record }) => record.override ?? [])
    .sort((left, right) => right.over.at - left.over.at)[0]
}

export function forbidsProtection(policy: Override | undefined): boolean {
  return policy?.value === ('protection_forbidden' satisfies ProtectionPolicy)
}

/**
 * Returns the held entries that an operator's policy removes. "Forbidden" removes all held entries.
 * "Ended" applies once, to the entries that are held when this node receives the policy. The stamp
 * of the policy cannot be used to select them, since the wall clock may have gone back.
 */
function overruledBy(
  policy: Override,
  losses: LossSet<Entry>,
  isolated: Iterable<Entry> = [],
): readonly Entry[] {
  const held = [...losses.held, ...isolated]
  if (forbidsProtection(policy)) return held
  const isEnd = policy.value === ('protection_ended' satisfies ProtectionPolicy)
  if (!isEnd || (losses.endedBy && compareStamps(losses.endedBy, policy.over) === 0)) return []
  losses.endedBy = policy.over
  return held.filter(({ heldSinceMs }) => heldSinceMs > 0)
}
