/**
 * Syntax rules: prefixes below which a value must be valid in its format. Every caller's write to a
 * user key is committed through `KvSyntax`, whatever the protocol.
 *
 * @module
 */

import { checkLimit, unlessBug, type RegistryError } from '@rollcall/protocol/errors'
import type { CatalogCore, WriteOutcome } from '../catalog-core.ts'
import type { Commit, CommitResult, Operation } from '../engine.ts'
import { compareKeys } from '../engine/key-order.ts'
import type { VersionAuthor } from '../history/history-record.ts'
import type { History } from '../history/history.ts'
import { putRecord } from '../json-record.ts'
import { KV_PREFIX, SYNTAX_PREFIX, userKey } from '../key-schema.ts'
import { KV_LIMITS } from '../limits.ts'
import { checkText } from '../refusals.ts'
import { flagsWrittenBy } from '../sessions/records.ts'
import type { SyntaxTable } from './syntax-table.ts'

export class KvSyntax {
  readonly #core: CatalogCore
  readonly #history: History

  constructor(core: CatalogCore, history: History) {
    this.#core = core
    this.#history = history
  }

  /** Returns the prefixes that have a syntax rule, sorted. */
  prefixes(): string[] {
    return [...this.#core.tables.syntax.prefixes].sort(compareKeys)
  }

  /** Returns the prefixes whose rule is strict, sorted. */
  strictPrefixes(): string[] {
    return [...this.#core.tables.syntax.strictPrefixes].sort(compareKeys)
  }

  /**
   * Adds a syntax rule, so that later writes below the prefix are validated. Existing values are
   * not affected. Without `isStrict`, an existing rule keeps its setting, so a client that does not
   * know the option cannot weaken a rule.
   */
  async set(prefix: string, isStrict?: boolean): Promise<WriteOutcome> {
    const { prefixes, strictPrefixes } = await this.#rulesFor(prefix)
    if (!prefixes.has(prefix))
      checkLimit('rules of syntax', KV_LIMITS.syntaxRules, prefixes.size + 1)
    const strict = isStrict ?? strictPrefixes.has(prefix)
    return await this.#core.write([putRecord(SYNTAX_PREFIX + prefix, strict ? { strict } : {})])
  }

  /** Removes a syntax rule. `deleted` is false if the prefix had no rule. */
  async delete(prefix: string): Promise<WriteOutcome & { readonly deleted: boolean }> {
    const deleted = (await this.#rulesFor(prefix)).prefixes.has(prefix)
    const written = await this.#core.write([{ kind: 'delete', key: SYNTAX_PREFIX + prefix }])
    return { ...written, deleted }
  }

  /**
   * Like `History.commit`, but rejects without changing anything if the branch that would run
   * writes an invalid value.
   */
  commit(commit: Commit, signed: VersionAuthor): Promise<CommitResult> {
    const rules = this.#core.loadedTables?.syntax
    const isChecked =
      rules !== undefined &&
      rules.prefixes.size > 0 &&
      [...commit.then, ...(commit.otherwise ?? [])].some((one) => isCovered(one, rules))
    return isChecked ? this.#commitChecked(commit, signed) : this.#history.commit(commit, signed)
  }

  async #commitChecked(commit: Commit, signed: VersionAuthor): Promise<CommitResult> {
    const [ofThen, ofOtherwise] = await Promise.all([
      this.#refusalOf(commit.then),
      this.#refusalOf(commit.otherwise ?? []),
    ])
    if (ofThen && commit.compares.length === 0) throw ofThen
    // Only the engine knows which branch runs, so a refused branch is sent without its operations.
    const harmless = {
      ...commit,
      ...(ofThen && { then: [] }),
      ...(ofOtherwise && { otherwise: [] }),
    }
    const result = await this.#history.commit(harmless, signed)
    const refusal = result.succeeded ? ofThen : ofOtherwise
    if (refusal) throw refusal
    return result
  }

  async #refusalOf(branch: readonly Operation[]): Promise<RegistryError | undefined> {
    const { kv, marks, syntax } = this.#core.tables
    const written = flagsWrittenBy(branch)
    const flagsOf = (stored: string): string | undefined => {
      const held = kv.get(stored)
      return written.get(userKey(stored)) ?? (held && marks.flagsOf(userKey(stored), held))
    }
    const values = branch.flatMap((one) => {
      if (one.kind !== 'put' || !isCovered(one, syntax)) return []
      const key = userKey(one.key)
      const isStrict = syntax.coversStrictly(key)
      return { key, flags: flagsOf(one.key), value: one.value, isStrict }
    })
    try {
      await this.#core.options.checkSyntax?.(values)
      return undefined
    } catch (error) {
      return unlessBug(error)
    }
  }

  async #rulesFor(prefix: string): Promise<SyntaxTable> {
    checkText('prefix', prefix, KV_LIMITS.keyBytes)
    await this.#core.readable({ consistency: 'linearizable' })
    return this.#core.tables.syntax
  }
}

function isCovered(one: Operation, rules: SyntaxTable): boolean {
  return one.kind === 'put' && one.key.startsWith(KV_PREFIX) && rules.covers(userKey(one.key))
}
