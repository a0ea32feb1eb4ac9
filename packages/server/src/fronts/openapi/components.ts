/**
 * Turns the schemas that validate requests into schemas from which generators make usable types.
 *
 * | a schema that | becomes | or else a generated client |
 * | --- | --- | --- |
 * | is an object | a reference to a named schema | has another type in each route |
 * | is a number | one of 64 bits | overflows with a time or a revision |
 * | is a union of objects | one object with the fields of all | reads each answer as the first member |
 * | is a value or a list of them | the list | cannot encode the parameter |
 *
 * Each result allows all that its source allows. The node still validates with the source.
 *
 * @module
 */

import { capitalized } from '@rollcall/protocol'
import { invariant } from '@rollcall/runtime'

export interface OpenApiSchema {
  readonly $ref?: string
  readonly type?: string | readonly string[]
  readonly format?: string
  readonly title?: string
  readonly description?: string
  readonly examples?: readonly unknown[]
  readonly enum?: readonly unknown[]
  readonly anyOf?: readonly OpenApiSchema[]
  readonly items?: OpenApiSchema
  readonly properties?: Readonly<Record<string, OpenApiSchema>>
  readonly required?: readonly string[]
  readonly additionalProperties?: OpenApiSchema | boolean
}

/** Collects the named schemas of a document. */
export class Components {
  readonly schemas: Record<string, OpenApiSchema> = {}
  /** The given schemas with their names, by their shape. */
  readonly #known = new Map<string, readonly [string, OpenApiSchema]>()
  /** The schema from which each entry of `schemas` was converted. */
  readonly #sources = new Map<string, OpenApiSchema>()

  constructor(named: Readonly<Record<string, OpenApiSchema>>) {
    for (const [name, given] of Object.entries(named)) {
      const schema = withoutNull(given)
      this.#known.set(shapeOf(schema), [name, schema])
    }
  }

  /**
   * Returns the schema to use in the document. An object that has no name of its own is named
   * `place`.
   */
  use(given: OpenApiSchema, place: string): OpenApiSchema {
    const schema = withoutNull(given)
    const used = this.#reference(schema, place) ?? this.#convert(schema, place)
    const { description } = given
    return { ...(schema === given ? used : orNull(used)), ...(description && { description }) }
  }

  #reference(schema: OpenApiSchema, place: string): OpenApiSchema | undefined {
    // A recursive schema names itself.
    if (schema.$ref !== undefined) return referenceTo(schema.$ref)
    const known = this.#known.get(shapeOf(schema))
    if (!known && !withoutUnion(schema).properties) return undefined
    const [name, source] = known ?? [place, schema]
    const earlier = this.#sources.get(name)
    if (earlier) {
      invariant(shapeOf(earlier) === shapeOf(source), `Two schemas have the name ${name}.`)
    } else {
      this.#sources.set(name, source)
      this.schemas[name] = this.#convert(source, name)
    }
    return referenceTo(name)
  }

  #convert(given: OpenApiSchema, name: string): OpenApiSchema {
    // Generators would prefer the title to the name.
    const { title: _title, ...schema } = withoutUnion(given)
    const { items, properties, required = [], additionalProperties: values } = schema
    if (items) return { ...schema, items: this.use(items, `${name}Item`) }
    if (typeof values === 'object') {
      return { ...schema, additionalProperties: this.use(values, `${name}Value`) }
    }
    if (!properties) return scalar(schema)
    const fields = Object.entries(properties).map(([field, value]) => {
      const used = this.use(value, name + capitalized(field))
      // In Go, an unset field would be sent as null, with which a patch deletes its value.
      const mayBeUnset = withoutNull(value) !== value && !required.includes(field)
      return [field, mayBeUnset ? { ...used, 'x-omitempty': true } : used] as const
    })
    return { ...schema, properties: Object.fromEntries(fields) }
  }
}

function referenceTo(name: string): OpenApiSchema {
  return { $ref: `#/components/schemas/${name}` }
}

/**
 * Returns a key that identifies a schema by its content. Object identity would not work, since
 * TypeBox copies a schema to make it optional or to describe it.
 */
function shapeOf({
  description: _description,
  examples: _examples,
  ...schema
}: OpenApiSchema): string {
  return JSON.stringify(schema)
}

function scalar(schema: OpenApiSchema): OpenApiSchema {
  const { enum: values, ...others } = schema
  if (schema.type === 'integer') return { ...schema, format: 'int64' }
  if (schema.type === 'number') return { ...schema, format: 'double' }
  // Generators support only enumerations of strings and numbers.
  if (schema.type === 'boolean') return others
  return values ? { type: 'string', ...schema } : schema
}

function withoutNull(schema: OpenApiSchema): OpenApiSchema {
  const { anyOf = [], ...others } = schema
  const members = anyOf.filter(({ type }) => type !== 'null')
  if (members.length === anyOf.length) return schema
  return members.length === 1 ? { ...members[0], ...others } : { ...others, anyOf: members }
}

function orNull(schema: OpenApiSchema): OpenApiSchema {
  const { type, enum: values } = schema
  if (typeof type !== 'string') return { anyOf: [schema, { type: 'null' }] }
  return { ...schema, type: [type, 'null'], ...(values && { enum: [...values, null] }) }
}

function withoutUnion(schema: OpenApiSchema): OpenApiSchema {
  const { anyOf: members, ...others } = schema
  if (!members) return schema
  if (members.every(({ properties }) => properties)) return merged(members, others.description)
  const list = members.find(({ items }) => items)
  if (list) return { ...list, ...others }
  const isText = members.every(({ type }) => type === 'string')
  invariant(isText, `Generators have no type for ${shapeOf(schema)}.`)
  return { type: 'string', ...others }
}

/**
 * Merges a union into one object with the fields of all members. Its description says which fields
 * go together.
 */
function merged(members: readonly OpenApiSchema[], description = ''): OpenApiSchema {
  const fields = members.flatMap(({ properties = {} }) => Object.entries(properties))
  const properties = Object.fromEntries(fields)
  const required = Object.keys(properties).filter((field) =>
    members.every((member) => member.required?.includes(field)),
  )
  const isClosed = members.every(({ additionalProperties }) => additionalProperties === false)
  return {
    type: 'object',
    description: `${description} One of ${members.map(outlineOf).join(', ')}.`.trim(),
    properties,
    ...(required.length > 0 && { required }),
    ...(isClosed && { additionalProperties: false }),
  }
}

function outlineOf({ properties = {}, required = [] }: OpenApiSchema): string {
  const fields = Object.keys(properties).map((name) =>
    required.includes(name) ? name : `${name}?`,
  )
  return `\`{${fields.join(', ')}}\``
}
