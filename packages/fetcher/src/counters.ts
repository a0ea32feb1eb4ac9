/**
 * Keeps the counters of one machine, and produces the samples that `series.ts` in
 * `@rollcall/sentinel` specifies. The same totals and lines give the same value at each time,
 * however the lines are split into batches. Pure.
 *
 * The number of resources is limited. Up to the limit, every resource gets counters. Beyond the
 * limit, a busy resource gets counters at once from a reserve, and idle resources are then dropped
 * to free the reserve again. No resource is dropped to make room for a rarely called one, because
 * the number of series would then be unbounded.
 *
 * @module
 */

import { fieldOf, itemsOf, ownText } from '@rollcall/runtime'
import {
  COARSE,
  COUNTS,
  FINE,
  LOST_SECONDS,
  OTHER_RESOURCES,
  RESTART_GAP_MS,
  stepStartOf,
  WaitingResources,
  type Count,
  type MetricLine,
  type Resolution,
  type SavedCalls,
} from '@rollcall/sentinel'

export interface Sample {
  readonly name: string
  readonly resource: string | undefined
  readonly isCoarse: boolean
  readonly atMs: number
  readonly value: number
}

/** The name, the time of the last call, and the totals in the order of `COUNTS`. */
type SavedResource = [string, number, ...number[]]

export interface Totals {
  readonly resources: readonly SavedResource[]
  readonly lostSeconds: number
  /** Decides which resources enter the reserve next. Absent while no resource waits. */
  readonly waiting?: readonly SavedCalls[]
}

interface Resource {
  readonly name: string
  calledMs: number
  /** In the order of `COUNTS`. Most resources never block a call, and need no series for that. */
  readonly counters: (Counter | undefined)[]
}

/** The limit for all resources. Each resource counts with the bytes of its name and `bytesEach`. */
const LIMIT = { maxBytes: 60_000, bytesEach: 100 }
/**
 * The limit with the reserve. With the waiting resources, it must fit into a checkpoint of 64 KiB.
 * 80 bytes hold the time of a resource, and five totals that have 11 digits on average.
 */
const LIMIT_WITH_RESERVE = { maxBytes: 63_000, bytesEach: 80 }
/** A resource without calls for this long is always dropped. If it returns, its counters begin at 0. */
const FORGET_AFTER_MS = 86_400_000

class Counter {
  total: number
  readonly #count: Count
  readonly #resource: string
  /** The time at which the counter reached `total`. */
  #grewMs = 0
  /** The times of the last samples. */
  #fineMs = 0
  #coarseMs = 0
  #isDoubted = false

  constructor(count: Count, resource: string, total: number) {
    this.#count = count
    this.#resource = resource
    this.total = total
  }

  /** Adds the calls of the second that begins at `atMs`. */
  add(amount: number, atMs: number, out: Sample[]): void {
    this.#beforeGrowth(FINE, atMs, out)
    this.#beforeGrowth(COARSE, atMs, out)
    this.#isDoubted = false
    this.total += amount
    this.#advanceTo(atMs + 1_000)
  }

  /**
   * Emits a sample of the total if the counter last grew no later than `beforeMs`, and that value
   * has no sample yet.
   */
  flush(resolution: Resolution, beforeMs: number, out: Sample[]): void {
    if (this.#grewMs <= beforeMs) this.#sample(resolution, this.#grewMs, out)
  }

  doubt(atMs: number): void {
    this.#advanceTo(atMs)
    this.#isDoubted = true
  }

  #beforeGrowth(resolution: Resolution, atMs: number, out: Sample[]): void {
    this.flush(resolution, atMs - (atMs % resolution.stepMs), out)
    if (!this.#isDoubted && atMs - this.#grewMs < resolution.idleMs) return
    this.#sample(resolution, Math.max(atMs, this.#grewMs), out)
  }

  /**
   * Moves the time of the total forward, past the last samples. A line may arrive late, and a store
   * rejects a second sample with the same timestamp.
   */
  #advanceTo(atMs: number): void {
    this.#grewMs = Math.max(atMs, this.#grewMs, this.#fineMs + 1, this.#coarseMs + 1)
  }

  #sample(resolution: Resolution, atMs: number, out: Sample[]): void {
    const isCoarse = resolution === COARSE
    if (atMs <= (isCoarse ? this.#coarseMs : this.#fineMs)) return
    if (isCoarse) this.#coarseMs = atMs
    else this.#fineMs = atMs
    const value = this.#count === 'totalMs' ? this.total / 1_000 : this.total
    out.push({
      name: resolution.names[this.#count],
      resource: this.#resource,
      isCoarse,
      atMs,
      value,
    })
  }
}

export class Counters {
  readonly #resources = new Map<string, Resource>()
  readonly #waiting: WaitingResources
  #nameBytes = 0
  #leftOut: string | undefined
  #lostSeconds: number
  #lostMs = 0
  /** The end of the coarse step of the newest line. */
  #stepEndMs = 0

  /** `totals` comes from a checkpoint and is not trusted: invalid parts are ignored. */
  constructor(totals: unknown) {
    const lostSeconds = fieldOf(totals, 'lostSeconds')
    this.#lostSeconds = typeof lostSeconds === 'number' ? lostSeconds : 0
    this.#waiting = new WaitingResources(fieldOf(totals, 'waiting'))
    for (const saved of itemsOf(fieldOf(totals, 'resources')).filter(isSavedResource)) {
      const [name, calledMs, ...numbers] = saved
      const { counters } = this.#create(name, calledMs)
      for (const [at, count] of COUNTS.entries()) {
        if (numbers[at]) counters[at] = new Counter(count, name, numbers[at])
      }
      this.#stepEndMs = Math.max(
        this.#stepEndMs,
        stepStartOf(calledMs, COARSE.stepMs) + COARSE.stepMs,
      )
    }
  }

  totals(): Totals {
    const resources = Array.from(this.#resources.values(), ({ name, calledMs, counters }) => {
      const numbers = COUNTS.map((_, at) => counters[at]?.total ?? 0)
      return [name, calledMs, ...numbers] satisfies SavedResource
    })
    const waiting = this.#waiting.saved()
    return { resources, lostSeconds: this.#lostSeconds, ...(waiting.length > 0 && { waiting }) }
  }

  /** A resource whose calls the last `add` has counted as `OTHER_RESOURCES`, if there was any. */
  get leftOut(): string | undefined {
    return this.#leftOut
  }

  /**
   * Counts the lines and returns the new samples. `completeMs` says that all seconds before it have
   * been added, apart from late lines.
   */
  add(lines: readonly MetricLine[], completeMs: number): Sample[] {
    const out: Sample[] = []
    this.#leftOut = undefined
    for (const line of lines) this.#addLine(line, out)
    const stepStartMs = stepStartOf(completeMs, COARSE.stepMs)
    this.#forEach((counter) => {
      counter.flush(FINE, Infinity, out)
      counter.flush(COARSE, stepStartMs, out)
    })
    return out
  }

  /**
   * Call this if the store may lack the totals at `atMs`. Each counter then gets a sample as if it
   * had grown at that time, and another sample before it grows again.
   */
  doubt(atMs: number): void {
    this.#forEach((counter) => counter.doubt(atMs))
  }

  lose(seconds: number, nowMs: number): Sample[] {
    const sample = (atMs: number): Sample => {
      this.#lostMs = Math.max(atMs, this.#lostMs + 1)
      const series = { name: LOST_SECONDS, resource: undefined, isCoarse: false }
      return { ...series, atMs: this.#lostMs, value: this.#lostSeconds }
    }
    const before = sample(nowMs - 1_000)
    this.#lostSeconds += seconds
    return [before, sample(nowMs)]
  }

  #addLine(line: MetricLine, out: Sample[]): void {
    const { atMs } = line
    if (atMs >= this.#stepEndMs) this.#beginStep(stepStartOf(atMs, COARSE.stepMs), out)
    const resource = this.#resources.get(line.resource) ?? this.#admit(line)
    resource.calledMs = Math.max(resource.calledMs, atMs)
    const { counters, name } = resource
    let at = 0
    for (const count of COUNTS) {
      const amount = count === 'totalMs' ? line.responseMs * line.ended : line[count]
      if (amount > 0) (counters[at] ??= new Counter(count, name, 0)).add(amount, atMs, out)
      at += 1
    }
  }

  #admit({ resource, atMs, passed, blocked }: MetricLine): Resource {
    const usedRatio = reserveUsedBy(this.#resources.size + 1, this.#nameBytes + bytesOf(resource))
    if (usedRatio === 0 || this.#waiting.admits(resource, passed + blocked, usedRatio)) {
      return this.#create(ownText(resource), atMs)
    }
    this.#leftOut ??= resource
    return this.#resources.get(OTHER_RESOURCES) ?? this.#create(OTHER_RESOURCES, atMs)
  }

  #create(name: string, calledMs: number): Resource {
    const resource = { name, calledMs, counters: [] }
    this.#resources.set(name, resource)
    this.#nameBytes += bytesOf(name)
    return resource
  }

  /**
   * Ends the previous step for all counters at once. If a store has a later sample of any counter,
   * it therefore has that step for all counters, and nothing is lost if it rejects them together
   * when they are resent.
   */
  #beginStep(startMs: number, out: Sample[]): void {
    this.#stepEndMs = startMs + COARSE.stepMs
    this.#forEach((counter) => {
      counter.flush(FINE, startMs, out)
      counter.flush(COARSE, startMs, out)
    })
    this.#dropIdle(startMs)
  }

  /** While the reserve is in use, drops the resources that have been idle longest. */
  #dropIdle(atMs: number): void {
    const idle = [...this.#resources.values()]
      .filter(({ calledMs }) => atMs - calledMs > RESTART_GAP_MS + COARSE.stepMs)
      .sort((a, b) => a.calledMs - b.calledMs)
    for (const { name, calledMs } of idle) {
      const needsRoom = reserveUsedBy(this.#resources.size, this.#nameBytes) > 0
      if (!needsRoom && atMs - calledMs < FORGET_AFTER_MS) return
      this.#resources.delete(name)
      this.#nameBytes -= bytesOf(name)
    }
  }

  #forEach(visit: (counter: Counter) => void): void {
    for (const { counters } of this.#resources.values()) {
      for (const counter of counters) if (counter) visit(counter)
    }
  }
}

function bytesOf(name: string): number {
  return Buffer.byteLength(JSON.stringify(name))
}

/**
 * Returns the fraction of the reserve that this many resources use: 0 within the limit, and above 1
 * if they do not fit.
 */
function reserveUsedBy(count: number, nameBytes: number): number {
  const excess = nameBytes + count * LIMIT.bytesEach - LIMIT.maxBytes
  const free = LIMIT_WITH_RESERVE.maxBytes - nameBytes - count * LIMIT_WITH_RESERVE.bytesEach
  return excess <= 0 ? 0 : excess / Math.max(excess + free, 0)
}

function isSavedResource(saved: unknown): saved is SavedResource {
  const [name, ...numbers] = itemsOf(saved)
  return typeof name === 'string' && numbers.length > 0 && numbers.every(Number.isFinite)
}
