/**
 * The declaration of one route in the route table.
 *
 * @module
 */

import type { TObject, TProperties, TSchema } from 'typebox'
import type { Area, Level } from '../access/rights.ts'
import type { ErrorCode } from '../errors.ts'

/** A body that is not JSON. `Parsed` is the form in which a handler receives it. */
export interface Media<Parsed = unknown> {
  readonly content: Readonly<Record<string, { readonly schema: TSchema }>>
  /** Exists only in the type. */
  readonly parsed?: Parsed
}

/**
 * An example request, which succeeds if the examples of the earlier routes have run. `$NAME` stands
 * for a value from an earlier response. If `$NAME` is a whole field of the body, the value is a
 * number.
 */
interface Example {
  /** The values of the parameters in the path. */
  readonly path?: Readonly<Record<string, string>>
  readonly query?: string
  /** JSON, or a text for a route that takes `Media`. */
  readonly body?: unknown
  /** The variables that later examples can use, each mapped to the response field that sets it. */
  readonly gives?: Readonly<Record<string, string>>
}

export interface Route {
  /** The `operationId` in OpenAPI, from which generated clients take their names. */
  readonly id: string
  /** One line without a full stop. */
  readonly summary: string
  /** Markdown with the details that are not in the summary or in the field descriptions. */
  readonly description?: string
  /** The right that a caller needs. The operations enforce it, and a test compares the two. */
  readonly needs: `${Exclude<Level, 'none'>} ${Area}` | 'nothing'
  /** Other areas in which a right of the same level also suffices. */
  readonly orIn?: readonly Area[]
  /** The route's OpenAPI tags in addition to its section's tag. */
  readonly moreTags?: readonly string[]
  /** Whether a client must send an `Idempotency-Key` to repeat the request safely. */
  readonly isKeyed?: true
  readonly params?: TProperties
  /** The name of the last path parameter, if it may contain slashes. A handler reads it as `*`. */
  readonly rest?: string
  /** The query parameters. Others are rejected, unless this is a schema that allows them. */
  readonly query?: TProperties | TObject
  readonly headers?: TObject
  readonly body?: TSchema | Media
  /** The response schemas by status; null for a response without a body. */
  readonly answers: Readonly<Record<number, TSchema | Media | null>>
  /** The route's error codes, in addition to the codes that every route can return. */
  readonly errors?: readonly ErrorCode[]
  /** Default: the route as it is, without a query or a body. */
  readonly example?: Example
}

/** Routes by their method and their path below `API_BASE`, such as `GET /locks/{name}`. */
export type Routes = Readonly<
  Record<`${'GET' | 'PUT' | 'POST' | 'PATCH' | 'DELETE'} /${string}`, Route>
>

export function media<Parsed>(type: string, schema: TSchema): Media<Parsed> {
  return { content: { [type]: { schema } } }
}
