/**
 * An independent model of one node, and the invariants that both must satisfy.
 *
 * @module
 */

import { TICK_MS } from '../src/instances/constants.ts'
import type { ShownInstance } from '../src/instances/index.ts'

export const TTL_MS = 9_000
const HOUR_MS = 3_600_000
const SWEPT_WITHIN_MS = 2_000
const RELEASE_MS = 60_000
const SERVICE_CEILING_MS = 10 * TTL_MS
const PROTECTED_SIZE_MIN = 10

/** The expected state of one instance. */
interface Known {
  readonly service: string
  /** True when this incarnation of the node is its home. */
  isOfThisLife: boolean
  /** The start of its ttl: its last renewal, or a long stall. */
  ttlFromMs: number
  /** Registered, not cancelled, and not removed since. */
  isLive: boolean
  isCancelled: boolean
  heldFromMs: number | undefined
}

interface Departure {
  readonly service: string
  readonly atMs: number
  /** True when no quota applies, after the maximum duration or a decision of an operator. */
  readonly isFree: boolean
}

export class NodeModel {
  /** The expected plane time: real time without stalls. */
  nowMs = 0
  readonly #known = new Map<string, Known>()
  readonly #sizes: { readonly service: string; readonly atMs: number; readonly size: number }[] = []
  readonly #births: { readonly service: string; readonly atMs: number }[] = []
  readonly #departures: Departure[] = []
  readonly #forbidden = new Set<string>()
  readonly #holdingFromMs = new Map<string, number>()
  /** True when there are enough healthy instances that the whole node is never protected. */
  readonly #hasBallast: boolean

  constructor({ hasBallast }: { readonly hasBallast: boolean }) {
    this.#hasBallast = hasBallast
  }

  passed(ms: number): void {
    this.nowMs += ms
  }

  /** Handles a stall: more than one second extends deadlines, and more than five seconds fences the node. */
  stalled(ms: number): void {
    const lateMs = ms - TICK_MS
    if (lateMs <= 1_000) {
      this.nowMs += ms
      return
    }
    this.nowMs += TICK_MS
    if (lateMs > 5_000) {
      for (const known of this.#known.values()) {
        // Every instance of this incarnation, and every held one, gets another ttl.
        if (known.isOfThisLife || known.heldFromMs !== undefined) known.ttlFromMs = this.nowMs
        known.isOfThisLife = false
        known.heldFromMs = undefined
      }
      this.#holdingFromMs.clear()
    }
  }

  /** Handles a successful registration or renewal. */
  accepted(key: string, service: string): void {
    const known = this.#known.get(key)
    // A renewal shows a hidden instance again, and protection counts it as new.
    if (known?.isLive !== true) this.#births.push({ service, atMs: this.nowMs })
    this.#known.set(key, {
      service,
      isOfThisLife: true,
      ttlFromMs: this.nowMs,
      isLive: true,
      isCancelled: false,
      heldFromMs: undefined,
    })
  }

  cancelled(key: string): void {
    const known = this.#known.get(key)
    if (!known) return
    known.isLive = false
    known.isCancelled = true
    known.heldFromMs = undefined
  }

  isCancelled(key: string): boolean {
    return this.#known.get(key)?.isCancelled ?? false
  }

  forbids(service: string, forbidden: boolean): void {
    if (forbidden) this.#forbidden.add(service)
    else this.#forbidden.delete(service)
  }

  /** Compares the model with the node. `overruled`: an operator has just ended the protection of this service. */
  check(shown: ReadonlyMap<string, ShownInstance>, overruled?: string): void {
    for (const [key, known] of this.#known) {
      this.#checkOne(key, known, { instance: shown.get(key), overruled })
    }
    for (const key of shown.keys()) if (!this.#known.has(key)) fail(`${key} was never registered`)
    this.#noteSizes(shown)
    // The quota only matters when an instance was removed.
    if (this.#departures.at(-1)?.atMs !== this.nowMs) return
    for (const service of ['web', 'api']) this.#checkQuota(service)
    if (!this.#hasBallast) this.#checkQuota(undefined)
  }

  #checkOne(
    key: string,
    known: Known,
    { instance, overruled }: { instance: ShownInstance | undefined; overruled: string | undefined },
  ): void {
    const deadlineMs = known.ttlFromMs + TTL_MS
    if (known.isCancelled && instance) fail(`I2: ${key} was cancelled and is shown`)
    if (!known.isLive) {
      if (instance) fail(`${key} was removed and is shown`)
      return
    }
    if (!instance) {
      must(this.nowMs >= deadlineMs, `I3: ${key} is missing ${deadlineMs - this.nowMs} ms early`)
      this.#departed(known, overruled)
      return
    }
    const isHeld = instance.heldSinceMs > 0
    if (isHeld && this.nowMs < deadlineMs) fail(`I3: ${key} is held before its deadline`)
    const lateMs = this.nowMs - deadlineMs
    if (lateMs > SWEPT_WITHIN_MS && !isHeld)
      fail(`I4: ${key} is shown ${lateMs} ms after its deadline`)
    this.#checkHeld(key, known, isHeld)
  }

  #checkHeld(key: string, known: Known, isHeld: boolean): void {
    if (!isHeld) {
      known.heldFromMs = undefined
      return
    }
    known.heldFromMs ??= this.nowMs
    if (!this.#holdingFromMs.has(known.service)) {
      this.#holdingFromMs.set(known.service, this.nowMs)
    }
    const heldMs = this.nowMs - known.heldFromMs
    const nodeMs = this.#hasBallast ? 0 : HOUR_MS
    const mostMs = SERVICE_CEILING_MS + nodeMs + RELEASE_MS + SWEPT_WITHIN_MS
    must(heldMs <= mostMs, `${key} is held for ${heldMs} ms`)
    must(
      !this.#forbidden.has(known.service),
      `${key} is held though protection of ${known.service} is forbidden`,
    )
  }

  #departed(known: Known, overruled: string | undefined): void {
    known.isLive = false
    known.heldFromMs = undefined
    const { service } = known
    const fromMs = this.#holdingFromMs.get(service) ?? this.nowMs
    const isReleased = this.nowMs - fromMs >= SERVICE_CEILING_MS
    const isFree = isReleased || overruled === service || this.#forbidden.has(service)
    this.#departures.push({ service, atMs: this.nowMs, isFree })
  }

  #noteSizes(shown: ReadonlyMap<string, ShownInstance>): void {
    const sizes = new Map<string, { size: number; held: number }>()
    for (const { service, heldSinceMs } of shown.values()) {
      const count = sizes.get(service.name) ?? { size: 0, held: 0 }
      sizes.set(service.name, count)
      count.size += 1
      count.held += Number(heldSinceMs > 0)
    }
    for (const [service, { size, held }] of sizes) {
      // The last check at a time counts.
      const last = this.#sizes.findLastIndex((each) => each.service === service)
      if (this.#sizes[last]?.atMs === this.nowMs) this.#sizes.splice(last, 1)
      this.#sizes.push({ service, atMs: this.nowMs, size })
      if (held === 0) this.#holdingFromMs.delete(service)
    }
    // A removal a ttl ago was based on the two ttls and an eighth before it.
    const memoryMs = 3.5 * TTL_MS
    forget(this.#sizes, this.nowMs - memoryMs)
    forget(this.#births, this.nowMs - memoryMs)
    forget(this.#departures, this.nowMs - memoryMs)
  }

  /**
   * Limits the removals within one ttl to the quota and the new instances. Tolerates different windows
   * of the model and the node, but no excess of the quota.
   */
  #checkQuota(service: string | undefined): void {
    const isOf = (each: { readonly service: string }) => (service ?? each.service) === each.service
    const left = this.#departures.filter(
      (each) => isOf(each) && !each.isFree && each.atMs > this.nowMs - TTL_MS,
    ).length
    if (left <= 3) return
    const sizes = this.#sizes.filter(isOf)
    const inTime = sizes.filter(({ atMs }) => atMs >= this.nowMs - 2 * TTL_MS)
    const reference = largest(service ? inTime : summed(inTime))
    if (reference < PROTECTED_SIZE_MIN) return
    // The node may use an earlier, larger reference size.
    const quota = Math.max(3, 0.15 * Math.max(reference, this.#greatest(service)))
    const came = this.#births.filter(isOf).length
    must(
      left <= quota + came,
      `${left} removed from ${service ?? 'the node'} within a ttl, with ${came} new ones`,
    )
  }

  #greatest(service: string | undefined): number {
    let count = 0
    for (const known of this.#known.values()) {
      if (service === undefined || known.service === service) count += 1
    }
    return count
  }
}

/** Throws unless `isSo`. */
export function must(isSo: boolean, otherwise: string): asserts isSo {
  if (!isSo) fail(otherwise)
}

/** For checks of every step, where `must` would spend most of the time on unused messages. */
function fail(message: string): never {
  throw new Error(message)
}

function forget(list: { readonly atMs: number }[], beforeMs: number): void {
  const keep = list.findIndex(({ atMs }) => atMs >= beforeMs)
  list.splice(0, keep === -1 ? list.length : keep)
}

type Size = { readonly service: string; readonly atMs: number; readonly size: number }

function summed(sizes: readonly Size[]): Size[] {
  const byTime = new Map<number, Size>()
  for (const size of sizes) {
    const before = byTime.get(size.atMs)?.size ?? 0
    byTime.set(size.atMs, { ...size, size: before + size.size })
  }
  return [...byTime.values()]
}

function largest(sizes: readonly Size[]): number {
  return sizes.reduce((most, { size }) => Math.max(most, size), 0)
}
