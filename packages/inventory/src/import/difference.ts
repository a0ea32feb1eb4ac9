import { fieldFaults, type ErrorCode, type Resource, type ResourceField } from '@rollcall/protocol'
import type { Row } from '../row.ts'
import { groupBy, repeated, type Match, type MatchRules } from './match.ts'
import type {
  ImportProblem,
  IncompleteRow,
  PlannedAdd,
  PlannedMove,
  PlannedRemoval,
  PlannedUpdate,
  Properties,
  PropertyChanges,
  ImportStep,
} from './plan.ts'
import { changesOf, isStoredInOtherCase, patchOf, propertyOf, withChanges } from './properties.ts'

export interface DifferenceRules extends MatchRules {
  /** Whether operations carry `ifRevision`. Nodes of version 0.2 reject it in a batch. */
  readonly comparesRevisions: boolean
  readonly fields: readonly ResourceField[]
}

/**
 * Collects the changes that make the registry match the rows, both as descriptions for the user and
 * as operations.
 */
export class Difference {
  readonly adds: PlannedAdd[] = []
  readonly updates: PlannedUpdate[] = []
  readonly moves: PlannedMove[] = []
  readonly removals: PlannedRemoval[] = []
  readonly incomplete: IncompleteRow[] = []
  readonly steps: ImportStep[] = []
  readonly #problems: ImportProblem[] = []
  readonly #rules: DifferenceRules

  constructor(rules: DifferenceRules) {
    this.#rules = rules
  }

  /**
   * All problems found, including rows that would get the same primary key. Such rows may be in
   * different batches, where the registry's check would miss the clash.
   */
  get problems(): readonly ImportProblem[] {
    const { primaryKey } = this.#rules
    const groups = groupBy(this.steps, ({ ns, operation, properties }) => {
      const value = 'add' in operation ? propertyOf(properties, primaryKey) : undefined
      return value === undefined ? undefined : `${ns}\n${value}`
    })
    const clashes = [...groups.values()]
      .filter(({ length }) => length > 1)
      .map((steps) => {
        const rows = steps.flatMap(({ row }) => row ?? [])
        return repeated(primaryKey ?? '', propertyOf(steps[0].properties, primaryKey) ?? '', rows)
      })
    return [...this.#problems, ...clashes]
  }

  /** Plans the changes that put the resource of a row in exactly the namespaces `targets`. */
  put({ row, found }: Match, targets: readonly string[]): void {
    const [first] = found
    if (!first) {
      for (const ns of targets) this.#add(row, ns, row)
      return
    }
    if (this.#isAmbiguous(row, found)) return
    const missing = targets.filter((ns) => !found.some((resource) => resource.ns === ns))
    for (const resource of found) {
      if (targets.includes(resource.ns)) this.#change(row, resource, resource.ns)
      else this.#move(row, resource, { to: missing.shift(), others: targets })
    }
    for (const ns of missing) {
      const changes = changesOf(first.properties, row, this.#rules)
      this.#add(row, ns, { id: first.id, properties: withChanges(first.properties, changes) })
    }
  }

  remove(resource: Resource): void {
    this.removals.push({ ns: resource.ns, name: this.#nameOf(resource), id: resource.id })
    this.#delete(undefined, resource)
  }

  refuse(row: Row, code: ErrorCode, message: string): void {
    this.#problems.push({ rows: [row.number], code, message })
  }

  #add(row: Row, ns: string, resource: Pick<Row, 'id' | 'properties'>): void {
    const { id, properties } = resource
    this.adds.push({ row: row.number, ns, name: this.#nameOf(resource), id, properties })
    this.#checkFields(row, ns, resource)
    this.#insert(row, ns, resource)
  }

  /**
   * Plans a move. If `to` is undefined, the resource is already in all its target namespaces, and
   * is only deleted from its present namespace.
   */
  #move(
    row: Row,
    resource: Resource,
    { to, others }: { readonly to: string | undefined; readonly others: readonly string[] },
  ): void {
    const { id, ns: from } = resource
    const name = this.#nameOf(resource)
    this.moves.push({ row: row.number, name, id, from, to: to ?? others[0] ?? '' })
    if (to === undefined) this.#delete(row.number, resource)
    else this.#change(row, resource, to)
  }

  #change(row: Row, resource: Resource, ns: string): void {
    const { update, primaryKey } = this.#rules
    const { id } = resource
    const found = changesOf(resource.properties, row, this.#rules)
    if (found && !update && !isStoredInOtherCase(resource.properties, found)) {
      this.#refuseChange(row, resource, found)
      return
    }
    const changes = update ? found : undefined
    if (changes)
      this.updates.push({ row: row.number, ns, name: this.#nameOf(resource), id, changes })
    const properties = withChanges(resource.properties, changes)
    this.#checkFields(row, ns, { id, properties })
    const isRenamed =
      propertyOf(properties, primaryKey) !== propertyOf(resource.properties, primaryKey)
    if (isRenamed || ns !== resource.ns) {
      // Use a delete and an add, so that resources can swap their names or namespaces.
      this.#delete(row.number, resource)
      this.#insert(row, ns, { id, properties })
    } else if (changes) {
      const operation = { update: { ...this.#target(resource), properties: patchOf(changes) } }
      this.steps.push({ row: row.number, ns, operation, properties })
    }
  }

  #checkFields(row: Row, ns: string, resource: Pick<Row, 'id' | 'properties'>): void {
    const faults = fieldFaults(this.#rules.fields, resource.properties)
    if (faults.length === 0) return
    this.incomplete.push({ row: row.number, ns, name: this.#nameOf(resource), faults })
  }

  #insert(row: Row, ns: string, { id, properties }: Pick<Row, 'id' | 'properties'>): void {
    const operation = { add: { ns, properties, ...(id !== undefined && { id }) } }
    this.steps.push({ row: row.number, ns, operation, properties })
  }

  #delete(row: number | undefined, resource: Resource): void {
    const { ns, properties } = resource
    this.steps.push({ row, ns, operation: { delete: this.#target(resource) }, properties })
  }

  #target({ ns, id, revision }: Resource): { ns: string; id: string; ifRevision?: number } {
    return { ns, id, ...(this.#rules.comparesRevisions && { ifRevision: revision }) }
  }

  #refuseChange(row: Row, resource: Resource, changes: PropertyChanges): void {
    const names = Object.keys(changes).map((name) => `"${name}"`)
    const message = `The ${resource.type} "${this.#nameOf(resource)}" already exists in ${resource.ns} and differs in ${names.join(', ')}; use --update to change it.`
    this.refuse(row, 'already_exists', message)
  }

  /**
   * Refuses a row that matches different resources. This can happen only with `key`, because the
   * registry does not keep that property unique.
   */
  #isAmbiguous(row: Row, found: readonly Resource[]): boolean {
    const { key, primaryKey } = this.#rules
    if (key === undefined || found.length === 1) return false
    const names = new Set(
      found.map(({ id, properties }) => propertyOf(properties, primaryKey) ?? id),
    )
    if (names.size === 1) return false
    const message = `${names.size} resources have the ${key} "${propertyOf(row.properties, key) ?? ''}", such as "${[...names].slice(0, 2).join('" and "')}"; use a key that is unique.`
    this.refuse(row, 'already_exists', message)
    return true
  }

  #nameOf({ id, properties }: { id?: string | undefined; properties: Properties }): string {
    const { primaryKey, key } = this.#rules
    return propertyOf(properties, primaryKey) ?? propertyOf(properties, key) ?? id ?? ''
  }
}
