/**
 * The rounds of a mirror: read both sides, plan each direction, write.
 *
 * @module
 */

import { isRegistryError } from '@rollcall/protocol'
import { Bell, pause, type Clock } from '@rollcall/runtime'
import type { CopyRoute } from './copies.ts'
import { Direction, type DirectionOptions, type NamedSide, type Readings } from './direction.ts'
import type { MirrorLog } from './mirror-log.ts'
import type { PlannerOptions, CopyStep } from './planner.ts'
import { hidingRefused } from './refused-services.ts'
import type { SideReading } from './side.ts'

/**
 * Limits the time for writes in a round, so that thousands of writes do not delay the next reading
 * for long.
 */
const WRITING_MAX_MS = 5_000
/** Limits the time for reading in a round, so that a slow reading does not delay the renewals. */
const READING_MAX_MS = 5_000
/** The minimum pause between rounds. Changes within this time are handled in one round. */
const PAUSE_MIN_MS = 100

/** Two sides, and the directions between them. */
export interface MirrorPair {
  readonly ways: readonly (Pick<DirectionOptions, 'source' | 'target'> &
    Pick<CopyRoute, 'wants' | 'isToRollcall'>)[]
  /** Rings when a side has changed, which starts the next round early. */
  readonly bell?: Bell
}

export interface MirrorOptions extends MirrorPair, PlannerOptions, Pick<CopyRoute, 'name'> {
  readonly clock: Clock
  readonly report: MirrorLog
}

export class Mirror {
  /** The number of rounds that have ended. */
  rounds = 0
  readonly #options: MirrorOptions
  readonly #directions: readonly Direction[]

  constructor(options: MirrorOptions) {
    this.#options = options
    this.#directions = options.ways.map(({ source, target, wants, isToRollcall }) => {
      const { keyRule, hasOnlyAddresses } = target.side
      const route = { name: options.name, wants, isToRollcall, keyRule, hasOnlyAddresses }
      return new Direction({ ...options, source, target, route })
    })
  }

  /**
   * Runs rounds until `signal` aborts. The copies then stay, so that the next mirror can take them
   * over.
   */
  async run({ intervalMs, signal }: { intervalMs: number; signal: AbortSignal }): Promise<void> {
    const { clock, bell = new Bell() } = this.#options
    try {
      while (!signal.aborted) {
        const isBehind = await this.#round()
        this.rounds += 1
        if (isBehind) continue
        await pause(clock, PAUSE_MIN_MS)
        await bell.wait(clock, intervalMs - PAUSE_MIN_MS, signal)
      }
    } catch (error) {
      if (error !== signal.reason) throw error
    }
  }

  /** Removes all copies. Returns false if some may be left. */
  async remove(): Promise<boolean> {
    const readings = await this.#read(Infinity)
    const results = await Promise.all(
      this.#directions.map(async (one) => {
        const isDone = await one.apply(one.planRemoval(readings, { unlisted: true }), Infinity)
        return isDone && readings.has(one.target)
      }),
    )
    return results.every(Boolean)
  }

  /** Reports the steps of the first round, or of `remove`. Returns false if some may be missing. */
  async dryRun({ isRemoval }: { isRemoval: boolean }): Promise<boolean> {
    const readings = await this.#read(Infinity)
    for (const one of this.#directions) {
      const steps: CopyStep[] = isRemoval
        ? one.planRemoval(readings, { unlisted: false })
        : one.plan(readings)
      for (const step of steps) this.#options.report.step(step, one.target.name)
    }
    return readings.size === 2 && [...readings.values()].every(({ postponed }) => !postponed?.size)
  }

  /** Returns true if the time for writes has run out. */
  async #round(): Promise<boolean> {
    const { clock } = this.#options
    const readings = await this.#read(clock.monotonicMs() + READING_MAX_MS)
    const untilMs = clock.monotonicMs() + WRITING_MAX_MS
    await Promise.all(this.#directions.map((one) => one.apply(one.plan(readings), untilMs)))
    return clock.monotonicMs() >= untilMs
  }

  async #read(untilMs: number): Promise<Readings> {
    const { ways, report, clock } = this.#options
    const isLate = () => clock.monotonicMs() >= untilMs
    const readings = new Map<NamedSide, SideReading>()
    const read = async (named: NamedSide): Promise<void> => {
      const outgoing = this.#directions.find(({ source }) => source === named)
      const expected = outgoing?.planner.services() ?? new Set<string>()
      const wants = ways.find(({ source }) => source === named)?.wants ?? (() => false)
      try {
        const { side, refusalOf } = named
        const listed = await side.read({ wants, expected, isLate })
        const reading = refusalOf ? await hidingRefused(listed, expected, refusalOf) : listed
        readings.set(named, reading)
        report.reads(named.name, undefined)
        report.gaps(named.name, reading)
        report.disagrees(named.name, reading.disagreement)
        const isLacking = [...expected].some(reading.hides)
        if (outgoing) report.doubts(named.name, isLacking ? reading.doubt : undefined)
      } catch (error) {
        if (!isRegistryError(error)) throw error
        report.reads(named.name, error.message)
      }
    }
    const sides = new Set(ways.flatMap(({ source, target }) => [source, target]))
    await Promise.all([...sides].map(read))
    return readings
  }
}
