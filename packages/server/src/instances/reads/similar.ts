/**
 * Finds the services and instances that a caller may have meant by an unknown name.
 *
 * @module
 */

import type { SimilarName } from '@rollcall/protocol'
import type { PlaneCore } from '../plane-core.ts'
import type { ServiceKey } from '../record/instance-key.ts'
import { inEnvOrder } from '../table/table.ts'

const SIMILAR_MAX = 5
/** Shorter names are not checked for typos, since most of them differ by only one character. */
const MISTYPED_LENGTH_MIN = 4

interface Asked extends ServiceKey {
  readonly id?: string | undefined
  readonly among?: ((key: ServiceKey) => boolean) | undefined
}

interface Found {
  readonly name: SimilarName
  readonly distance: number
}

/** Returns the closest visible names: instances if one is similar to the id, otherwise services. */
export function similarNames(
  core: PlaneCore,
  { env, service, id, among = () => true }: Asked,
): readonly SimilarName[] {
  const shown = (all: Iterable<Found>): Found[] => [...all].filter(({ name }) => among(name))
  const instances = id === undefined ? [] : shown(similarInstances(core, service, id))
  const isKnown = (core.table.service({ env, service })?.shownCount ?? 0) > 0
  const found = instances.length > 0 || isKnown ? instances : shown(similarServices(core, service))
  return inEnvOrder(found.map((one) => ({ ...one, env: one.name.env })))
    .sort((left, right) => rank(left, env) - rank(right, env))
    .slice(0, SIMILAR_MAX)
    .map(({ name }) => name)
}

/** An equal name in another env is more likely than a mistyped name in the same env. */
function rank({ distance, name }: Found, askedEnv: string): number {
  return 2 * distance + Number(name.env !== askedEnv)
}

function* similarInstances(core: PlaneCore, service: string, asked: string): Iterable<Found> {
  const matcher = new NameMatcher(asked)
  // Some protocols add the host to an id.
  const start = `${asked}:`
  for (const table of core.table.named(service)) {
    for (const { id, zone } of table.shown()) {
      const isCompleted = id.startsWith(start)
      const distance = isCompleted ? 0 : matcher.distanceTo(id)
      // `web-2` is a different instance from `web-1`, not a typo.
      if (distance === undefined || (!isCompleted && digitsOf(asked) !== digitsOf(id))) continue
      yield { name: { env: table.env, service, zone, id }, distance }
    }
  }
}

function* similarServices(core: PlaneCore, asked: string): Iterable<Found> {
  for (const { env, name: service } of core.table.names.byAlias.of(asked)) {
    yield { name: { env, service }, distance: 0 }
  }
  const matcher = new NameMatcher(asked)
  // This pass cannot pause, so it must not allocate an object for each service.
  const similar = core.table
    .serviceArray()
    .filter(({ name, shownCount }) => shownCount > 0 && matcher.distanceTo(name) !== undefined)
  for (const { env, name: service } of similar) {
    yield { name: { env, service }, distance: matcher.distanceTo(service) ?? 0 }
  }
}

/**
 * Compares many names with one name. It ignores case, and treats `-`, `_` and `.` as the same
 * character.
 */
class NameMatcher {
  readonly #asked: readonly (number | undefined)[]

  constructor(asked: string) {
    this.#asked = Array.from(asked, (_, at) => letterAt(asked, at))
  }

  /**
   * Returns 0 for equal names, and 1 if one letter is missing, added or replaced, or two adjacent
   * letters are swapped. Returns undefined otherwise, and for unequal names if either is shorter
   * than `MISTYPED_LENGTH_MIN`.
   */
  distanceTo(name: string): 0 | 1 | undefined {
    const { length } = this.#asked
    const shift = name.length - length
    if (shift < -1 || shift > 1) return undefined
    const at = this.#firstDifference(name, 0, 0)
    if (at === length && shift === 0) return 0
    if (Math.min(length, name.length) < MISTYPED_LENGTH_MIN) return undefined
    // After the error, all letters must be equal.
    const next = shift === 1 ? at : at + 1
    if (this.#firstDifference(name, next, shift) === length) return 1
    const isSwapped =
      this.#asked[at] === letterAt(name, at + 1) && this.#asked[at + 1] === letterAt(name, at)
    return isSwapped && this.#firstDifference(name, at + 2, 0) === length ? 1 : undefined
  }

  /** `shift`: how much later the same letters are in the other name. */
  #firstDifference(name: string, from: number, shift: number): number {
    let at = from
    while (at < this.#asked.length && this.#asked[at] === letterAt(name, at + shift)) at += 1
    return at
  }
}

/**
 * Maps each ASCII code to its normalised form; names are ASCII. A lookup table allocates no
 * strings, which matters because a service can have a million instances.
 */
const LETTERS = Uint8Array.from({ length: 128 }, (_, code) =>
  String.fromCharCode(code).toLowerCase().replace(/[_.]/, '-').charCodeAt(0),
)

function letterAt(name: string, at: number): number | undefined {
  return LETTERS[name.charCodeAt(at)]
}

function digitsOf(name: string): string {
  return name.replaceAll(/\D/g, '')
}
