/**
 * Compares the resources, templates and types of a saved subtree with the view. It applies the same
 * checks as a write, so an invalid restore is rejected before it changes anything.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { Slices } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import { FAMILY, rowKey, type ListFamily } from '../key-schema.ts'
import { claimsOf, type HostClaimOptions } from '../machines/host-claims.ts'
import { hostnameOf } from '../machines/host-index.ts'
import type { AmongPaths } from '../namespaces/namespace-reads.ts'
import { POOL_ID } from '../namespaces/namespace-record.ts'
import { alreadyExists } from '../refusals.ts'
import { agentRuleCheck, SchemaChecks } from '../resource-types/schema-checks.ts'
import { MACHINE } from '../resource-types/known-types.ts'
import { checkDescription } from '../resource-types/resource-types.ts'
import type { ResourceType, TypeRecord } from '../resource-types/type-table.ts'
import { checkId, checkProperties, checkType, storedKey } from '../resources/resource-checks.ts'
import type { Properties, ResourceRecord, ResourceRow } from '../resources/resource-record.ts'
import type { ResourceTable } from '../resources/resource-table.ts'
import type { DraftRow } from '../resources/row-draft.ts'
import { familyOf, type SavedSubtree } from './saved-subtree.ts'
import type { SubtreeChange, SubtreeReport } from './subtree-report.ts'
import type { TreePlan } from './tree-plan.ts'

/** The rows of one type in one namespace. */
interface List {
  readonly family: ListFamily
  readonly nsId: string
  readonly path: string
  readonly type: ResourceType
}

/** Rows of one family and type. */
export interface RowChanges {
  readonly family: ListFamily
  readonly type: string
  readonly puts: DraftRow[]
  readonly removals: DraftRow[]
}

export interface RowsPlanOptions extends HostClaimOptions {
  readonly core: CatalogCore
  readonly saved: SavedSubtree
  readonly tree: TreePlan
  readonly report: SubtreeReport
  /** The namespaces outside the subtree that the report may name. */
  readonly readable: AmongPaths
}

export class RowsPlan {
  /** Descriptions to add. */
  readonly types = new Map<string, ResourceType>()
  readonly changes = new Map<string, RowChanges>()
  readonly #options: RowsPlanOptions
  readonly #schemas = new SchemaChecks()
  readonly #slices: Slices

  constructor(options: RowsPlanOptions) {
    this.#options = options
    this.#slices = new Slices(options.core.options.clock)
  }

  /** Rejects as a write of resources does. */
  async build(): Promise<void> {
    const { core, saved, tree } = this.#options
    const needed = new Set(saved.nodes.flatMap(({ lists }) => [...lists.keys()]))
    for (const type of needed) this.#planType(type, saved.types.get(type))
    const surplus = tree.surplus.map((node) => {
      const path = core.tables.namespaces.path(node)
      return { id: node.id, saved: { ...node, path, lists: new Map<string, ResourceRecord[]>() } }
    })
    for (const { id: nsId, saved: node } of [...tree.nodes, ...surplus]) {
      const family = familyOf(node)
      const present = core.tables.rowsOf(family).counts(nsId).keys()
      for (const name of new Set([...node.lists.keys(), ...present])) {
        const type = this.types.get(name) ?? core.tables.types.get(name)
        await this.#planList({ family, nsId, path: node.path, type }, node.lists.get(name) ?? [])
      }
    }
  }

  /**
   * A type's description applies to the whole tree, so it is restored only if the type is not in
   * use.
   */
  #planType(type: string, record: TypeRecord | undefined): void {
    const { core, report } = this.#options
    const { types, resources, templates } = core.tables
    checkType(type)
    if (!record) return
    const { primaryKey, schema } = types.get(type)
    const hasRows = (table: ResourceTable) =>
      [...table.namespacesOf(type)].some((nsId) => table.countOf(type, nsId) > 0)
    if (
      JSON.stringify([primaryKey, schema]) === JSON.stringify([record.primaryKey, record.schema])
    ) {
      report.counts.unchanged += 1
    } else if (types.isDescribed(type) || hasRows(resources) || hasRows(templates)) {
      const detail = 'its description differs, and applies to the whole tree'
      report.add({ action: 'skipped', kind: 'type', type, detail })
    } else {
      this.types.set(type, { type, ...checkDescription(type, record), revision: 0 })
      report.add({ action: 'added', kind: 'type', type })
    }
  }

  async #planList(list: List, records: readonly ResourceRecord[]): Promise<void> {
    const { family, nsId, type } = list
    const name = `${family}/${type.type}`
    const changes = this.changes.get(name) ?? { family, type: type.type, puts: [], removals: [] }
    this.changes.set(name, changes)
    const keys = new Set<string>()
    const ids = new Set<string>()
    for (const record of records) {
      const { id, properties } = record
      try {
        const key = storedKey(type.primaryKey, id, properties)
        if (keys.has(key) || ids.has(id)) throw alreadyExists('Another one has its key or id.', {})
        keys.add(key)
        ids.add(id)
        const row = { nsId, type: type.type, key, id, properties }
        if (this.#needsPut(list, row)) changes.puts.push(row)
      } catch (error) {
        throw error instanceof RegistryError ? unfit(list, id, error) : error
      }
      if (this.#slices.isOver()) await this.#slices.pause()
    }
    for (const row of Array.from(this.#options.core.tables.rowsOf(family).rows(type.type, nsId))) {
      if (this.#slices.isOver()) await this.#slices.pause()
      if (keys.has(row.key) || ids.has(row.id)) continue
      changes.removals.push(row)
      this.#options.report.add({ action: 'removed', ...subjectOf(list, row) })
    }
  }

  #needsPut(list: List, row: DraftRow): boolean {
    const { core, report } = this.#options
    const { nsId, type, key, id, properties } = row
    const table = core.tables.rowsOf(list.family)
    const ofId = table.byId(type, id)
    const now = table.row(type, nsId, key) ?? ofId.find((one) => one.nsId === nsId)
    const detail = now && differences(now, row).join(', ')
    if (detail === '') {
      report.counts.unchanged += 1
      return false
    }
    const isMachine = type === MACHINE && list.family === FAMILY.resource
    const others = isMachine ? [...ofId, ...core.tables.hosts.rows(hostnameOf(row))] : ofId
    const moved = now ? undefined : others.find((other) => this.#hasMoved(list, other))
    if (moved) {
      report.add({ action: 'skipped', ...subjectOf(list, row), detail: this.#placeOf(moved) })
      return false
    }
    if (type === MACHINE && now?.key !== key && !this.#mayAdd(hostnameOf(row))) {
      const detail = 'its hostname may belong to others; ask an operator to add it'
      report.add({ action: 'skipped', ...subjectOf(list, row), detail })
      return false
    }
    checkId(id)
    checkProperties(properties)
    this.#schemas.check(list.type, properties)
    if (!this.types.has(type)) agentRuleCheck(core, list.type)?.(properties)
    const action = now ? 'changed' : 'added'
    report.add({ action, ...subjectOf(list, row), ...(detail !== undefined && { detail }) })
    return true
  }

  #mayAdd(hostname: string): boolean {
    return claimsOf(this.#options.core, this.#options)?.mayAdd(hostname) ?? true
  }

  /**
   * Whether a row has moved out of the subtree since the backup. A row in the pool does not count,
   * because an agent registers its machine there when the machine's namespace is gone.
   */
  #hasMoved({ family }: List, row: ResourceRow): boolean {
    const { saved, tree } = this.#options
    if (tree.inside.has(row.nsId) || (row.type === MACHINE && row.nsId === POOL_ID)) return false
    return !saved.outside.has(rowKey(family, row.nsId, row))
  }

  #placeOf({ nsId }: ResourceRow): string {
    const { core, readable } = this.#options
    const { namespaces } = core.tables
    const node = namespaces.get(nsId)
    const path = node && namespaces.path(node)
    return `has moved to ${path !== undefined && readable(path) ? path : 'another namespace'}`
  }
}

/** The names of the properties that differ. */
function differences(now: ResourceRecord, saved: ResourceRecord): readonly string[] {
  const of = ({ id, properties }: ResourceRecord): Properties => ({ _id: id, ...properties })
  const left = of(now)
  const right = of(saved)
  return Object.keys({ ...left, ...right }).filter((name) => left[name] !== right[name])
}

function subjectOf(
  { family, path, type: { type, primaryKey } }: List,
  { id, properties }: ResourceRecord,
): Omit<SubtreeChange, 'action'> {
  const key = primaryKey === undefined ? undefined : properties[primaryKey]
  const kind = family === FAMILY.resource ? 'resource' : 'template'
  return { kind, ns: path, type, id, ...(key !== undefined && { key }) }
}

function unfit({ path, type: { type } }: List, id: string, error: RegistryError): RegistryError {
  const message = `The ${type} "${id}" in "${path}" cannot be restored, so nothing was changed. ${error.message}`
  return new RegistryError(error.code, message, {
    details: { ...error.details, ns: path, type, id },
  })
}
