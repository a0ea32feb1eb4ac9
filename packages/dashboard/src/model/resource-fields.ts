/**
 * Converts between the properties of a resource and the fields of its form.
 *
 * @module
 */

import {
  addedFaults,
  faultsText,
  isFieldRequired,
  type Resource,
  type ResourceField,
  type ResourceType,
} from '@rollcall/protocol'
import { MACHINE } from './tree.ts'

type Properties = Resource['properties']
type Keywords = Readonly<Record<string, unknown>>

export type TypeDescription = Pick<ResourceType, 'type' | 'primaryKey' | 'schema' | 'fields'>

export interface PropertyField {
  readonly name: string
  readonly isRequired: boolean
  readonly hint: string | undefined
  readonly example: string | undefined
  readonly choices: readonly string[] | undefined
}

export type Pair = readonly [name: string, value: string]

export interface ResourceDraft {
  /** The values of the fields, by name. */
  readonly values: ReadonlyMap<string, string>
  readonly pairs: readonly Pair[]
}

/** Returns the form fields of a type. `values` may determine whether a field is required. */
export function fieldsOf(described: TypeDescription, values: Properties = {}): PropertyField[] {
  const fields = builtInOf(described)?.map((field) => ({
    name: field.name,
    isRequired: isFieldRequired(field, values),
    hint: field.description + (field.default ? ` Default: ${field.default}.` : ''),
    example: field.example,
    choices: field.choices,
  }))
  return fields ?? fieldsOfSchema(described)
}

/** Describes the faults of a new resource, or those that a change adds. */
export function addedFaultsText(
  described: TypeDescription,
  after: Properties,
  before?: Properties,
): string | undefined {
  const faults = addedFaults(builtInOf(described) ?? [], after, before)
  return faults.length > 0 ? faultsText(faults) : undefined
}

/** Throws if a new resource is incomplete, or if a change adds a fault. */
export function checkFields(
  described: TypeDescription,
  after: Properties,
  before?: Properties,
): void {
  const faults = addedFaultsText(described, after, before)
  if (faults) throw new Error(`Nothing was saved: ${faults}.`)
}

/**
 * Returns the built-in fields of a type, unless the type has a schema. A user who sets a schema may
 * have given the type another meaning, so the form then follows the schema.
 */
function builtInOf({ schema, fields }: TypeDescription): readonly ResourceField[] | undefined {
  return schema ? undefined : fields
}

/** The primary key, then the required properties, then the others that the schema names. */
function fieldsOfSchema({ type, primaryKey, schema }: TypeDescription): PropertyField[] {
  const described = new Map(Object.entries(keywordsOf(schema?.['properties'])))
  const required = [...(primaryKey ? [primaryKey] : []), ...(textsOf(schema?.['required']) ?? [])]
  const usual = type === MACHINE && !schema ? ['ip'] : []
  return [...new Set([...required, ...described.keys(), ...usual])]
    .filter((name) => described.get(name) !== false)
    .map((name) => {
      const { title, description = title, examples, ...rule } = keywordsOf(described.get(name))
      return {
        name,
        isRequired: required.includes(name),
        hint: typeof description === 'string' ? description : undefined,
        example: textsOf(examples)?.[0],
        choices: rule['type'] === 'boolean' ? ['true', 'false'] : textsOf(rule['enum']),
      }
    })
}

function keywordsOf(value: unknown): Keywords {
  return typeof value === 'object' && value !== null ? (value as Keywords) : {}
}

function textsOf(list: unknown): string[] | undefined {
  return Array.isArray(list) ? list.filter((one) => one !== null).map(String) : undefined
}

export function draftOf(properties: Properties, fields: readonly PropertyField[]): ResourceDraft {
  const all = Object.entries(properties)
  const pairs = all.filter(([name]) => !fields.some((field) => field.name === name))
  return { values: new Map(all), pairs }
}

/**
 * Returns the properties that a draft describes. An empty field is omitted, unless the property was
 * already empty in `before`. Throws if a property name is missing or repeated.
 */
export function propertiesOf(
  { values, pairs }: ResourceDraft,
  fields: readonly PropertyField[],
  before: Properties = {},
): Properties {
  const filled = fields
    .map(({ name }): Pair => [name, values.get(name) ?? ''])
    .filter(([name, value]) => value !== '' || before[name] === '')
  const properties = new Map(filled)
  for (const [typed, value] of pairs) {
    const name = Object.hasOwn(before, typed) ? typed : typed.trim()
    if (name === '' && value === '') continue
    if (name === '') throw new Error(`The value "${value}" needs a name.`)
    if (properties.has(name)) throw new Error(`The property "${name}" is there twice. Remove one.`)
    properties.set(name, value)
  }
  return Object.fromEntries(properties)
}

/** The merge patch that turns `before` into `after`. */
export function patchOf(before: Properties, after: Properties): Record<string, string | null> {
  const removed = Object.keys(before).filter((name) => !Object.hasOwn(after, name))
  return Object.fromEntries<string | null>([
    ...removed.map((name) => [name, null] as const),
    ...Object.entries(after).filter(([name, value]) => before[name] !== value),
  ])
}
