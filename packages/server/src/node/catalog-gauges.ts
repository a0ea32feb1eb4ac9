/**
 * Connects the gauges of the catalog to its status.
 *
 * @module
 */

import type { Catalog } from '../catalog/index.ts'
import type { Metrics } from '../telemetry/index.ts'

export function gaugeCatalog(metrics: Metrics, catalog: Pick<Catalog, 'status'>): void {
  metrics.catalogRevision.collect(() => catalog.status().revision)
  metrics.catalogViewLag.collect(() => {
    const { revision, viewRevision } = catalog.status()
    return revision - viewRevision
  })
  metrics.catalogStale.collect(() => (catalog.status().staleMs ?? 0) / 1_000)
  metrics.catalogBroken.collect(() => Number(catalog.status().state !== 'ok'))
  metrics.catalogKeys.collect(() => catalog.status().keys)
  metrics.catalogLeases.collect(() => catalog.status().leases)
  metrics.catalogBytes.collect(() => catalog.status().sizeBytes)
}
