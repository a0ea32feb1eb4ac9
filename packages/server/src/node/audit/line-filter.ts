/**
 * Decides which lines of the audit log match a search. A search may read a million lines, so cheap
 * checks of the raw text come first, and only the remaining lines are parsed.
 *
 * @module
 */

import { isRefusalCode, REFUSAL_CODES, type AuditArea, type AuditLine } from '@rollcall/protocol'
import { areaOfOperation } from '../../operations/index.ts'
import type { AuditSearch } from '../../security/index.ts'
import { timeFieldOf } from './line.ts'

/**
 * Characters that JSON does not escape, and that have no special meaning in a regular expression.
 */
const PLAIN_RUN = /[\w@:/-]+/g
/** The operations and actions that also change the names below the name in their line. */
const SWEEPING: Readonly<Record<AuditArea, RegExp | undefined>> = {
  services: undefined,
  keys: /deletePrefix/,
  namespaces: /catalog\.(?:namespaces\.(?:delete|change)|subtrees\.restore)/,
}

export class LineFilter {
  readonly #search: AuditSearch
  readonly #person: string | undefined
  readonly #names: readonly string[]
  /** Patterns that the raw text of every matching line contains. */
  readonly #clues: readonly RegExp[]
  readonly #first: string | undefined
  readonly #afterLast: string | undefined

  constructor(search: AuditSearch) {
    const { person, principal, name, escapedName, area, env, since, until, refused } = search
    this.#search = search
    this.#person = person?.toLowerCase()
    this.#names = [name, escapedName].flatMap((one) => one || [])
    const ofNames = [...this.#names.map(clueOf), ...[(area && SWEEPING[area]?.source) ?? []].flat()]
    this.#clues = [clueOf(person), clueOf(principal), clueOf(env), name ? ofNames.join('|') : '']
      .concat(refused === true ? REFUSAL_CODES.join('|') : '')
      .filter((source) => source !== '')
      .map((source) => new RegExp(source, 'i'))
    this.#first = since === undefined ? undefined : timeFieldOf(since)
    // A comma follows the time in a line, and sorts before the tilde.
    this.#afterLast = until === undefined ? undefined : `${timeFieldOf(until)}~`
  }

  /** A quick check of a block of lines. Returns false only if no line in it can match. */
  mayBeIn(text: string): boolean {
    return this.#clues.every((clue) => clue.test(text))
  }

  /**
   * A quick check of one raw line. Returns false only if the line cannot match. Only this method
   * checks the time.
   */
  mayBe(text: string): boolean {
    if (this.#first !== undefined && text < this.#first) return false
    if (this.#afterLast !== undefined && text > this.#afterLast) return false
    return this.mayBeIn(text)
  }

  matches(line: AuditLine): boolean {
    const { principal, env, area, refused } = this.#search
    if (refused === true && !isRefusalCode(line.result)) return false
    if (principal !== undefined && line.principal !== principal) return false
    if (env !== undefined && line.env !== env) return false
    if (this.#person !== undefined && !isBy(line, this.#person)) return false
    if (area !== undefined && areaOf(line) !== area) return false
    return this.#names.length === 0 || this.#names.some((name) => isAbout(line, name, area))
  }
}

/**
 * Returns the longest plain run of the text, for use as a pattern. It is empty if the text has no
 * plain characters.
 */
function clueOf(text: string = ''): string {
  const runs: readonly string[] = text.match(PLAIN_RUN) ?? []
  return runs.reduce((longest, run) => (run.length > longest.length ? run : longest), '')
}

function isBy({ principal, subject, user, token }: AuditLine, person: string): boolean {
  return [principal, subject, user, token].some((text) => text?.toLowerCase().includes(person))
}

function areaOf({ env, needs, operation }: AuditLine): string | undefined {
  if (env !== undefined) return 'services'
  return needs?.split(':')[0] ?? areaOfOperation(operation)
}

function isAbout(line: AuditLine, wanted: string, area: AuditArea | undefined): boolean {
  const { name = '', to, operation, action = '' } = line
  const names = to === undefined ? [name] : [name, to]
  if (area === undefined) return names.some((one) => one.startsWith(wanted))
  if (names.includes(wanted)) return true
  // A change that keeps the path of a namespace does not affect the namespaces below it.
  const isSweeping = SWEEPING[area]?.test(`${operation} ${action}`) === true && to !== name
  if (area !== 'namespaces') return isSweeping && wanted.startsWith(name)
  return names.some((one) => isBelow(one, wanted) || (isSweeping && isBelow(wanted, one)))
}

function isBelow(path: string, above: string): boolean {
  return above === '' || path.startsWith(`${above}/`)
}
