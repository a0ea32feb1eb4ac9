/**
 * The prefixes whose keys have a history.
 *
 * @module
 */

import type { KvRetention as Retention, KvRetentionRule } from '@rollcall/protocol'
import type { Deleted } from '../catalog/absence.ts'
import { revisionOf, type ReadOptions } from '../catalog/catalog-calls.ts'
import type { Calls } from '../http/calls.ts'

/** Needs rights in the area `operator`. For each key, the rule with the longest prefix decides. */
export class KvRetention {
  readonly #calls: Calls

  constructor(calls: Calls) {
    this.#calls = calls
  }

  async list(options: ReadOptions = {}): Promise<Retention> {
    return (await this.#calls.read('GET /kv-retention', {}, options)).body
  }

  /** Keeps up to 100 earlier versions of each key below a prefix. 0 excludes it from a shorter one. */
  async set(prefix: string, versions: number): Promise<KvRetentionRule> {
    const request = { query: { prefix }, body: { versions } }
    return (await this.#calls.send('PUT /kv-retention', request)).body
  }

  /** Removes a rule, and the versions that no other rule keeps. */
  async delete(prefix: string): Promise<Deleted> {
    const answer = await this.#calls.send('DELETE /kv-retention', { query: { prefix } })
    return { deleted: answer.body.deleted > 0, revision: revisionOf(answer) }
  }
}
