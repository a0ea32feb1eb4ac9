/**
 * The routes of the native API, each declared once. The handlers, the calls of the SDK, OpenAPI, the
 * HTTP reference and the tests of rights all follow this table. The SDK imports only its types, so
 * that its bundles contain no schema.
 *
 * @module
 */

export * as NAMED_SCHEMAS from './named-schemas.ts'
export type { Media } from './route.ts'
export {
  ROUTES,
  type AnswerOf,
  type BodyOf,
  type Line,
  type LineWith,
  type ListedRoute,
  type ParamsOf,
  type QueryOf,
  type RouteAt,
} from './table.ts'
