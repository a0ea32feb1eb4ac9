import type { Clock } from '@rollcall/runtime'

/** Why the view may be stale: either the watch or the engine is broken. */
export type Hindrance = 'watch' | 'engine'

/** Since when the view may be behind the engine, and why. */
export class Freshness {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #hindrances = new Map<Hindrance, { readonly sinceMs: number; reason: string }>()

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** Keeps the time of the first report and the reason of the last. */
  report(hindrance: Hindrance, reason: string): void {
    const known = this.#hindrances.get(hindrance)
    if (known) known.reason = reason
    else this.#hindrances.set(hindrance, { sinceMs: this.#clock.monotonicMs(), reason })
  }

  clear(hindrance: Hindrance): void {
    this.#hindrances.delete(hindrance)
  }

  /** How long the view may have been stale. Undefined while the view follows the engine. */
  staleMs(): number | undefined {
    if (this.#hindrances.size === 0) return undefined
    const since = Array.from(this.#hindrances.values(), ({ sinceMs }) => sinceMs)
    return Math.round(this.#clock.monotonicMs() - Math.min(...since))
  }

  /**
   * Why the view may be stale. An engine failure takes precedence, since it explains the broken
   * watch that it causes.
   */
  reason(): string | undefined {
    return (this.#hindrances.get('engine') ?? this.#hindrances.get('watch'))?.reason
  }
}
