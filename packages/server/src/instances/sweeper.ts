/**
 * Runs the periodic work of the plane, in slices between which the node answers requests.
 *
 * @module
 */

import { SLICE_MS, TICK_MS } from './constants.ts'
import { sweepDuplicates } from './duplicates/displace.ts'
import { writePendingPorts } from './duplicates/port-records.ts'
import { sweep } from './liveness/lapse.ts'
import type { PlaneCore } from './plane-core.ts'

export class Sweeper {
  readonly #core: PlaneCore
  /** The sweep in progress, if it needs more than one turn of the event loop. */
  #sweep: Generator<void> | undefined
  #tickedAtMs = 0

  constructor(core: PlaneCore) {
    this.#core = core
  }

  async run(signal: AbortSignal): Promise<void> {
    const { options, time, lapseLog } = this.#core
    let waitMs = TICK_MS
    while (await options.clock.sleep(waitMs, signal)) {
      this.tick()
      waitMs = this.#sweep ? 0 : Math.max(0, this.#tickedAtMs + TICK_MS - time.lastMs)
    }
    lapseLog.flush()
  }

  /** One step of `run`: begins or continues a sweep, for about `SLICE_MS`. */
  tick(): void {
    const { options, time, neighbours } = this.#core
    const nowMs = time.nowMs()
    if (!this.#sweep || nowMs - this.#tickedAtMs >= TICK_MS) {
      this.#tickedAtMs = nowMs
      neighbours.tick(nowMs)
    }
    const untilMs = options.clock.monotonicMs() + SLICE_MS
    this.#sweep ??= sweepAll(this.#core)
    while (this.#sweep.next().done !== true) if (options.clock.monotonicMs() >= untilMs) return
    this.#sweep = undefined
  }
}

function* sweepAll(core: PlaneCore): Generator<void> {
  yield* sweep(core)
  yield* sweepDuplicates(core)
  yield* writePendingPorts(core)
}
