import type { Compare, Operation } from '../engine.ts'
import type { CommitPart } from '../engine/commit-parts.ts'
import { FAMILY, heldPrefix } from '../key-schema.ts'
import { claimsOf, type HostClaimOptions } from '../machines/host-claims.ts'
import { guardHosts } from '../machines/host-guards.ts'
import { OWN_TYPES } from '../resource-types/known-types.ts'
import type { Properties } from '../resources/resource-record.ts'
import type { ResourceTable } from '../resources/resource-table.ts'
import { planRows } from '../resources/row-commit.ts'
import { RowDraft } from '../resources/row-draft.ts'
import { drawUuid } from '../uuid.ts'
import { contentOf } from './change-kind.ts'
import type { NamespaceNode } from './namespace-table.ts'
import type { TreeParts } from './tree-parts.ts'

/** Options for the initial content of a new namespace. */
export interface FirstContent extends HostClaimOptions {
  /** Further resources by type; for an inner namespace, templates. */
  readonly resources?: ReadonlyMap<string, readonly Properties[]> | undefined
  /** False omits the copies of the parent's templates. */
  readonly copyTemplates?: boolean | undefined
  /** Returns the properties of the copy of a template. Throws to reject the namespace. */
  readonly copyOf?: ((type: string, template: Properties) => Properties) | undefined
}

const NOT_COPIED: ReadonlySet<string> = new Set(Object.values(OWN_TYPES))

/** Waits until no type that a new child gets is locked. */
export async function freeCopies(
  { core, typeLocks }: TreeParts,
  parent: NamespaceNode,
  content: FirstContent,
): Promise<void> {
  for (const type of typesOf(contentOf(core.tables, parent), parent, content))
    await typeLocks.free(type)
}

/**
 * Copies the templates of a namespace to a new child: to a leaf as resources, to an inner namespace
 * as templates. Later changes of the templates do not affect existing children. A parent that is
 * still a leaf becomes a branch in the same commit, so its resources are the templates.
 *
 * Throws the same errors as a write of resources.
 */
export function planCopies(
  { core, typeLocks, schemas }: TreeParts,
  parent: NamespaceNode,
  child: Pick<NamespaceNode, 'id' | 'kind'> & FirstContent,
): CommitPart {
  const { resources, copyOf, copyTemplates = true } = child
  const family = child.kind === 'leaf' ? FAMILY.resource : FAMILY.template
  const templates = contentOf(core.tables, parent)
  const revision = core.view.revision
  const prefix = heldPrefix(FAMILY.template, parent.id)
  const compares: Compare[] = [{ kind: 'unchanged_since', prefix, revision }]
  const operations: Operation[] = []
  for (const name of typesOf(templates, parent, child)) {
    const type = core.tables.types.get(name)
    const draft = new RowDraft({
      table: core.tables.rowsOf(family),
      type,
      claims: claimsOf(core, child),
      checkSchema: (properties) => schemas.check(type, properties),
    })
    const add = (properties: Properties) =>
      draft.add(child.id, { id: drawUuid(core.options.random), properties })
    for (const properties of resources?.get(name) ?? []) add(properties)
    const isCopied = copyTemplates && !NOT_COPIED.has(name)
    for (const { properties } of isCopied ? templates.rows(name, parent.id) : []) {
      add(copyOf?.(name, properties) ?? properties)
    }

    const changes = Array.from(draft.changes())
    const hosts = guardHosts(core, family === FAMILY.resource ? changes : [], {
      isClaimChecked: child.hosts !== undefined,
    })
    compares.push(typeLocks.isAsSeen(name), ...hosts.compares)
    operations.push(...planRows(family, changes).operations, ...hosts.operations)
  }
  return { compares, operations }
}

function typesOf(
  templates: ResourceTable,
  parent: NamespaceNode,
  { resources }: FirstContent,
): ReadonlySet<string> {
  const types = [...templates.counts(parent.id).keys()]
  return new Set([...types.filter((type) => !NOT_COPIED.has(type)), ...(resources?.keys() ?? [])])
}
