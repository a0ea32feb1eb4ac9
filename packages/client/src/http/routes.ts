/**
 * Turns a request to a declared route into a call. Only the types of the declarations are used, so
 * that the bundles contain no schema.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import type {
  AnswerOf,
  BodyOf,
  Line,
  Media,
  ParamsOf,
  QueryOf,
  RouteAt,
} from '@rollcall/protocol/api'
import type { Answer } from './answers.ts'
import type { Call } from './http-transport.ts'
import { withQuery, type Query } from './paths.ts'

/**
 * The value of a path parameter. A list, which may be empty, stands for several path segments: each
 * segment is encoded, and the slashes between them are not.
 */
type ParamValue = string | number | readonly string[]

/** An optional field may also be undefined, which omits it, and a list may be read-only. */
type Loose<T> = {
  readonly [K in keyof T]: Readonly<T[K]> | (undefined extends T[K] ? undefined : never)
}

/**
 * The part `Name` of a request. The part is forbidden if `T` has no fields, and optional if all
 * fields of `T` are optional.
 */
type Part<Name extends string, T> = [keyof T] extends [never]
  ? Partial<Record<Name, never>>
  : Partial<T> extends T
    ? Partial<Record<Name, Loose<T>>>
    : Record<Name, Loose<T>>

/** @internal */
export type UrlParts<L extends Line> = Part<'params', Record<keyof ParamsOf<L>, ParamValue>> &
  Part<'query', QueryOf<L>>

/** @internal */
export type RequestTo<L extends Line> = UrlParts<L> &
  Omit<Call, 'method' | 'path' | 'body'> &
  (RouteAt<L> extends { body: infer Body }
    ? Body extends Media
      ? { body?: never }
      : { body: Loose<BodyOf<L>> }
    : { body?: never })

/** @internal */
export type AnswerTo<L extends Line> = Omit<Answer, 'status' | 'body'> & AnswerOf<L>

interface Untyped {
  readonly params?: Readonly<Record<string, ParamValue>>
  readonly query?: Query
}

/**
 * Returns the path of a route, with its query.
 *
 * @internal
 */
export function pathTo<L extends Line>(line: L, target: NoInfer<UrlParts<L>>): string {
  const { params = {}, query = {} } = target as Untyped
  const path = line
    .slice(line.indexOf('/'))
    .replaceAll(/\/\{(\w+)\}/g, (_, name: string) => segmentsOf(params[name] ?? ''))
  return withQuery(API_BASE + path, query)
}

/** @internal */
export function callTo<L extends Line>(line: L, request: NoInfer<RequestTo<L>>): Call {
  const method = line.slice(0, line.indexOf(' ')) as Call['method']
  return { method, path: pathTo(line, request), ...(request as object) }
}

function segmentsOf(value: ParamValue): string {
  return typeof value === 'object'
    ? value.map(segmentsOf).join('')
    : `/${encodeURIComponent(value)}`
}
