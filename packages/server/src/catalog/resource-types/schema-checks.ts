import { RegistryError } from '@rollcall/protocol/errors'
import { getOrAdd } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import type { Properties } from '../resources/resource-record.ts'
import type { ResourceTable } from '../resources/resource-table.ts'
import { AGENT_RULE } from './known-types.ts'
import type { ResourceType } from './type-table.ts'
import { compileSchema, type CompiledSchema } from './schema.ts'
import { violationSentence, type SchemaViolation } from './schema-words.ts'

/**
 * Checks resources when they are written: against the schemas of their types, which are compiled when
 * first needed, and against the form of an agent rule.
 */
export class SchemaChecks {
  /**
   * Compiled schemas, keyed by the view's schema object. A changed schema is a different object.
   */
  readonly #compiled = new WeakMap<object, CompiledSchema>()

  /** Returns how the properties violate the type's schema, or undefined if they are valid. */
  misfit(
    { schema }: Pick<ResourceType, 'schema'>,
    properties: Properties,
  ): SchemaViolation | undefined {
    if (typeof schema !== 'object' || schema === null) return undefined
    return getOrAdd(this.#compiled, schema, () => compileSchema(schema))(properties)
  }

  /** Throws `schema_violation`. */
  check(type: ResourceType, properties: Properties): void {
    const misfit = this.misfit(type, properties)
    if (!misfit) return
    const { path, reason } = misfit
    const message = `The resource does not fit the description of the type ${type.type}: ${violationSentence(misfit)}.`
    throw new RegistryError('schema_violation', message, { details: { path, reason } })
  }
}

/**
 * Returns the validator for one write of agent rules, or undefined for any other type. A catalog
 * may use the name `agent-rule` for an unrelated type of its own. That is assumed if the type has a
 * description, or has resources that are not rules.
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
