/**
 * Logs lapses, protection and stalls for operators. One cause, such as a failed rack, affects many
 * instances over the time between two renewals. So events are collected until none has occurred
 * for a few seconds, and then share a line.
 *
 * @module
 */

import type { Clock, LogFields, Logger } from '@rollcall/runtime'
import type { Entry, ServiceTable } from '../table/entry.ts'
import type { Protection } from '../protection/protection.ts'

const POLL_EVERY_MS = 1_000
const QUIET_MS = 5_000
/** A line is written after this time even if events continue. */
const COLLECTED_MAX_MS = 30_000
/** A line lists the services with the most instances. */
const SERVICES_MAX = 5

/** A number of instances of one service. */
interface Count {
  count: number
  /** The id of the first of them. */
  readonly id?: string
}

type Counts = Map<ServiceTable, Count>

/** A time in which protection keeps instances of one service visible. */
interface ProtectedPeriod extends Count {
  readonly sinceMs: number
  /** The largest number of held instances so far. */
  count: number
  isLogged: boolean
  isOver: boolean
}

export interface LapseLogOptions {
  readonly protection: Pick<Protection, 'heldByService'>
  readonly clock: Pick<Clock, 'wallMs'>
  readonly log: Logger
}

export class LapseLog {
  readonly #options: LapseLogOptions
  readonly #evicted: Counts = new Map()
  readonly #hidden: Counts = new Map()
  readonly #stalls: number[] = []
  readonly #periods = new Map<ServiceTable, ProtectedPeriod>()
  /** The time of the first and of the last event that is not logged yet. */
  #events: { readonly firstMs: number; lastMs: number } | undefined
  #nowMs = 0
  #polledAtMs = 0

  constructor(options: LapseLogOptions) {
    this.#options = options
  }

  evicted(entry: Entry): void {
    add(this.#evicted, entry)
    this.#collect()
  }

  /** Records that an instance was hidden because its home is lost. */
  hidden(entry: Entry): void {
    add(this.#hidden, entry)
    this.#collect()
  }

  stalled(delayMs: number): void {
    this.#stalls.push(Math.round(delayMs))
    this.#collect()
  }

  /** Must be called every `TICK_MS`, after protection has decided about lapsed instances. */
  tick(nowMs: number): void {
    this.#nowMs = nowMs
    if (nowMs - this.#polledAtMs >= POLL_EVERY_MS) this.#pollProtection(nowMs)
    if (!this.#events) return
    const { firstMs, lastMs } = this.#events
    if (nowMs - lastMs >= QUIET_MS || nowMs - firstMs >= COLLECTED_MAX_MS) this.flush()
  }

  #pollProtection(nowMs: number): void {
    this.#polledAtMs = nowMs
    const held = this.#options.protection.heldByService()
    for (const [service, count] of held) {
      const period = this.#periods.get(service)
      if (period) period.count = Math.max(period.count, count)
      else {
        this.#periods.set(service, { sinceMs: nowMs, count, isLogged: false, isOver: false })
        this.#collect()
      }
    }
    for (const [service, period] of this.#periods) {
      const isOver = !held.has(service)
      if (isOver !== period.isOver) this.#collect()
      period.isOver = isOver
    }
  }

  /** Logs the collected events now. */
  flush(): void {
    if (!this.#events) return
    const { clock, log } = this.#options
    const since = new Date(clock.wallMs() - (this.#nowMs - this.#events.firstMs)).toISOString()
    this.#events = undefined
    const stalls = this.#stalls.splice(0)
    if (stalls.length > 0) {
      const longestMs = Math.max(...stalls)
      const facts = { stalls: stalls.length, longestMs, since }
      log.warn(facts, 'the event loop stalled; extended all deadlines')
    }
    if (this.#evicted.size > 0) {
      log.info({ ...factsOf(this.#evicted), since }, 'evicted instances that were not renewed')
    }
    if (this.#hidden.size > 0) {
      log.info({ ...factsOf(this.#hidden), since }, 'hid instances of a lost node')
    }
    this.#evicted.clear()
    this.#hidden.clear()
    this.#logProtection(since)
  }

  #logProtection(since: string): void {
    const { log } = this.#options
    const over = [...this.#periods].filter(([, { isOver }]) => isOver)
    for (const [service] of over) this.#periods.delete(service)
    const ended = over.filter(([, { isLogged }]) => isLogged)
    if (ended.length > 0) {
      const lastedMs = this.#nowMs - Math.min(...ended.map(([, { sinceMs }]) => sinceMs))
      log.info({ ...factsOf(ended), lastedMs }, 'protection ended')
    }
    const begun = [...this.#periods].filter(([, { isLogged }]) => !isLogged)
    if (begun.length === 0) return
    for (const [, period] of begun) period.isLogged = true
    const facts = { ...factsOf(begun), since }
    log.warn(facts, 'protection holds instances that were not renewed')
  }

  #collect(): void {
    const nowMs = this.#nowMs
    if (this.#events) this.#events.lastMs = nowMs
    else this.#events = { firstMs: nowMs, lastMs: nowMs }
  }
}

function add(counts: Counts, { service, id }: Entry): void {
  const known = counts.get(service)
  if (known) known.count += 1
  else counts.set(service, { count: 1, id })
}

/** The services with the most instances, and how many instances each of them still shows. */
function factsOf(counts: Iterable<readonly [ServiceTable, Count]>): LogFields {
  const services = [...counts].sort(([, left], [, right]) => right.count - left.count)
  const others = services.length - SERVICES_MAX
  return {
    count: services.reduce((sum, [, { count }]) => sum + count, 0),
    services: services.slice(0, SERVICES_MAX).map(([{ env, name, shownCount }, { count, id }]) => ({
      env,
      service: name,
      ...(count === 1 && { id }),
      count,
      visible: shownCount,
    })),
    ...(others > 0 && { otherServices: others }),
  }
}
