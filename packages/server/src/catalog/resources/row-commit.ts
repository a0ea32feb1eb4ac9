/**
 * Converts changes of rows to the parts of a commit.
 *
 * @module
 */

import { checkLimit } from '@rollcall/protocol/errors'
import type { Compare, Operation } from '../engine.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { FAMILY, listVersionKey, rowKey, type ListFamily } from '../key-schema.ts'
import { RESOURCE_LIMITS } from '../limits.ts'
import type { NamespaceTable } from '../namespaces/namespace-table.ts'
import { isThere } from '../namespaces/namespace-write.ts'
import { encodeResource } from './resource-record.ts'
import type { RowChange } from './row-draft.ts'

const CHANGED = new Uint8Array()

/** Built change by change, so that a long plan can pause in between. */
export class RowPlan {
  readonly #family: ListFamily
  readonly #seen: Compare[] = []
  readonly #writes: Operation[] = []
  readonly #grown = new Set<string>()
  readonly #shrunk = new Set<string>()
  #written = 0

  constructor(family: ListFamily) {
    this.#family = family
  }

  /** Throws `limit_exceeded` if one write may not change so many rows. */
  add({ at, before, after, isSame }: RowChange): void {
    const key = rowKey(this.#family, at.nsId, at)
    this.#seen.push(
      before ? unchanged(key, before.revision) : { kind: 'exists', key, exists: false },
    )
    if (isSame) return
    this.#written += 1
    checkLimit('resources in one write', RESOURCE_LIMITS.rows, this.#written)
    if (after) {
      this.#writes.push({ kind: 'put', key, value: encodeResource(after) })
      this.#grown.add(at.nsId)
    } else {
      this.#writes.push({ kind: 'delete', key })
      this.#shrunk.add(listVersionKey(this.#family, at.nsId, at.type))
    }
  }

  /**
   * Returns compares that ensure that the namespaces that receive rows still exist and still have
   * the right kind. Returns undefined if one of them changed while the plan was being built.
   */
  places(namespaces: NamespaceTable): readonly Compare[] | undefined {
    const kind = this.#family === FAMILY.resource ? 'leaf' : 'inner'
    const compares: Compare[] = []
    for (const id of this.#grown) {
      const node = namespaces.get(id)
      if (node?.kind !== kind) return undefined
      compares.push(...isThere(node))
    }
    return compares
  }

  /**
   * Compares that ensure that no row has changed since it was read. They are not needed while this
   * node holds the type.
   */
  get seen(): readonly Compare[] {
    return this.#seen
  }

  get operations(): readonly Operation[] {
    const put = (key: string): Operation => ({ kind: 'put', key, value: CHANGED })
    return [...this.#writes, ...Array.from(this.#shrunk, put)]
  }
}

/**
 * Converts all changes at once. Throws `limit_exceeded` if one write may not change so many rows.
 */
export function planRows(family: ListFamily, changes: Iterable<RowChange>): RowPlan {
  const plan = new RowPlan(family)
  for (const change of changes) plan.add(change)
  return plan
}
