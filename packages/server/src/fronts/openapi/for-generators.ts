/**
 * Prepares the OpenAPI document for generators of clients.
 *
 * @module
 */

import { capitalized } from '@rollcall/protocol'
import { PROBLEM_TYPE } from '../../http/problem.ts'
import { Components, type OpenApiSchema } from './components.ts'

type Content = Readonly<Record<string, { readonly schema: OpenApiSchema }>>

interface Body {
  readonly content?: Content
}

interface Operation {
  readonly operationId: string
  readonly parameters?: readonly { readonly name: string; readonly schema: OpenApiSchema }[]
  readonly requestBody?: Body
  readonly responses: Readonly<Record<string, Body>>
}

export interface ApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>
  readonly components: { readonly schemas: Readonly<Record<string, OpenApiSchema>> }
}

const JSON_TYPE = 'application/json'
const BYTES_TYPE = 'application/octet-stream'

/**
 * Converts a document for generators. In the input, operations repeat their schemas inline, and the
 * components give names to some of those schemas.
 */
export function forGenerators(document: ApiDocument): ApiDocument {
  const components = new Components(document.components.schemas)
  const paths = mapValues(document.paths, (methods) =>
    mapValues(methods, (operation) => describeOperation(operation, components)),
  )
  return { ...document, paths, components: { ...document.components, schemas: components.schemas } }
}

function describeOperation(operation: Operation, components: Components): Operation {
  const { operationId, parameters, requestBody, responses } = operation
  const name = capitalized(operationId)
  const describe = (body: Body, place: string): Body =>
    body.content ? { ...body, content: describeContent(body.content, place, components) } : body
  return {
    ...operation,
    ...(parameters && {
      parameters: parameters.map((parameter) => ({
        ...parameter,
        schema: components.use(parameter.schema, name + capitalized(parameter.name)),
      })),
    }),
    ...(requestBody && { requestBody: describe(requestBody, `${name}Body`) }),
    responses: mapValues(withOneResult(responses), (body) => describe(body, `${name}Answer`)),
  }
}

function describeContent(content: Content, place: string, components: Components): Content {
  const described = Object.entries(content).flatMap(([type, media]) => {
    if (type === JSON_TYPE || type === PROBLEM_TYPE || type.startsWith('text/')) {
      return [[type, { ...media, schema: components.use(media.schema, place) }] as const]
    }
    // Without `format: binary`, clients encode a value as JSON. Some clients treat only
    // `application/octet-stream` as bytes.
    const bytes = { schema: { ...media.schema, type: 'string', format: 'binary' } }
    return [[type, bytes] as const, [BYTES_TYPE, bytes] as const]
  })
  return Object.fromEntries(described)
}

/** Gives all successful answers the same schema, since a Java method has only one return type. */
function withOneResult(responses: Operation['responses']): Operation['responses'] {
  const results = Object.entries(responses).flatMap(([status, body]) => {
    const schema = body.content?.[JSON_TYPE]?.schema
    return schema && status.startsWith('2') ? [{ status, body, schema }] : []
  })
  const anyOf = results.map(({ schema }) => schema)
  if (new Set(anyOf.map((schema) => JSON.stringify(schema))).size <= 1) return responses
  const content = { [JSON_TYPE]: { schema: { anyOf } } }
  const changed = results.map(({ status, body }) => [status, { ...body, content }] as const)
  return { ...responses, ...Object.fromEntries(changed) }
}

function mapValues<T>(
  record: Readonly<Record<string, T>>,
  change: (value: T) => T,
): Record<string, T> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value)]))
}
