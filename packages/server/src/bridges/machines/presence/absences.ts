/**
 * How long machines have been absent. Only time in which this node could receive heartbeats counts.
 *
 * Time in which the process was stalled, starting, isolated or in protection says nothing about a
 * machine. After such a time, all earlier counts are discarded. Each missing machine then has
 * `graceMs` to report, which is enough for the slowest agents, before its absence begins.
 *
 * @module
 */

/** A longer pause between two calls of `listen` counts as a stall. */
const STALL_MS = 5_000

/** The value for a machine that is present. */
const PRESENT = -1

export class Absences {
  readonly #graceMs: number
  /** For each machine, the value of `#heardMs` at which its absence began. */
  readonly #since = new Map<string, number>()
  #heardMs = 0
  #lastMs: number | undefined

  constructor({ graceMs }: { readonly graceMs: number }) {
    this.#graceMs = graceMs
  }

  /**
   * Advances the time to `nowMs` (monotonic). Call it about every second. `isHearing` tells whether
   * the node could receive the heartbeats of every machine since the last call. Returns whether
   * this time counts.
   */
  listen(nowMs: number, isHearing: boolean): boolean {
    const elapsedMs = nowMs - (this.#lastMs ?? nowMs)
    this.#lastMs = nowMs
    if (isHearing && elapsedMs <= STALL_MS) this.#heardMs += elapsedMs
    else this.#since.clear()
    return isHearing && elapsedMs <= STALL_MS
  }

  /** Records that the machine is present. */
  present(hostname: string): void {
    this.#since.set(hostname, PRESENT)
  }

  /**
   * Records that the machine is absent. Returns for how long, or a negative number during its grace
   * period.
   */
  absent(hostname: string): number {
    const known = this.#since.get(hostname)
    // A machine that was present before needs no grace period: its ttl has expired, or it was
    // cancelled.
    const since = known === PRESENT ? this.#heardMs : (known ?? this.#heardMs + this.#graceMs)
    if (since !== known) this.#since.set(hostname, since)
    return this.#heardMs - since
  }

  /** Removes the history of a machine, so that it gets a grace period again. */
  forget(hostname: string): void {
    this.#since.delete(hostname)
  }

  /** Removes the history of all machines except the given machines. */
  keep(hostnames: ReadonlySet<string>): void {
    for (const hostname of this.#since.keys()) {
      if (!hostnames.has(hostname)) this.#since.delete(hostname)
    }
  }
}
