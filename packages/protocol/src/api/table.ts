/**
 * The table of all routes of the native API.
 *
 * @module
 */

import type { Static, TObject, TProperties, TSchema } from 'typebox'
import { API_BASE } from '../headers.ts'
import { BACKUP_ROUTES } from './backup.ts'
import { CHANGE_ROUTES } from './changes.ts'
import { CLUSTER_ROUTES, NODE_ROUTES } from './cluster.ts'
import { ELECTION_ROUTES } from './elections.ts'
import { GROUP_ROUTES } from './groups.ts'
import { HOLDER_ROUTES } from './holders.ts'
import { INSTANCE_ROUTES } from './instances.ts'
import { KV_ROUTES } from './kv.ts'
import { LEASE_ROUTES } from './leases.ts'
import { LOCK_ROUTES } from './locks.ts'
import { NAMESPACE_ROUTES } from './namespaces.ts'
import { RESOURCE_CHANGE_ROUTES } from './resource-changes.ts'
import { RESOURCE_ROUTES } from './resources.ts'
import type { Media, Route } from './route.ts'
import { SENTINEL_ROUTES } from './sentinel.ts'
import { SERVICE_ROUTES } from './services.ts'
import { OVERVIEW_ROUTES, WATCH_ROUTES } from './watch.ts'

/** The sections of the reference, in the order in which their examples run. */
const SECTIONS = {
  instances: INSTANCE_ROUTES,
  services: { ...SERVICE_ROUTES, ...CHANGE_ROUTES },
  kv: KV_ROUTES,
  leases: LEASE_ROUTES,
  holders: HOLDER_ROUTES,
  locks: LOCK_ROUTES,
  elections: ELECTION_ROUTES,
  groups: GROUP_ROUTES,
  namespaces: NAMESPACE_ROUTES,
  resources: { ...RESOURCE_ROUTES, ...RESOURCE_CHANGE_ROUTES },
  sentinel: SENTINEL_ROUTES,
  watch: WATCH_ROUTES,
  overview: OVERVIEW_ROUTES,
  backup: BACKUP_ROUTES,
  cluster: CLUSTER_ROUTES,
  node: NODE_ROUTES,
}
type Sections = typeof SECTIONS

/** The OpenAPI tags of the sections whose tag differs from their name. */
const TAGS: Readonly<Record<string, string>> = {
  holders: 'leases',
  watch: 'services',
  overview: 'services',
}

/** A route with its place in the table. */
export interface ListedRoute extends Route {
  readonly section: string
  readonly tag: string
  readonly method: string
  /** The whole path, with its parameters in braces. */
  readonly path: string
}

/** All routes by their line, such as `GET /locks/{name}`. */
export const ROUTES: ReadonlyMap<string, ListedRoute> = new Map(
  Object.entries(SECTIONS).flatMap(([section, routes]) =>
    Object.entries<Route>(routes).map(([line, route]) => {
      const [method = '', below = ''] = line.split(' ')
      // Probes and Prometheus expect their routes at the root.
      const path = section === 'node' ? below : API_BASE + below
      return [line, { section, tag: TAGS[section] ?? section, method, path, ...route }]
    }),
  ),
)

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
