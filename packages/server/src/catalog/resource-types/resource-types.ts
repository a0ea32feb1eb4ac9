import { invalidArgument, RegistryError } from '@rollcall/protocol/errors'
import type { WriteOptions } from '../idempotency/idempotency.ts'
import type { WriteOutcome } from '../catalog-core.ts'
import { RESOURCE_LIMITS } from '../limits.ts'
import { Lost, untilWon } from '../concurrency/lost-races.ts'
import type { TreeParts } from '../namespaces/tree-parts.ts'
import { checkText } from '../refusals.ts'
import type { ResourceType, TypeRecord } from './type-table.ts'
import { checkType } from '../resources/resource-checks.ts'
import { DescribeType } from './describe-type.ts'
import { KNOWN_TYPES } from './known-types.ts'
import { compileSchema } from './schema.ts'

/** The descriptions of types. Resources of a type without a description are not checked. */
export class ResourceTypes {
  readonly #parts: TreeParts

  constructor(parts: TreeParts) {
    this.#parts = parts
  }

  list(): readonly ResourceType[] {
    const { types } = this.#parts.core.tables
    return Array.from(types.names())
      .sort()
      .map((type) => types.get(type))
  }

  get(type: string): ResourceType | undefined {
    const { types } = this.#parts.core.tables
    return types.names().has(type) ? types.get(type) : undefined
  }

  /**
   * Rejects with `schema_violation`, which names the first ten resources that do not fit, and with
   * `already_exists` if two resources would have the same primary key.
   */
  async put(
    type: string,
    description: Partial<TypeRecord>,
    options: WriteOptions = {},
  ): Promise<WriteOutcome & { readonly described: ResourceType; readonly created: boolean }> {
    checkType(type)
    const record = checkDescription(type, description)
    const { isNew, ...written } = await this.#describe(type, record, options)
    const described = { type, ...record, revision: written.revision }
    return { ...written, described, created: isNew }
  }

  /** Deletes a description. Rejects with `resource_not_found`. */
  async delete(type: string, options: WriteOptions = {}): Promise<WriteOutcome> {
    checkType(type)
    const { revision, isBehind } = await this.#describe(type, undefined, options)
    return { revision, isBehind }
  }

  #describe(
    type: string,
    record: TypeRecord | undefined,
    { idempotency }: WriteOptions,
  ): Promise<WriteOutcome & { readonly isNew: boolean }> {
    const { core, idempotent, queue, typeLocks } = this.#parts
    return idempotent.once(idempotency, (receipt) =>
      queue.run({ exclusive: [type] }, () =>
        untilWon(core, type, async () => {
          const isNew = !core.tables.types.isDescribed(type)
          if (isNew && !record) throw notDescribed(type)
          const revision = await typeLocks.during(type, (lock) =>
            new DescribeType({ ...this.#parts, lock }).run(record, receipt),
          )
          if (revision instanceof Lost) return revision
          return { revision, isBehind: !(await core.waitForView(revision)), isNew }
        }),
      ),
    )
  }
}

/**
 * Validates a type's description, and returns the record to store. Throws `invalid_argument` or
 * `limit_exceeded`.
 */
export function checkDescription(
  type: string,
  { primaryKey, schema }: Partial<TypeRecord>,
): TypeRecord {
  const known = KNOWN_TYPES.get(type)
  const key = primaryKey ?? known
  if (known !== undefined && key !== known) {
    const message = `The primary key of the type ${type} must be ${known}.`
    throw invalidArgument(message, { field: 'primaryKey' })
  }
  if (key !== undefined) {
    if (key === '' || key === '_id') {
      throw invalidArgument('The primary key must be the name of a property.', {
        field: 'primaryKey',
      })
    }
    checkText('primaryKey', key, RESOURCE_LIMITS.nameBytes)
  }
  if (schema === undefined || schema === null) return { primaryKey: key, schema: undefined }
  compileSchema(schema)
  return { primaryKey: key, schema }
}

function notDescribed(type: string): RegistryError {
  const message = `The type "${type}" has no description.`
  return new RegistryError('resource_not_found', message, { details: { type } })
}
