/**
 * Connects the gauges of the own member to its status.
 *
 * @module
 */

import type { Metrics } from '../../telemetry/index.ts'
import type { MemberCatalog } from './member-catalog.ts'

export function gaugeMember(metrics: Metrics, catalog: Pick<MemberCatalog, 'own'>): void {
  metrics.memberConfigured.collect(() => Number(catalog.own !== undefined))
  metrics.memberRunning.collect(() => Number(catalog.own?.state === 'running'))
  metrics.memberRestarts.collect(() => catalog.own?.restarts ?? 0)
  metrics.memberBytes.collect(() => catalog.own?.database?.sizeBytes ?? 0)
  metrics.memberQuota.collect(() => catalog.own?.database?.quotaBytes ?? 0)
  metrics.memberAlarms.collect(() => catalog.own?.database?.alarms.length ?? 0)
}
