/**
 * Every metric of a node. `/metrics` and `docs/reference/metrics.md` come from the definitions.
 *
 * Labels have few values. A service, an instance, a client or a URL is never a label, since the
 * number of series would grow with the registry. Only labelled gauges have values that are not known
 * in advance, such as the ids of peers and the names of worker groups, since there are few.
 *
 * @module
 */

import { BRIDGE_METRICS } from './bridges.ts'
import { CATALOG_METRICS } from './catalog.ts'
import { CLUSTER_METRICS } from './cluster.ts'
import { FRONT_METRICS } from './fronts.ts'
import { INSTANCE_METRICS } from './instances.ts'
import type { Publish } from './kinds.ts'
import { NODE_METRICS } from './node.ts'

const METRICS = {
  ...INSTANCE_METRICS,
  ...CLUSTER_METRICS,
  ...CATALOG_METRICS,
  ...BRIDGE_METRICS,
  ...FRONT_METRICS,
  ...NODE_METRICS,
}

/** The handle of every metric. */
export type Metrics = { readonly [K in keyof typeof METRICS]: ReturnType<(typeof METRICS)[K]> }

/** Returns new handles, all at zero. Without `publish`, nothing reads them. */
export function createHandles(publish: Publish = () => {}): Metrics {
  const handles = Object.entries(METRICS).map(([key, metric]) => [key, metric(publish)])
  return Object.fromEntries(handles) as Metrics
}
