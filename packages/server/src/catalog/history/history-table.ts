import { getOrAdd, removeFrom } from '@rollcall/runtime'
import type { KeyValue } from '../engine.ts'
import { kvKey, parseHistoryKey, SENTINEL_RULES_PREFIX } from '../key-schema.ts'
import { HISTORY_LIMITS, SENTINEL_RULE_LIMITS } from '../limits.ts'
import { packValue } from '../view/packed-value.ts'
import type { Reducer } from '../view/reducer.ts'
import { decodeRule, decodeVersion, versionRevisionOf } from './history-record.ts'
import type { StoredVersion } from './versions.ts'

/** Says how many earlier versions of each key below a prefix are kept. */
export interface RetentionRule {
  readonly prefix: string
  readonly versions: number
}

type Rules = ReadonlyMap<string, number>

/**
 * The retention rules, and the versions of each subject. A subject is the stored key, from another
 * family, whose history is kept. Records in an unknown format are skipped, so a damaged history
 * cannot stop the node.
 */
export class HistoryTable implements Reducer {
  /** The number of earlier versions to keep, by prefix of stored keys. */
  readonly rules = new Map<string, number>()
  /** Default rules for the subjects that no stored rule covers. The defaults are not stored. */
  readonly defaults: Rules
  readonly #bySubject = new Map<string, Map<string, StoredVersion>>()
  #bytes = 0

  constructor(defaults: readonly RetentionRule[]) {
    this.defaults = new Map(defaults.map(({ prefix, versions }) => [kvKey(prefix), versions]))
  }

  /** The size of all versions, as the limit counts it. */
  get bytes(): number {
    return this.#bytes
  }

  /** Returns how many earlier versions of a subject are kept. The longest prefix decides. */
  keptOf(subject: string): number {
    if (subject.startsWith(SENTINEL_RULES_PREFIX)) return SENTINEL_RULE_LIMITS.versions
    return keptBy(this.rules, subject) ?? keptBy(this.defaults, subject) ?? 0
  }

  /** Whether a key with this prefix may have a history. */
  mayKeepBelow(prefix: string): boolean {
    const meets = (rule: string): boolean => rule.startsWith(prefix) || prefix.startsWith(rule)
    return [...this.defaults.keys(), ...this.rules.keys()].some(meets)
  }

  subjects(): Iterable<string> {
    return this.#bySubject.keys()
  }

  /** Returns the stored versions of a subject, unsorted. */
  of(subject: string): StoredVersion[] {
    return [...(this.#bySubject.get(subject)?.values() ?? [])]
  }

  put({ key, value: record, modRevision }: KeyValue): void {
    this.delete(key)
    const place = parseHistoryKey(key)
    if (place?.kind === 'rule') {
      const rule = decodeRule(record)
      if (rule) this.rules.set(place.subject, rule.versions)
      return
    }
    const decoded = decodeVersion(record)
    if (!place || !decoded) return
    const { atMs, principal, bearer, bytes, flags } = decoded.head
    const revision = versionRevisionOf(decoded.head, modRevision)
    const value = decoded.value && packValue(decoded.value)
    const cost = record.length + Math.max(HISTORY_LIMITS.bytesEach, key.length)
    const versions = getOrAdd(this.#bySubject, place.subject, () => new Map())
    versions.set(key, {
      key,
      written: modRevision,
      cost,
      revision,
      atMs,
      principal,
      bearer,
      bytes,
      flags,
      value,
    })
    this.#bytes += cost
  }

  delete(key: string): void {
    const place = parseHistoryKey(key)
    if (!place) return
    if (place.kind === 'rule') this.rules.delete(place.subject)
    this.#bytes -= this.#bySubject.get(place.subject)?.get(key)?.cost ?? 0
    removeFrom(this.#bySubject, place.subject, key)
  }
}

/**
 * Returns the number of versions in the rule with the longest matching prefix, or undefined if no
 * rule matches the subject.
 */
export function keptBy(rules: Rules, subject: string): number | undefined {
  let longest = ''
  for (const prefix of rules.keys()) {
    if (prefix.length > longest.length && subject.startsWith(prefix)) longest = prefix
  }
  return rules.get(longest)
}
