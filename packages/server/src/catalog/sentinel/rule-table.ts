import { tryJson } from '@rollcall/runtime'
import type { KeyValue } from '../engine.ts'
import { isObject } from '../engine/json-value.ts'
import { parseSentinelRulesKey } from '../key-schema.ts'
import { KvTable } from '../view/kv-table.ts'
import type { Reducer } from '../view/reducer.ts'

/** The same kinds as in `protocol`, which the catalog does not import. */
const RULE_KINDS = ['flow', 'degrade', 'system', 'authority', 'param', 'gateway', 'api'] as const
export type RuleKind = (typeof RULE_KINDS)[number]

/** A list of rules in Sentinel's own format. */
export type Rules = readonly Readonly<Record<string, unknown>>[]

/** The rules of one kind of one application. */
export interface StoredRules {
  /** The revision of the last change of the rules. A restore raises it. */
  readonly revision: number
  readonly rules: Rules
}

/** Decodes stored rules. Returns undefined if the value has a different format. */
export function decodeRules(value: Uint8Array): Rules | undefined {
  const rules = tryJson(new TextDecoder().decode(value))
  return Array.isArray(rules) && rules.every(isObject) ? rules : undefined
}

/**
 * Sentinel's rules by application and kind. Unknown kinds and formats are skipped: a newer release
 * may write them, and release 0.2.0 restores them without a check.
 */
export class RuleTable implements Reducer {
  /** The records as they are stored, which the history compares and copies. */
  readonly held = new KvTable()
  /** The applications that have changed since the consumer of this set last cleared it. */
  readonly changed = new Set<string>()
  readonly #apps = new Map<string, ReadonlyMap<RuleKind, StoredRules>>()
  #bytes = 0

  /**
   * Rules by application and kind. Each change replaces the application's map, so readers can keep
   * a reference to it.
   */
  get apps(): ReadonlyMap<string, ReadonlyMap<RuleKind, StoredRules>> {
    return this.#apps
  }

  /** The size of all stored rules. */
  get bytes(): number {
    return this.#bytes
  }

  bytesOf(key: string): number {
    return this.held.get(key)?.value.length ?? 0
  }

  put(entry: KeyValue): void {
    const rules = decodeRules(entry.value)
    this.#bytes += entry.value.length - this.bytesOf(entry.key)
    this.held.put(entry)
    this.#set(entry.key, rules && { revision: entry.modRevision, rules })
  }

  delete(key: string): void {
    this.#bytes -= this.bytesOf(key)
    this.held.delete(key)
    this.#set(key, undefined)
  }

  settle(): void {
    this.held.settle()
  }

  #set(key: string, stored: StoredRules | undefined): void {
    const place = parseSentinelRulesKey(key)
    if (!place) return
    const before = this.#apps.get(place.app)
    const kinds = RULE_KINDS.flatMap((kind) => {
      const rules = kind === place.kind ? stored : before?.get(kind)
      return rules ? [[kind, rules] as const] : []
    })
    if (kinds.length === 0) this.#apps.delete(place.app)
    else this.#apps.set(place.app, new Map(kinds))
    this.changed.add(place.app)
  }
}
