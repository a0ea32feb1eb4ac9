/**
 * The JSON form of instances and of protection.
 *
 * @module
 */

import type { Instance, Protected } from '@rollcall/protocol'
import {
  effectiveStatus,
  statusOverride,
  statusReason,
  type ProtectionState,
  type ShownInstance,
} from '../../operations/index.ts'

/** Presents an instance for the native API. `lastRenewedAtMs` is known only to its home node. */
export function presentInstance(shown: ShownInstance, lastRenewedAtMs?: number): Instance {
  const { service, zone, id, record, revision, heldSinceMs, homeZone } = shown
  const { content, life } = record
  const override = statusOverride(record)
  const reason = statusReason(record)
  return {
    service: service.name,
    env: service.env,
    zone,
    id,
    hostname: content.hostname,
    addresses: [...content.addresses],
    version: content.version,
    weight: content.weight,
    tags: [...content.tags],
    metadata: content.metadata,
    status: effectiveStatus(record),
    ...(reason !== '' && { statusReason: reason }),
    ...(override !== undefined && { statusOverride: override }),
    ...(content.persistence && { persistent: true }),
    ttlMs: content.ttlMs,
    registeredAt: content.registeredAtMs,
    upSince: content.upSinceMs,
    home: life.home.node,
    contentVersion: content.contentVersion.at,
    revision,
    ...(heldSinceMs > 0 && { heldSince: heldSinceMs }),
    ...(homeZone && { homeZone: homeZone.zone }),
    ...(homeZone?.state === 'unreachable' && { unreachableSince: homeZone.unreachableSinceMs }),
    ...(lastRenewedAtMs !== undefined && { lastRenewedAt: lastRenewedAtMs }),
  }
}

export function presentProtection(state: ProtectionState | null): Protected {
  if (state === null) return null
  const { reason, sinceMs, held, endsAtMs } = state
  return { reason, since: sinceMs, held, endsAt: endsAtMs }
}
