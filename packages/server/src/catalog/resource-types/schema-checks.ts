import { RegistryError } from '@rollcall/protocol/errors'
import type { Properties } from '../resources/resource-record.ts'
import type { ResourceType } from './type-table.ts'
import { compileSchema, type Schema } from './schema.ts'
import { sentenceOf, type Misfit } from './schema-words.ts'

/**
 * Checks resources against the schemas of their types. Compiles a schema when it is first needed.
 */
export class SchemaChecks {
  /** By the schema object of the view. A changed schema is another object. */
  readonly #compiled = new WeakMap<object, Schema>()

  /** Returns undefined if the properties fit. */
  misfit({ schema }: Pick<ResourceType, 'schema'>, properties: Properties): Misfit | undefined {
    if (typeof schema !== 'object' || schema === null) return undefined
    const known = this.#compiled.get(schema)
    if (known) return known(properties)
    const compiled = compileSchema(schema)
    this.#compiled.set(schema, compiled)
    return compiled(properties)
  }

  /** Throws `schema_violation`. */
  check(type: ResourceType, properties: Properties): void {
    const misfit = this.misfit(type, properties)
    if (!misfit) return
    const { path, reason } = misfit
    const message = `The resource does not fit the description of the type ${type.type}: ${sentenceOf(misfit)}.`
    throw new RegistryError('schema_violation', message, { details: { path, reason } })
  }
}
