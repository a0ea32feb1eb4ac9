/**
 * Carries out and reports the writes of one direction of a mirror.
 *
 * @module
 */

import { eachOf } from '@rollcall/client/http'
import { isRegistryError } from '@rollcall/protocol'
import { appendTo, type Clock } from '@rollcall/runtime'
import {
  displacedIn,
  listedOf,
  dueCopiesOf,
  withState,
  type Copy,
  type CopyRoute,
} from './copies.ts'
import type { StepFailure, MirrorLog } from './mirror-log.ts'
import { Planner, type StepOutcome, type PlannerOptions, type CopyStep } from './planner.ts'
import type { RefusalOf } from './refused-services.ts'
import type { SideReading, Side, Source } from './side.ts'

const WRITES_AT_ONCE = 8

export interface NamedSide<Kind extends Source = Source> {
  readonly name: string
  readonly side: Kind
  /**
   * Checks whether the token may read a service. Set for a side whose lists silently omit forbidden
   * services, unless the side checks this itself.
   */
  readonly refusalOf?: RefusalOf | undefined
}

export interface DirectionOptions extends PlannerOptions {
  readonly route: CopyRoute
  readonly source: NamedSide
  readonly target: NamedSide<Side>
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly report: MirrorLog
}

/** The reading of each side. Sides that did not answer are absent. */
export type Readings = ReadonlyMap<NamedSide, SideReading>

export class Direction {
  readonly source: NamedSide
  readonly target: NamedSide<Side>
  readonly planner: Planner
  readonly #options: DirectionOptions
  /** The copies in the last reading of the target; undefined if it has failed. */
  #listed: ReadonlyMap<string, Copy> | undefined
  #displaced: ReadonlySet<string> = new Set()

  constructor(options: DirectionOptions) {
    this.source = options.source
    this.target = options.target
    this.planner = new Planner(options)
    this.#options = options
  }

  plan(readings: Readings): CopyStep[] {
    const { route, clock } = this.#options
    const source = readings.get(this.source)
    this.#note(readings.get(this.target))
    const listed = this.#listed
    const wanted = source && dueCopiesOf(source, route)
    const steps = this.planner.plan({ wanted, listed, nowMs: clock.monotonicMs() })
    // Without a list, the mirror cannot know who has an address now.
    if (route.hasOnlyAddresses && !listed) return steps.filter(({ action }) => action === 'renew')
    return steps.filter(({ action, copy }) => action === 'remove' || !this.#displaced.has(copy.id))
  }

  /** Plans the removal of all copies. `unlisted` adds those that a lagging list may still lack. */
  planRemoval(readings: Readings, { unlisted }: { unlisted: boolean }): CopyStep[] {
    const { route } = this.#options
    const source = unlisted ? readings.get(this.source) : undefined
    const target = readings.get(this.target)
    this.#note(target)
    if (!this.#listed) return []
    const copies = new Map([...(source ? dueCopiesOf(source, route).copies : []), ...this.#listed])
    const containers = target?.containers?.map(withState) ?? []
    return [...copies.values(), ...containers].map((copy) => ({ action: 'remove', copy }))
  }

  /**
   * Carries out the steps. Starts no further step after `untilMs`, or once the target is
   * unavailable. Returns true if all steps are done.
   */
  async apply(steps: readonly CopyStep[], untilMs: number): Promise<boolean> {
    const { clock, report } = this.#options
    const { name } = this.target
    let left = steps.length
    let failure: StepFailure | undefined
    const byService = new Map<string, CopyStep[]>()
    for (const step of steps) appendTo(byService, step.copy.service, step)
    await eachOf(steps, WRITES_AT_ONCE, async (step) => {
      try {
        const outcome = await this.#carryOut(step, byService.get(step.copy.service) ?? [])
        this.planner.record(step, outcome, clock.monotonicMs())
        if (outcome === 'done') report.step(step, name)
        left -= 1
      } catch (error) {
        if (!isRegistryError(error)) throw error
        if (error.code === 'unavailable') {
          failure ??= { step, reason: error.message }
          if (this.#listed) this.planner.record(step, 'failed', clock.monotonicMs())
        } else if (this.planner.record(step, 'refused', clock.monotonicMs())) {
          report.refusal(step, name, error.message)
        }
      }
      return failure === undefined && clock.monotonicMs() < untilMs
    })
    if (steps.length > 0) report.writes(name, failure)
    else if (this.#listed) report.hasNoWrites(name)
    return left === 0
  }

  #note(target: SideReading | undefined): void {
    const { route } = this.#options
    this.#listed = target && listedOf(target, route)
    if (target) this.#displaced = displacedIn(target, route)
  }

  async #carryOut(
    { action, copy }: CopyStep,
    ofService: readonly CopyStep[],
  ): Promise<StepOutcome> {
    const { side } = this.target
    const known = { isNew: action === 'add', listed: this.#listed?.get(copy.id), ofService }
    if (this.#displaced.has(copy.id)) return 'unknown'
    if (action === 'renew') return (await side.renew(copy, known)) ? 'done' : 'unknown'
    if (action === 'remove') return (await side.remove(copy, known)) ? 'done' : 'unknown'
    await side.put(copy, known)
    return 'done'
  }
}
