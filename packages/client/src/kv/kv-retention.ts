/**
 * The prefixes whose keys have a history.
 *
 * @module
 */

import {
  API_BASE,
  type KvDeleted,
  type KvRetention as Retention,
  type KvRetentionRule,
} from '@rollcall/protocol'
import type { Deleted } from '../catalog/absence.ts'
import { revisionOf, type CatalogCalls, type ReadOptions } from '../catalog/catalog-calls.ts'

const PATH = `${API_BASE}/kv-retention`

/** Needs rights in the area `operator`. For each key, the rule with the longest prefix decides. */
export class KvRetention {
  readonly #calls: CatalogCalls

  constructor(calls: CatalogCalls) {
    this.#calls = calls
  }

  async list(options: ReadOptions = {}): Promise<Retention> {
    return (await this.#calls.read(PATH, options)).body as Retention
  }

  /** Keeps up to 100 earlier versions of each key below a prefix. 0 excludes it from a shorter one. */
  async set(prefix: string, versions: number): Promise<KvRetentionRule> {
    const call = { method: 'PUT', path: pathOf(prefix), body: { versions } } as const
    return (await this.#calls.repeatable(call)).body as KvRetentionRule
  }

  /** Removes a rule, and the versions that no other rule keeps. */
  async delete(prefix: string): Promise<Deleted> {
    const answer = await this.#calls.repeatable({ method: 'DELETE', path: pathOf(prefix) })
    return { deleted: (answer.body as KvDeleted).deleted > 0, revision: revisionOf(answer) }
  }
}

function pathOf(prefix: string): string {
  return `${PATH}?prefix=${encodeURIComponent(prefix)}`
}
