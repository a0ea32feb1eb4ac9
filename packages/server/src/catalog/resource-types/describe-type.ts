/**
 * Changes the description of a type while this node has locked the type. All existing resources must fit
 * the new description, and are stored under new keys if the primary key changes.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { Slices } from '@rollcall/runtime'
import type { Operation } from '../engine.ts'
import type { TypeLock } from '../concurrency/type-locks.ts'
import { putRecord } from '../json-record.ts'
import { FAMILY, typeKey, type ListFamily } from '../key-schema.ts'
import { TYPE_LOCK_MS, RESOURCE_LIMITS } from '../limits.ts'
import { commitOrLose, Lost } from '../concurrency/lost-races.ts'
import type { TreeParts } from '../namespaces/tree-parts.ts'
import { undescribed, type ResourceType, type TypeRecord } from './type-table.ts'
import type { ResourceRow } from '../resources/resource-record.ts'
import { planRows } from '../resources/row-commit.ts'
import { RowDraft } from '../resources/row-draft.ts'
import { SchemaChecks } from './schema-checks.ts'
import { violationSentence } from './schema-words.ts'

/** The number of resources that an error lists. */
const MISFITS_MAX = 10
/** Rows that are read at once, before other work gets a chance to change the table. */
const ROWS_AT_ONCE = 500

export interface DescribeTypeOptions extends TreeParts {
  readonly lock: TypeLock
}

interface Misfitting {
  readonly id: string
  readonly ns: string
  readonly path: string
  readonly reason: string
}

export class DescribeType {
  readonly #options: DescribeTypeOptions
  readonly #schemas = new SchemaChecks()
  readonly #slices: Slices
  #renewedMs: number

  constructor(options: DescribeTypeOptions) {
    this.#options = options
    const { clock } = options.core.options
    this.#slices = new Slices(clock)
    this.#renewedMs = clock.monotonicMs()
  }

  /** Sets or deletes the description. Releases the type in any case. */
  async run(record: TypeRecord | undefined, receipt: readonly Operation[]): Promise<number | Lost> {
    const { core, lock } = this.#options
    const { type, compare, release } = lock
    const become: ResourceType = record ? { type, ...record, revision: 0 } : undescribed(type)
    await this.#checkFits(become)
    const plans = await this.#moveKeys(become)
    const key = typeKey(type)
    const describe: Operation = record ? putRecord(key, record) : { kind: 'delete', key }
    const places = plans.map((plan) => plan.places(core.tables.namespaces))
    if (places.includes(undefined)) return new Lost(core.view.revision)
    return await commitOrLose(core, {
      compares: [compare, ...places.flatMap((some) => some ?? [])],
      then: [...plans.flatMap(({ operations }) => operations), describe, release, ...receipt],
    })
  }

  /** Throws `schema_violation` with the first ten resources that do not fit. */
  async #checkFits(become: ResourceType): Promise<void> {
    const { core, reads } = this.#options
    const misfits: Misfitting[] = []
    for await (const { id, nsId, properties } of this.#rows([FAMILY.resource, FAMILY.template])) {
      const { primaryKey } = become
      const isKeyless = primaryKey !== undefined && (properties[primaryKey] ?? '') === ''
      const misfit = isKeyless
        ? { path: `/${primaryKey}`, reason: 'must not be empty' }
        : this.#schemas.misfit(become, properties)
      // The namespace may have been deleted meanwhile, together with its content.
      const node = core.tables.namespaces.get(nsId)
      if (misfit && node) misfits.push({ id, ns: reads.path(node), ...misfit })
      if (misfits.length === MISFITS_MAX) break
    }
    const [first] = misfits
    if (!first) return
    const message = `Some resources of the type "${become.type}" do not fit the new description, such as ${first.id} in "${first.ns}": ${violationSentence(first)}.`
    const resources = misfits.map((misfit) => ({ ...misfit }))
    throw new RegistryError('schema_violation', message, {
      details: { path: first.path, resources },
    })
  }

  /**
   * Throws `already_exists` if two resources would have the same key, and `limit_exceeded` if there
   * are too many.
   */
  async #moveKeys(become: ResourceType) {
    const { core } = this.#options
    if (core.tables.types.get(become.type).primaryKey === become.primaryKey) return []
    const plans: ReturnType<typeof planRows>[] = []
    let count = 0
    for (const family of [FAMILY.resource, FAMILY.template]) {
      const table = core.tables.rowsOf(family)
      const draft = new RowDraft({ table, type: become, checkSchema: () => {} })
      const rows: ResourceRow[] = []
      for await (const row of this.#rows([family])) {
        rows.push(row)
        count += 1
        if (count > RESOURCE_LIMITS.rekeyedRows) throw tooManyToRekey(become.type, count)
      }
      for (const row of rows) draft.remove(row)
      for (const row of rows) draft.add(row.nsId, row)
      plans.push(planRows(family, draft.changes()))
    }
    return plans
  }

  /** Returns all resources of the type. Pauses from time to time and renews the lock. */
  async *#rows(families: readonly ListFamily[]): AsyncGenerator<ResourceRow, void, undefined> {
    const { core, lock } = this.#options
    for (const table of families.map((of) => core.tables.rowsOf(of))) {
      for (const nsId of Array.from(table.namespacesOf(lock.type))) {
        let afterKey: string | undefined
        for (;;) {
          const rows = firstOf(table.rows(lock.type, nsId, afterKey), ROWS_AT_ONCE)
          yield* rows
          if (rows.length < ROWS_AT_ONCE) break
          afterKey = rows.at(-1)?.key
          if (this.#slices.isOver(rows.length)) await this.#pause()
        }
        if (this.#slices.isOver()) await this.#pause()
      }
    }
  }

  async #pause(): Promise<void> {
    const { core, lock } = this.#options
    const { clock, engine } = core.options
    await this.#slices.pause()
    if (clock.monotonicMs() - this.#renewedMs < TYPE_LOCK_MS / 4) return
    this.#renewedMs = clock.monotonicMs()
    await engine.leases.keepAlive([lock.lease])
  }
}

function tooManyToRekey(type: string, actual: number): RegistryError {
  const limit = RESOURCE_LIMITS.rekeyedRows
  const message = `The change would give more than ${limit} resources of the type "${type}" another key; keep the primary key, or create the resources again under another type.`
  const what = 'resources with another primary key'
  return new RegistryError('limit_exceeded', message, { details: { what, limit, actual } })
}

function firstOf<Item>(items: Iterable<Item>, count: number): readonly Item[] {
  const first: Item[] = []
  for (const item of items) if (first.push(item) === count) break
  return first
}
