/**
 * Describes the fields of a JSON schema for people.
 *
 * @module
 */

import { fieldsOf, formOf, Name, Problem, type Shape } from '@rollcall/protocol'

export interface Described extends Shape {
  /** The name of an object that the reference explains in one place, such as `instance`. */
  readonly title?: string
  readonly description?: string
}

/** Returns the fields in one line, such as `{locks: [{name, token?}], next}`. */
export function outlineOf(schema: Described): string {
  if (schema.title !== undefined) return `<${schema.title}>`
  if (schema.anyOf) return [...new Set(schema.anyOf.map(outlineOf))].filter(Boolean).join(' or ')
  if (schema.items) return outlineOf(schema.items).replace(/.+/, '[$&]')
  if (!schema.properties) return ''
  const fields = Object.entries(schema.properties).map(([name, field]) => {
    const isRequired = schema.required?.includes(name) === true
    return `${name}${isRequired ? '' : '?'}${outlineOf(field).replace(/.+/, ': $&')}`
  })
  return `{${fields.join(', ')}}`
}

interface Options {
  /** Adds the limits of the values, which matter to a client that sends them. */
  readonly withForms: boolean
  /** The titles that the page has explained so far. This adds to them. */
  readonly titles: Set<string>
}

interface Field {
  readonly name: string
  readonly parent: string | undefined
  readonly schema: Described
}

/** Returns a row of a table for each field that has a description or a choice of values, at any depth. */
export function describedFields(schema: Described, options: Options): string[] {
  const fields = fieldsIn(schema)
  const own = fields.flatMap(({ name, parent, schema: field }) => {
    // The start of the page explains names.
    if (field.description === (Name as Described).description) return []
    const meaning = [field.description, valuesOf(field, options.withForms)].filter(Boolean)
    const isAmbiguous = fields.some(
      (other) => other.name === name && other.schema.description !== field.description,
    )
    const shown = isAmbiguous && parent !== undefined ? `${parent}.${name}` : name
    return meaning.length > 0 ? [row(shown, meaning.join(' '))] : []
  })
  const titled = [schema, ...fields.map((field) => field.schema)].flatMap(formsOf)
  return [...own, ...titled.flatMap((one) => explainTitled(one, options))]
}

function explainTitled({ title, ...schema }: Described, options: Options): string[] {
  if (title === undefined || options.titles.has(title)) return []
  options.titles.add(title)
  return [row(`<${title}>`, `\`${outlineOf(schema)}\``), ...describedFields(schema, options)]
}

function row(name: string, meaning: string): string {
  return `| \`${name}\` | ${meaning.replaceAll('|', '\\|')} |`
}

/** Returns the fields at any depth, except those of problems and of objects with a title. */
function fieldsIn(schema: Described, parent?: string): Field[] {
  return formsOf(schema)
    .filter((one) => one.title === undefined && !isProblem(one))
    .flatMap((one) => Object.entries<Described>(fieldsOf(one)))
    .flatMap(([name, field]) => [{ name, parent, schema: field }, ...fieldsIn(field, name)])
}

/** Returns the members of a union, or the items of a list. */
function formsOf(schema: Described): Described[] {
  const inner = schema.anyOf ?? (schema.items && [schema.items])
  return inner && schema.title === undefined ? inner.flatMap(formsOf) : [schema]
}

/** `errors.md` explains problems. */
function isProblem({ required }: Described): boolean {
  return String(required) === String(Problem.required)
}

function valuesOf(field: Described, withForms: boolean): string | undefined {
  if (field.enum) return `Values: ${field.enum.map((one) => `\`${String(one)}\``).join(', ')}.`
  const { description, pattern, maximum = Infinity, maxLength, maxItems } = field
  // A field without a description is a common one, which the start of the page explains.
  if (!withForms || description === undefined || pattern !== undefined) return undefined
  if (maxItems !== undefined) return `At most ${maxItems} items.`
  if (maxLength === undefined && maximum >= Number.MAX_SAFE_INTEGER) return undefined
  return `${formOf(field).replace('a', 'A')}.`
}
