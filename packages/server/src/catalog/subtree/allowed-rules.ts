/**
 * Takes the `match` rules that the caller may not set out of a saved subtree. A backup is a file of the
 * caller, so it does not prove that a leaf had its rule.
 *
 * @module
 */

import { hasCode } from '@rollcall/protocol/errors'
import { claimMatch, type NamespaceWrite } from '../namespaces/namespace-write.ts'
import type { SavedNode, SavedSubtree } from './saved-subtree.ts'
import { SubtreeReport } from './subtree-report.ts'
import { planTree } from './tree-plan.ts'

/** Each such leaf keeps the rule that it has now. */
export async function withAllowedRules(
  write: Pick<NamespaceWrite, 'core' | 'hosts'>,
  saved: SavedSubtree,
  report: SubtreeReport,
): Promise<SavedSubtree> {
  if (!write.hosts) return saved
  const tree = planTree(write.core, saved, new SubtreeReport())
  const nodes: SavedNode[] = []
  for (const { id, saved: node } of tree.nodes) {
    const match = tree.inside.get(id)?.match
    try {
      await claimMatch(write, node, match)
      nodes.push(node)
    } catch (error) {
      if (!hasCode(error, 'forbidden')) throw error
      const detail = 'its match could find machines of others; ask an operator to set it'
      report.add({ action: 'skipped', kind: 'namespace', ns: node.path, detail })
      nodes.push({ ...node, match })
    }
  }
  return { ...saved, nodes }
}
