/**
 * JSON schemas of users (draft 2020-12). A schema is compiled once and checks every resource that
 * is written.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { _, Ajv2020, Name, type Options, type ValidateFunction } from 'ajv/dist/2020.js'
import { isObject } from '../engine/json-value.ts'
import { PatternCache } from '../patterns/patterns.ts'
import type { Properties } from '../resources/resource-record.ts'
import { checkSchemaShape, refused } from './schema-weight.ts'
import { faultOfSchema, misfitOf, type SchemaViolation } from './schema-words.ts'
import { retyped, type TypedValues } from './typed-values.ts'

export type CompiledSchema = (properties: Properties) => SchemaViolation | undefined

const patterns = new PatternCache()

/**
 * Replaces the built-in regular expression engine, which a short pattern could keep busy for years.
 */
const linearTime = Object.assign(
  (pattern: string) => {
    const compiled = patterns.get(pattern, 'schema')
    // The compiler identifies patterns by their text.
    return { test: (text: string) => compiled.find(text), toString: () => `/${pattern}/` }
  },
  { code: 'linearTime' },
)

const OPTIONS: Options = {
  logger: false,
  strict: true,
  // A schema may require a property without describing it, since every value is a string.
  strictRequired: false,
  strictTypes: false,
  validateFormats: false,
  addUsedSchema: false,
  // Allows for rounding: in floating point, 0.3 is not an exact multiple of 0.1.
  multipleOfPrecision: 9,
  // Inherited names are not properties of a resource.
  ownProperties: true,
}
const DIALECT = 'https://json-schema.org/draft/2020-12/schema'
/** Validates the schemas. The patterns of the meta schema are trusted. */
const META = new Ajv2020(OPTIONS)

/** Throws `invalid_argument` with the reason, or `limit_exceeded`. */
export function compileSchema(schema: unknown): CompiledSchema {
  if (!isObject(schema)) {
    throw refused('it must be a JSON object')
  }
  checkSchemaShape(schema)
  checkDialect(schema)
  if (META.validateSchema(schema) !== true) throw refused(faultOfSchema(META.errors ?? []))
  const validate = compile(schema, false)
  // A validator that reports all errors, and so finds all strings to convert in one run. Most
  // schemas never need it.
  let validateAll: ValidateFunction | undefined
  return (properties) => {
    let values: TypedValues = properties
    while (!validate(values)) {
      const errors = validate.errors ?? []
      const typed = retyped(values, errors)
      if (!typed) return misfitOf(errors)
      validateAll ??= compile(schema, true)
      if (validateAll(typed)) return undefined
      values = retyped(typed, validateAll.errors ?? []) ?? typed
    }
    return undefined
  }
}

/** Other drafts define some keywords differently. */
function checkDialect({ $schema = DIALECT }: { readonly $schema?: unknown }): void {
  if ($schema === DIALECT || $schema === `${DIALECT}#`) return
  throw refused(`"$schema" must be "${DIALECT}", or be omitted`)
}

/**
 * Uses a new compiler for each schema, because a compiler keeps everything that it has compiled.
 */
function compile(schema: object, allErrors: boolean): ValidateFunction {
  const options: Options = {
    ...OPTIONS,
    meta: false,
    allErrors,
    // Errors then contain their part of the schema, with its description and examples.
    verbose: true,
    validateSchema: false,
    code: { regExp: linearTime },
  }
  try {
    const { $schema: _dialect, ...keywords } = schema as Readonly<Record<string, unknown>>
    return withRepairedPatterns(new Ajv2020(options)).compile(keywords)
  } catch (error) {
    if (error instanceof RegistryError || !(error instanceof Error)) throw error
    throw refused(error.message.replace(/^strict mode: /, ''))
  }
}

/**
 * Works around a `TypeError` in the validators of Ajv 8.21. They may create the record of evaluated
 * properties inside a branch, such as `then`, but `patternProperties` writes to it even if that branch
 * was not taken. Each compiler has its own copy of the keyword's definition.
 */
function withRepairedPatterns(ajv: Ajv2020): Ajv2020 {
  const definition = ajv.getKeyword('patternProperties')
  if (typeof definition !== 'object' || !('code' in definition)) return ajv
  const { code } = definition
  definition.code = (context, ruleType) => {
    const { props } = context.it
    if (props instanceof Name) context.gen.assign(props, _`${props} || Object.create(null)`)
    code(context, ruleType)
  }
  return ajv
}
