/**
 * Plans a fault, injects it and repairs it.
 *
 * @module
 */

import { systemClock, type Random } from '@rollcall/runtime'
import { MEMBERS, type Site } from './site.ts'

/**
 * Most faults last longer than an election of one or two seconds, some longer than the ttl of
 * leases.
 */
const LASTS_MIN_MS = 800
const LASTS_MORE_MS = 5_000
/**
 * The share of faults that last longer than the ten seconds that a node waits for the outcome of a
 * write.
 */
const LONG_RATIO = 0.15
const LONG_MS = 11_000
/** The share of faults that affect the leader. */
const LEADER_RATIO = 0.6
export const HANG_UP = 'hang up on clients'
export const PAUSE_LEADER = 'stop leader beyond the ttl'
export const PAUSE_ALL = 'stop all members beyond the ttl'
/** Longer than the ttl of every lease of the traffic. */
const PAUSE_MS = 9_000

/** A planned fault. */
export interface Plan {
  readonly kind: string
  readonly lastsMs: number
  readonly hitsLeader: boolean
  /** Selects the member if the fault does not affect the leader. */
  readonly dice: number
}

/** A completed fault. Times are monotonic milliseconds. */
export interface Fault {
  readonly kind: string
  /** Members that were suspended and then continued. */
  readonly stopped: readonly number[]
  /** The leader at the start, if known. */
  readonly leader: number | undefined
  /** The leader just before the repair, if known. */
  readonly nextLeader: number | undefined
  readonly fromMs: number
  readonly untilMs: number
}

export function planOf(kind: string, random: Random): Plan {
  if (kind === PAUSE_LEADER || kind === PAUSE_ALL)
    return { kind, lastsMs: PAUSE_MS, hitsLeader: true, dice: 0 }
  const isLong = random() < LONG_RATIO && kind !== HANG_UP
  return {
    kind,
    lastsMs: LASTS_MIN_MS + random() * LASTS_MORE_MS + (isLong ? LONG_MS : 0),
    hitsLeader: random() < LEADER_RATIO,
    dice: Math.floor(random() * MEMBERS),
  }
}

/** Injects a fault and repairs it after its duration, or when `signal` aborts. */
export async function inject(site: Site, plan: Plan, signal: AbortSignal): Promise<Fault> {
  const { kind, lastsMs, hitsLeader, dice } = plan
  const leader = await site.leader()
  const target = hitsLeader && leader !== undefined ? leader : dice
  const members = Array.from({ length: membersHitBy(kind) }, (_, at) => (target + at) % MEMBERS)
  const fromMs = systemClock.monotonicMs()
  const undo = await site.faults[kind]?.(members)
  await systemClock.sleep(lastsMs, signal)
  const nextLeader = await site.leader()
  await undo?.()
  const stopped = kind.startsWith('stop') ? members : []
  return { kind, stopped, leader, nextLeader, fromMs, untilMs: systemClock.monotonicMs() }
}

function membersHitBy(kind: string): number {
  if (kind === PAUSE_ALL) return MEMBERS
  return kind.includes('two') ? 2 : 1
}
