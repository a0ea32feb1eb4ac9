/**
 * Matches the namespaces in the view with the namespaces of a saved subtree.
 *
 * @module
 */

import type { CatalogCore } from '../catalog-core.ts'
import { checkComment, checkMatch, checkNamespaceName } from '../namespaces/namespace-checks.ts'
import { ROOT_ID } from '../namespaces/namespace-record.ts'
import type { NamespaceNode, NamespaceTable } from '../namespaces/namespace-table.ts'
import { invalidParent } from '../refusals.ts'
import { drawUuid } from '../uuid.ts'
import type { SavedNode, SavedSubtree } from './saved-subtree.ts'
import type { SubtreeReport } from './subtree-report.ts'

const WORDS = { leaf: 'leaf', inner: 'branch' } as const

export interface PlannedNode {
  readonly saved: SavedNode
  /**
   * The id from the backup, unless another namespace already has that id or is matched to this
   * node.
   */
  readonly id: string
  readonly isNew: boolean
}

export interface TreePlan {
  /** Missing parents, from the top. */
  readonly parents: readonly PlannedNode[]
  /** Each namespace before its children. */
  readonly nodes: readonly PlannedNode[]
  /** Namespaces that the backup lacks, each before its children. */
  readonly surplus: readonly NamespaceNode[]
  /** The namespaces that the subtree has now, by id. */
  readonly inside: ReadonlyMap<string, NamespaceNode>
}

/**
 * Plans the namespaces of a restore. Throws `invalid_parent` if the subtree's top or one of its
 * parents now has a different kind.
 */
export function planTree(core: CatalogCore, saved: SavedSubtree, report: SubtreeReport): TreePlan {
  const { namespaces } = core.tables
  const added = (node: SavedNode): PlannedNode => {
    checkNamespaceName(core, node.name)
    report.add({ action: 'added', kind: 'namespace', ns: node.path })
    const id = namespaces.get(node.id) ? drawUuid(core.options.random) : node.id
    return { saved: node, id, isNew: true }
  }
  const missing = saved.above.filter((node) => !atPath(namespaces, node))
  for (const { id, match, comment } of [...missing, ...saved.nodes]) {
    if (namespaces.get(id)?.match !== match) checkMatch(match)
    checkComment(comment)
  }
  const parents = missing.map(added)
  const top = atPath(namespaces, saved.top)
  const inside = new Map(Array.from(top ? namespaces.below(top) : [], (node) => [node.id, node]))
  const pairs = pair(saved, inside, namespaces)
  const nodes = saved.nodes.map((node): PlannedNode => {
    const now = pairs.get(node.id)
    if (!now) return added(node)
    const path = namespaces.path(now)
    const detail = [
      ...(path === node.path ? [] : [`moves back from ${path}`]),
      ...differingSettings(now, node),
    ].join(', ')
    if (detail === '') report.counts.unchanged += 1
    else report.add({ action: 'changed', kind: 'namespace', ns: node.path, detail })
    return { saved: node, id: now.id, isNew: false }
  })
  const kept = new Set(pairs.values())
  const surplus = [...inside.values()].filter((node) => !kept.has(node))
  for (const node of surplus) {
    report.add({ action: 'removed', kind: 'namespace', ns: namespaces.path(node) })
  }
  return { parents, nodes, surplus, inside }
}

/** Returns the names of the settings that differ. The root has no settings. */
export function differingSettings(now: NamespaceNode, saved: SavedNode): readonly string[] {
  if (now.id === ROOT_ID) return []
  return (['match', 'comment'] as const).filter((field) => now[field] !== saved[field])
}

/**
 * Returns the view's namespace for each saved id. The top namespace is matched by path. The others
 * are matched by id, so that a renamed namespace moves back, or else by name.
 */
function pair(
  { top, nodes }: SavedSubtree,
  inside: ReadonlyMap<string, NamespaceNode>,
  namespaces: NamespaceTable,
): ReadonlyMap<string, NamespaceNode> {
  const pairs = new Map<string, NamespaceNode>()
  const free = new Set(inside.values())
  const claim = ({ id, kind }: SavedNode, now: NamespaceNode | undefined): void => {
    if (!pairs.has(id) && now?.kind === kind && free.delete(now)) pairs.set(id, now)
  }
  claim(top, namespaces.find(top.path))
  for (const node of nodes) claim(node, inside.get(node.id))
  for (const node of nodes) {
    const parent = pairs.get(node.parent)
    claim(node, parent && namespaces.child(parent.id, node.name))
  }
  return pairs
}

function atPath(namespaces: NamespaceTable, { path, kind }: SavedNode): NamespaceNode | undefined {
  const now = namespaces.find(path)
  if (!now || now.kind === kind) return now
  const message = `"${path}" is a ${WORDS[now.kind]}, but a ${WORDS[kind]} in the backup; rename or delete it first.`
  throw invalidParent(path, message)
}
