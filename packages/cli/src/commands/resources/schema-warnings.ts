/**
 * Finds the keywords of a schema that a node accepts, but that check nothing.
 *
 * @module
 */

type Schema = Readonly<Record<string, unknown>>

const NUMERIC = ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'multipleOf']
/** With one of these keywords, another part of the schema may ask for a number. */
const INDIRECT = [
  '$ref',
  'allOf',
  'anyOf',
  'oneOf',
  'if',
  'enum',
  'const',
  'patternProperties',
  'dependentSchemas',
]

/** With one of these keywords, a property may reject a number as text, and then accept it as a number. */
const LIMITS_OF_TEXT = ['pattern', 'minLength', 'maxLength', 'not']

/** Returns warnings about the entries of `properties`, for a schema that a node has accepted. */
export function schemaWarnings(schema: Schema): string[] {
  const properties = (schema['properties'] ?? {}) as Readonly<Record<string, Schema | boolean>>
  return Object.entries(properties).flatMap(([name, own]) => {
    if (typeof own === 'boolean') return []
    const of = `of the property ${JSON.stringify(name)}`
    const numeric = NUMERIC.find((keyword) => keyword in own)
    const warnings: string[] = []
    if (numeric !== undefined && staysText(own, schema)) {
      warnings.push(
        `"${numeric}" ${of} checks nothing, since the value is read as text. Set its "type" to "integer" or "number".`,
      )
    }
    if ('format' in own && !('pattern' in own) && typesOf(own).includes('string'))
      warnings.push(`"format" ${of} is not checked. Use "pattern" instead.`)
    return warnings
  })
}

/** A node reads a value as a number only if the schema rejects it as a string. */
function staysText(own: Schema, whole: Schema): boolean {
  const isIndirect = INDIRECT.some((keyword) => keyword in own || keyword in whole)
  const limitsText = own['type'] !== 'string' && LIMITS_OF_TEXT.some((keyword) => keyword in own)
  return typesOf(own).includes('string') && !isIndirect && !limitsText
}

function typesOf({ type = 'string' }: Schema): unknown[] {
  return [type].flat()
}
