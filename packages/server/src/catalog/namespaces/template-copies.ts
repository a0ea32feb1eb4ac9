import type { Compare, Operation } from '../engine.ts'
import type { CommitPart } from '../engine/commit-parts.ts'
import { FAMILY, heldPrefix, type ListFamily } from '../key-schema.ts'
import { claimsOf, type Claiming } from '../machines/host-claims.ts'
import { guardHosts } from '../machines/host-guards.ts'
import { OWN_TYPES } from '../resource-types/known-types.ts'
import type { Properties } from '../resources/resource-record.ts'
import { planRows } from '../resources/row-commit.ts'
import { RowDraft } from '../resources/row-draft.ts'
import { drawUuid } from '../uuid.ts'
import { contentOf } from './change-kind.ts'
import type { NamespaceNode } from './namespace-table.ts'
import type { TreeParts } from './tree-parts.ts'

/** Changes what a new namespace contains. */
export interface FirstContent extends Claiming {
  /** Further resources by type; for an inner namespace, templates. */
  readonly resources?: ReadonlyMap<string, readonly Properties[]> | undefined
  /** Returns the properties of the copy of a template. Throws to reject the namespace. */
  readonly copyOf?: ((type: string, template: Properties) => Properties) | undefined
}

const NOT_COPIED: ReadonlySet<string> = new Set(Object.values(OWN_TYPES))

/**
 * Copies the templates of a namespace to a new child: to a leaf as resources, to an inner namespace
 * as templates. Later changes of the templates do not affect existing children. A parent that is
 * still a leaf becomes a branch in the same commit, so its resources are the templates.
 */
export class TemplateCopies {
  readonly #parts: TreeParts

  constructor(parts: TreeParts) {
    this.#parts = parts
  }

  /** Waits until no type that a new child gets is held. */
  async free(parent: NamespaceNode, content: FirstContent): Promise<void> {
    for (const type of this.#types(parent, content)) await this.#parts.holds.free(type)
  }

  /** Throws the same errors as a write of resources. */
  plan(
    parent: NamespaceNode,
    child: Pick<NamespaceNode, 'id' | 'kind'>,
    content: FirstContent,
  ): CommitPart {
    const { core, holds } = this.#parts
    const family = child.kind === 'leaf' ? FAMILY.resource : FAMILY.template
    const revision = core.view.revision
    const prefix = heldPrefix(FAMILY.template, parent.id)
    const compares: Compare[] = [{ kind: 'unchanged_since', prefix, revision }]
    const operations: Operation[] = []
    for (const type of this.#types(parent, content)) {
      const draft = this.#draft(type, family, content)
      for (const properties of this.#rows(type, parent, content)) {
        draft.add(child.id, { id: drawUuid(core.options.random), properties })
      }
      const changes = Array.from(draft.changes())
      const hosts = guardHosts(core, family === FAMILY.resource ? changes : [], {
        isClaimChecked: content.hosts !== undefined,
      })
      compares.push(holds.isAsSeen(type), ...hosts.compares)
      operations.push(...planRows(family, changes).operations, ...hosts.operations)
    }
    return { compares, operations }
  }

  #types(parent: NamespaceNode, { resources }: FirstContent): ReadonlySet<string> {
    const types = [...contentOf(this.#parts.core.tables, parent).counts(parent.id).keys()]
    return new Set([...types.filter((type) => !NOT_COPIED.has(type)), ...(resources?.keys() ?? [])])
  }

  *#rows(
    type: string,
    parent: NamespaceNode,
    { resources, copyOf }: FirstContent,
  ): Iterable<Properties> {
    yield* resources?.get(type) ?? []
    if (NOT_COPIED.has(type)) return
    const table = contentOf(this.#parts.core.tables, parent)
    for (const { properties } of table.rows(type, parent.id)) {
      yield copyOf?.(type, properties) ?? properties
    }
  }

  #draft(name: string, family: ListFamily, claiming: Claiming): RowDraft {
    const { core, schemas } = this.#parts
    const type = core.tables.types.get(name)
    return new RowDraft({
      table: core.tables.rowsOf(family),
      type,
      claims: claimsOf(core, claiming),
      checkSchema: (properties) => {
        schemas.check(type, properties)
      },
    })
  }
}
