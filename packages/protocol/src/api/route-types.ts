/**
 * The types of the requests and answers of a route, derived from its declaration.
 *
 * @module
 */

import type { Static, TObject, TProperties, TSchema } from 'typebox'
import type { Media } from './route.ts'
import type { Sections } from './table.ts'

/** The method and the path of a route, such as `GET /locks/{name}`. */
export type Line = { [S in keyof Sections]: keyof Sections[S] }[keyof Sections]

export type RouteAt<L extends Line> = Extract<Sections[keyof Sections], Record<L, unknown>>[L]

/** The routes whose declaration has the shape `T`. */
export type LineWith<T> = { [L in Line]: RouteAt<L> extends T ? L : never }[Line]

type Part<L extends Line, Name extends string> =
  RouteAt<L> extends Record<Name, infer Declared> ? Declared : undefined

type Fields<T> = T extends TObject
  ? Static<T>
  : T extends TProperties
    ? Static<TObject<T>>
    : unknown

type Content<T> = T extends Media<infer Parsed> ? Parsed : T extends TSchema ? Static<T> : undefined

export type ParamsOf<L extends Line> = Fields<Part<L, 'params'>>
export type QueryOf<L extends Line> = Fields<Part<L, 'query'>>
export type BodyOf<L extends Line> = Content<Part<L, 'body'>>

/** The union of the answers of a route, each as a status with its body. */
export type AnswerOf<L extends Line, Answers = Part<L, 'answers'>> = {
  [S in keyof Answers]: { readonly status: S; readonly body: Content<Answers[S]> }
}[keyof Answers]
