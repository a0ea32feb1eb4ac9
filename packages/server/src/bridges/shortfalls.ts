/**
 * Records the recent cases in which this node gave a program less than it asked for. Such a program
 * often reports nothing, so `doctor` reports these cases.
 *
 * @module
 */

import type { FieldFault } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'

interface Facts {
  /** A DNS answer had only some of the records of a name. */
  readonly cut: { readonly name: string; readonly records: number }
  /** A DNS answer had the IP addresses of some instances, and omitted those with a host name. */
  readonly mixed: { readonly name: string }
  /**
   * A lodastack service did not receive a resource of the type `alarm` or `collect`, because the
   * resource is incomplete.
   */
  readonly incomplete: {
    readonly type: string
    readonly ns: string
    readonly name: string
    readonly faults: readonly FieldFault[]
  }
  /** A known principal lacked the right for a write. */
  readonly refused: { readonly address: string | undefined; readonly message: string }
  /** A request had no valid token. */
  readonly unauthenticated: {
    readonly address: string
    readonly hasToken: boolean
    readonly reason: string
  }
}

export type ShortfallKind = keyof Facts

/** A case that may have occurred several times, with the facts of its last occurrence. */
export type Shortfall<Kind extends ShortfallKind> = Facts[Kind] & {
  readonly count: number
  /** The time from the first occurrence to the last. */
  readonly forMs: number
}

interface Case<Kind extends ShortfallKind> {
  readonly facts: Facts[Kind]
  readonly count: number
  readonly firstMs: number
  readonly lastMs: number
}

/**
 * A case expires when it has not occurred for this long. Clients retry and poll at shorter
 * intervals.
 */
export const SHORTFALL_ENDS_AFTER_MS = 300_000
/** The maximum number of cases of each kind. A new case replaces the least recent case. */
export const SHORTFALLS_MAX = 1_000
/**
 * Longer than any valid name. The limit is needed because a refused request may have a name of any
 * length.
 */
const KEY_MAX_LENGTH = 4_096

export class Shortfalls {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  /** The cases of each kind, ordered by their last occurrence. */
  readonly #cases: { readonly [Kind in ShortfallKind]: Map<string, Case<Kind>> } = {
    cut: new Map(),
    mixed: new Map(),
    incomplete: new Map(),
    refused: new Map(),
    unauthenticated: new Map(),
  }

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** Records an occurrence. Calls with the same `key` belong to one case. */
  note<Kind extends ShortfallKind>(kind: Kind, key: string, facts: Facts[Kind]): void {
    if (key.length > KEY_MAX_LENGTH) return
    const cases = this.#cases[kind]
    const lastMs = this.#clock.monotonicMs()
    const known = cases.get(key)
    const { count, firstMs } = known && this.#isOpen(known) ? known : { count: 0, firstMs: lastMs }
    cases.delete(key)
    cases.set(key, { facts, count: count + 1, firstMs, lastMs })
    if (cases.size > SHORTFALLS_MAX) cases.delete(cases.keys().next().value ?? '')
  }

  /** Returns the cases that have not expired, the most frequent first. */
  of<Kind extends ShortfallKind>(kind: Kind): Shortfall<Kind>[] {
    return [...this.#cases[kind].values()]
      .filter((one) => this.#isOpen(one))
      .map(({ facts, count, firstMs, lastMs }) => ({
        ...facts,
        count,
        forMs: Math.round(lastMs - firstMs),
      }))
      .sort((left, right) => right.count - left.count)
  }

  #isOpen({ lastMs }: Case<ShortfallKind>): boolean {
    return this.#clock.monotonicMs() - lastMs < SHORTFALL_ENDS_AFTER_MS
  }
}
