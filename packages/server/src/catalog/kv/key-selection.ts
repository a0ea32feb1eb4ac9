/**
 * A subset of all keys, defined by prefixes. A listing skips unselected keys a whole range at a
 * time, so a short page does not require scanning a million of them.
 *
 * @module
 */

import { compareKeys } from '../engine/key-order.ts'

const LAST_CODE_POINT = 0x10_ff_ff
const BEFORE_SURROGATES = 0xd7_ff
const AFTER_SURROGATES = 0xe0_00

export interface KeyRange {
  readonly from: string
  /** The first key after the range; undefined if the range has no end. */
  readonly to: string | undefined
}

export class KeySelection {
  readonly has: (key: string) => boolean
  /**
   * The sorted boundaries of the ranges. `has` returns the same result for all keys from one
   * boundary up to the next.
   */
  readonly #borders: readonly string[]

  /** `has` must depend only on which of the prefixes a key starts with. */
  constructor(prefixes: readonly string[], has: (key: string) => boolean) {
    this.has = has
    const borders = new Set(
      prefixes.flatMap((prefix) => [prefix, textAfterPrefix(prefix) ?? prefix]),
    )
    this.#borders = [...borders].sort(compareKeys)
  }

  /**
   * Returns the start of the next selected range after an omitted key, or undefined if there is
   * none.
   */
  after(omitted: string): string | undefined {
    return this.#borders.find((border) => compareKeys(border, omitted) > 0 && this.has(border))
  }

  /** Returns the selected parts of all keys with a prefix, in order. */
  rangesBelow(prefix: string): KeyRange[] {
    const inner = this.#borders.filter((border) => border !== prefix && border.startsWith(prefix))
    return [prefix, ...inner].flatMap((from, at) =>
      this.has(from) ? [{ from, to: inner[at] ?? textAfterPrefix(prefix) }] : [],
    )
  }
}

/**
 * Returns the smallest string that sorts after all strings with this prefix, or undefined if there
 * is none.
 */
export function textAfterPrefix(prefix: string): string | undefined {
  const points = Array.from(prefix, (character) => character.codePointAt(0) ?? 0)
  const at = points.findLastIndex((point) => point < LAST_CODE_POINT)
  const last = points[at]
  if (last === undefined) return undefined
  const next = last === BEFORE_SURROGATES ? AFTER_SURROGATES : last + 1
  return String.fromCodePoint(...points.slice(0, at), next)
}
