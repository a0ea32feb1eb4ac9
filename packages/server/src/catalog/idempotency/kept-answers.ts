/**
 * Adds answers to the records of idempotent requests. Answers from the same event-loop turn share a
 * commit, since a commit per answer would cost as much as the request itself.
 *
 * @module
 */

import { failureFacts } from '@rollcall/protocol/errors'
import { batchesOf } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import type { Compare, Operation } from '../engine.ts'

/** Limits of one commit: half of what an engine accepts. */
const TOGETHER = { itemsMax: 48, maxBytes: 512 * 1_024 }

/** The record of a request, with its answer. */
export type AnsweredRecord = Extract<Operation, { readonly kind: 'put' }>

interface Waiting {
  readonly record: AnsweredRecord
  readonly done: () => void
}

export class KeptAnswers {
  readonly #core: CatalogCore
  readonly #waiting: Waiting[] = []
  readonly #underWay = new Set<Promise<void>>()

  constructor(core: CatalogCore) {
    this.#core = core
  }

  /**
   * Overwrites the record of a request. Resolves even if the write fails: the request has been
   * performed, but a retry will not get its answer.
   */
  keep(record: AnsweredRecord): Promise<void> {
    return new Promise((done) => {
      this.#waiting.push({ record, done })
      if (this.#waiting.length === 1) queueMicrotask(() => this.#flush())
    })
  }

  /** Resolves when all records are written. */
  async settled(): Promise<void> {
    while (this.#waiting.length + this.#underWay.size > 0) {
      await Promise.resolve()
      await Promise.all(this.#underWay)
    }
  }

  #flush(): void {
    const waiting = this.#waiting.splice(0)
    for (const together of batchesOf(waiting, TOGETHER, ({ record }) => record.value.length)) {
      const keeping = this.#keepAll(together).finally(() => this.#underWay.delete(keeping))
      this.#underWay.add(keeping)
    }
  }

  async #keepAll(together: readonly Waiting[]): Promise<void> {
    const areKept = await this.#commit(together.map(({ record }) => record))
    for (const { record, done } of together) {
      // A missing record, for example after a restore, must not affect the others.
      if (!areKept && together.length > 1) await this.#commit([record])
      done()
    }
  }

  async #commit(records: readonly AnsweredRecord[]): Promise<boolean> {
    const compares = records.map(({ key }): Compare => ({ kind: 'exists', key, exists: true }))
    try {
      const { succeeded } = await this.#core.commit({ compares, then: records })
      return succeeded
    } catch (error) {
      const message = 'failed to store the answer of an idempotent request'
      this.#core.failureLog.warn(failureFacts(error), message)
      return false
    }
  }
}
