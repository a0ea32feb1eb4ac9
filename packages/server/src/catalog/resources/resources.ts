import { invalidArgument } from '@rollcall/protocol/errors'
import type { WriteOptions } from '../idempotency/idempotency.ts'
import { FAMILY, type ListFamily } from '../key-schema.ts'
import type { HostClaimOptions } from '../machines/host-claims.ts'
import type { AmongPaths } from '../namespaces/namespace-reads.ts'
import { checkRevision } from '../refusals.ts'
import type { ChangeAuthor } from '../resource-history/recorder.ts'
import {
  addResource,
  batchResources,
  checkResources,
  deleteResource,
  mergeResource,
  replaceResources,
  transferResources,
  type CheckOptions,
  type NewResource,
  type OperationProblem,
  type ResourceOperation,
  type Transfer,
  type Patch,
  type WritePlace,
} from './resource-writes.ts'
import { presentRow, type Resource } from './resource-record.ts'
import type { ResourceWritten, RowParts } from './row-writer.ts'
import { leavesFrom, resourcePageOf, type ResourcePage } from './list-pages.ts'
import type { RowWrite } from './row-attempt.ts'

/** Resources of a type in a namespace, or its templates. */
export interface ResourcePlace {
  readonly type: string
  readonly ns: string
  readonly template?: boolean | undefined
}

export interface ResourceTarget {
  readonly type: string
  readonly id: string
  /** The path of the namespace. Undefined means every namespace that has the id. */
  readonly ns?: string | undefined
  readonly among?: AmongPaths | undefined
  readonly template?: boolean | undefined
}

type RowOptions = WriteOptions & HostClaimOptions & ChangeAuthor
type IfRevision = { readonly ifRevision?: number | undefined }

/**
 * The resources and templates in namespaces. Reads come from the view. Each write is one commit,
 * and is retried after a conflict with another write.
 *
 * Writes reject with `namespace_not_found`, `resource_not_found`, `already_exists` (the primary key
 * exists), `schema_violation`, `revision_conflict`, `limit_exceeded` (4,000 rows, 1 MiB),
 * `invalid_parent` (an inner namespace holds no resources), `forbidden` (another caller's machine)
 * or `invalid_argument`.
 */
export class Resources {
  readonly #parts: RowParts

  constructor(parts: RowParts) {
    this.#parts = parts
  }

  /**
   * Returns a page of resources, sorted by namespace path and then by key. For an inner namespace,
   * returns the resources of all leaves below it.
   */
  list(
    query: ResourcePlace & {
      readonly after?: string | undefined
      readonly limit: number
      readonly among?: AmongPaths
    },
  ): ResourcePage {
    const { type, ns, template = false, after, limit, among } = query
    if (!(limit >= 1)) throw invalidArgument('The limit must be at least 1.', { field: 'limit' })
    const { core, reads } = this.#parts
    const { namespaces, resources, templates } = core.tables
    const node = reads.get(ns)
    const page = { type, after, limit, among }
    return template
      ? resourcePageOf(templates, [{ node, path: ns }], page)
      : resourcePageOf(resources, leavesFrom(namespaces, node, after), page)
  }

  /** Returns the rows of an id, one for each namespace that has it. */
  byId(
    type: string,
    id: string,
    { ns, template = false }: Pick<ResourceTarget, 'ns' | 'template'> = {},
  ): readonly Resource[] {
    const { core, reads } = this.#parts
    const only = ns === undefined ? undefined : reads.get(ns)
    return core.tables
      .rowsOf(familyOf(template))
      .byId(type, id)
      .filter(({ nsId }) => !only || nsId === only.id)
      .map((row) => presentRow(row, reads.pathOf(row.nsId), row.revision))
  }

  async add(
    place: ResourcePlace,
    resource: NewResource,
    options?: RowOptions,
  ): Promise<ResourceWritten> {
    return this.#write(place, options, (at) => addResource(at, resource))
  }

  /**
   * Replaces all resources of a type in a namespace with a list, which may be empty. Returns them in
   * the order of the list.
   */
  async replace(
    place: ResourcePlace,
    resources: readonly NewResource[],
    options: RowOptions & IfRevision = {},
  ): Promise<ResourceWritten> {
    const { ifRevision } = options
    if (ifRevision !== undefined) checkRevision('ifRevision', ifRevision)
    return this.#write(place, options, (at) => replaceResources(at, { resources, ifRevision }))
  }

  async merge(
    target: ResourceTarget,
    properties: Patch,
    options: RowOptions & IfRevision = {},
  ): Promise<ResourceWritten> {
    const { id } = target
    const { ifRevision } = options
    if (ifRevision !== undefined) checkRevision('ifRevision', ifRevision)
    const change = { id, properties, ifRevision }
    return this.#write({ ...target, ids: [id] }, options, (at) => mergeResource(at, change))
  }

  async delete(target: ResourceTarget, options?: RowOptions): Promise<ResourceWritten> {
    const { id } = target
    return this.#write({ ...target, ids: [id] }, options, (at) => deleteResource(at, id))
  }

  /**
   * Applies operations in order, as one commit. Returns one resource per operation; for a delete,
   * the resource as it was before.
   */
  async batch(
    type: string,
    operations: readonly ResourceOperation[],
    options: RowOptions & { readonly template?: boolean | undefined } = {},
  ): Promise<ResourceWritten> {
    const { template } = options
    const ids = operations.flatMap((operation) => idOf(operation) ?? [])
    return this.#write({ type, template, ids }, options, (at) => batchResources(at, operations))
  }

  /** Returns why `batch` would reject each operation, and writes nothing. */
  async check(
    type: string,
    operations: readonly ResourceOperation[],
    { admit, hosts }: CheckOptions & HostClaimOptions = {},
  ): Promise<readonly OperationProblem[]> {
    const problems: OperationProblem[] = []
    const report = (problem: OperationProblem): void => void problems.push(problem)
    const decide = checkResources(this.#at({}), operations, { admit, report })
    const write = { type, family: FAMILY.resource, objects: [], receipt: [], decide, hosts }
    await this.#parts.writer.rehearse(write)
    return problems
  }

  /** Moves resources to another namespace. They keep their ids. */
  async move(transfer: Transfer, options?: RowOptions): Promise<ResourceWritten> {
    return this.#transfer('move', transfer, options)
  }

  /** Copies resources to another namespace. The copies get new ids. */
  async copy(transfer: Transfer, options?: RowOptions): Promise<ResourceWritten> {
    return this.#transfer('copy', transfer, options)
  }

  #transfer(how: 'move' | 'copy', transfer: Transfer, options?: RowOptions) {
    const { type, ids } = transfer
    return this.#write({ type, ids }, options, (at) => transferResources(at, how, transfer))
  }

  #write(
    target: Target,
    options: RowOptions | undefined,
    decideAt: (at: WritePlace) => RowWrite['decide'],
  ): Promise<ResourceWritten> {
    const { idempotent, writer } = this.#parts
    const { type, ids: objects = [] } = target
    const at = this.#at(target)
    const write = { type, family: at.family, objects, decide: decideAt(at), hosts: options?.hosts }
    return idempotent.once(options?.idempotency, (receipt) =>
      writer.write({ receipt, ...write, isByUser: true, author: options ?? {} }),
    )
  }

  #at({ ns, template, among }: Partial<Target>): WritePlace {
    const { core, reads } = this.#parts
    return { core, reads, ns, among, family: familyOf(template) }
  }
}

interface Target extends Omit<ResourceTarget, 'id'> {
  /** Ids of the resources that change. Writes of the same id on one node run one after another. */
  readonly ids?: readonly string[]
}

function familyOf(template = false): ListFamily {
  return template ? FAMILY.template : FAMILY.resource
}

function idOf(operation: ResourceOperation): string | undefined {
  if ('update' in operation) return operation.update.id
  return 'delete' in operation ? operation.delete.id : operation.add.id
}
