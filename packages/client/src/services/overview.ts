/**
 * The overview stream of a node: summaries of all services, and changes in the catalog.
 *
 * @module
 */

import type { CatalogEvent, NodeStatus, RollEvent } from '@rollcall/protocol'
import type { WatchFeed } from '../http/reconnecting.ts'
import { pathTo } from '../http/routes.ts'

export type OverviewEvent =
  | { readonly kind: 'status'; readonly data: NodeStatus }
  | { readonly kind: 'services'; readonly data: RollEvent }
  | { readonly kind: 'catalog'; readonly data: CatalogEvent }
  /** The next connection begins with all services again, and anything may have changed. */
  | { readonly kind: 'disconnected' }

/** Has no state, since the stream never resumes. */
export const OVERVIEW: WatchFeed<OverviewEvent> = {
  kinds: new Set(['status', 'services', 'catalog']),
  lastEventId: undefined,
  disconnected: { kind: 'disconnected' },
  path: () => pathTo('GET /overview', {}),
  connected() {},
  restart() {},
  take: ({ event, data }) => ({ kind: event, data }) as OverviewEvent,
}
