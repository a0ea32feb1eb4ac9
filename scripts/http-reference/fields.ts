/**
 * Describes the fields of a JSON schema for people.
 *
 * @module
 */

import { fieldsOf, formOf, type Shape } from '@rollcall/protocol'

export interface Described extends Shape {
  /** The name of an object that the reference explains in one place, such as `instance`. */
  readonly title?: string
  readonly description?: string
}

/** Returns the fields in one line, such as `{locks: [{name, token?}], next}`. */
export function outlineOf(schema: Described): string {
  if (schema.anyOf) return [...new Set(schema.anyOf.map(outlineOf))].filter(Boolean).join(' or ')
  if (schema.items) return outlineOf(schema.items).replace(/.+/, '[$&]')
  if (!schema.properties) return ''
  if (schema.title !== undefined) return `<${schema.title}>`
  const fields = Object.entries(schema.properties).map(([name, field]) => {
    const isRequired = schema.required?.includes(name) === true
    return `${name}${isRequired ? '' : '?'}${outlineOf(field).replace(/.+/, ': $&')}`
  })
  return `{${fields.join(', ')}}`
}

/**
 * Returns a row of a table for each field that has a description or a choice of values, at any depth.
 * `withForms` adds the limits of the values, which matter to a client that sends them.
 */
export function describedFields(schema: Described, options: { withForms: boolean }): string[] {
  const inner = [...(schema.anyOf ?? []), ...(schema.items ? [schema.items] : [])]
  const { title, properties } = schema
  const whole =
    title !== undefined && properties && outlineOf({ ...schema, title: undefined } as never)
  return [
    ...(whole ? [`| \`<${title}>\` | \`${whole}\` |`] : []),
    ...inner.flatMap((one) => describedFields(one, options)),
    ...Object.entries<Described>(fieldsOf(schema)).flatMap(([name, field]) => {
      const meaning = [field.description, valuesOf(field, options.withForms)].filter(Boolean)
      const row = `| \`${name}\` | ${meaning.join(' ').replaceAll('|', '\\|')} |`
      return [...(meaning.length > 0 ? [row] : []), ...describedFields(field, options)]
    }),
  ]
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
