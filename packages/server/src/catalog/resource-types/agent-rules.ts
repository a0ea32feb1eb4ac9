/**
 * Checks the resources of the type `agent-rule` when they are written.
 *
 * @module
 */

import type { CatalogCore } from '../catalog-core.ts'
import type { Properties } from '../resources/resource-record.ts'
import type { ResourceTable } from '../resources/resource-table.ts'
import { AGENT_RULE } from './known-types.ts'
import type { ResourceType } from './type-table.ts'

/**
 * Returns the check for one write, or undefined. A catalog may use the name for a type of its own:
 * it has described the type, or has resources of it that are no rules.
 */
export function agentRuleCheck(
  { tables, options }: CatalogCore,
  type: ResourceType,
): ((properties: Properties) => void) | undefined {
  if (type.type !== AGENT_RULE || tables.types.isDescribed(AGENT_RULE)) return undefined
  const { checkAgentRule } = options
  let isOwnType: boolean | undefined
  return (properties) => {
    try {
      checkAgentRule?.(properties)
    } catch (error) {
      isOwnType ??= hasOthers(tables.resources) || hasOthers(tables.templates)
      if (!isOwnType) throw error
    }
  }
}

function hasOthers(table: ResourceTable): boolean {
  for (const nsId of table.namespacesOf(AGENT_RULE)) {
    for (const { properties } of table.rows(AGENT_RULE, nsId)) {
      if (properties['match'] === undefined) return true
    }
  }
  return false
}
