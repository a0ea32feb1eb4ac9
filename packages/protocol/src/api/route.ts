/**
 * What the table says about one route.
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
 * A request that succeeds after the examples of the routes before it. `$NAME` stands for a value
 * from an earlier answer; as a whole field of the body, it is a number.
 */
interface Example {
  /** The values of the parameters in the path. */
  readonly path?: Readonly<Record<string, string>>
  readonly query?: string
  /** JSON, or a text for a route that takes `Media`. */
  readonly body?: unknown
  /** The variables that later examples take from the answer, each with its field. */
  readonly gives?: Readonly<Record<string, string>>
}

export interface Route {
  /** The `operationId` in OpenAPI, from which generated clients take their names. */
  readonly id: string
  /** One line without a full stop. */
  readonly summary: string
  /** Markdown: all that the summary and the descriptions of the fields do not say. */
  readonly description?: string
  /** The right that a caller needs. The operations enforce it, and a test compares the two. */
  readonly needs: `${Exclude<Level, 'none'>} ${Area}` | 'nothing'
  /** The same level in one of these areas is enough too. */
  readonly orIn?: readonly Area[]
  /** Its tags in OpenAPI besides that of its section. */
  readonly moreTags?: readonly string[]
  /** Whether a client must send an `Idempotency-Key` to repeat the request safely. */
  readonly isKeyed?: true
  readonly params?: TProperties
  /** The last parameter, if it may contain slashes. A handler finds it under the name `*`. */
  readonly rest?: string
  /** Other parameters are rejected, unless this is a schema that allows them. */
  readonly query?: TProperties | TObject
  readonly headers?: TObject
  readonly body?: TSchema | Media
  /** By status; null for an answer without a body. */
  readonly answers: Readonly<Record<number, TSchema | Media | null>>
  /** Besides the errors of all routes. */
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
