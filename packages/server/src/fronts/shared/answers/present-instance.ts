/**
 * The JSON form of instances and of protection.
 *
 * @module
 */

import { present, signerOf, type Instance, type Protected } from '@rollcall/protocol'
import {
  aliasesOf,
  checksOf,
  clientValuesOf,
  effectiveStatus,
  exactWeightOf,
  protocolOf,
  registrantOf,
  statusOverride,
  statusReason,
  type ProtectionState,
  type ShownInstance,
} from '../../../operations/index.ts'

const SECURE = /^(?:https|wss|grpcs)$/i

/** Presents an instance for the native API. */
export function presentInstance(shown: ShownInstance): Instance {
  const { service, zone, id, record, revision, heldSinceMs, homeZone } = shown
  const { content, life } = record
  const override = statusOverride(record)
  const reason = statusReason(record)
  const protocol = protocolOf(content)
  const exactWeight = exactWeightOf(content)
  const aliases = aliasesOf(service.name, content.foreign)
  return {
    service: service.name,
    env: service.env,
    zone,
    id,
    hostname: content.hostname,
    addresses: [...content.addresses],
    version: content.version,
    weight: content.weight,
    ...(exactWeight !== content.weight && { exactWeight }),
    tags: [...content.tags],
    metadata: content.metadata,
    status: effectiveStatus(record),
    ...(reason !== '' && { statusReason: reason }),
    ...(override !== undefined && { statusOverride: override }),
    ...((override !== undefined || content.clientValues !== '') && presentClientValues(shown)),
    ...(content.persistence && { persistent: true }),
    ...(content.connection !== 0 && { connected: true }),
    ...(protocol !== undefined && { protocol }),
    ...(aliases.length > 0 && { aliases: [...aliases] }),
    ...(content.persistence?.checks && { checkStates: checksOf(content.persistence) }),
    ttlMs: content.ttlMs,
    registeredAt: content.registeredAtMs,
    upSince: content.upSinceMs,
    home: life.home.node,
    contentVersion: content.contentVersion.at,
    revision,
    ...(heldSinceMs > 0 && { heldSince: heldSinceMs }),
    ...(homeZone && { homeZone: homeZone.zone }),
    ...(homeZone?.state === 'unreachable' && { unreachableSince: homeZone.unreachableSinceMs }),
  }
}

function presentClientValues({
  record,
}: ShownInstance): Pick<Instance, 'clientValues' | 'keepsWeightKey'> {
  const { weight, metadata, isWeightKeyNewer } = clientValuesOf(record.content)
  const status = statusOverride(record) && record.content.status
  const clientValues = present({ status, weight, metadata })
  if (isWeightKeyNewer === true) return { clientValues, keepsWeightKey: true }
  return Object.keys(clientValues).length > 0 ? { clientValues } : {}
}

/**
 * Presents an instance with the fields that lists omit. Only the home node knows `lastRenewedAtMs`.
 */
export function presentInDetail(shown: ShownInstance, lastRenewedAtMs?: number): Instance {
  const { principal, address } = registrantOf(shown.record.content)
  const registeredBy = { ...(principal && signerOf(principal)), ...(address && { address }) }
  return {
    ...presentInstance(shown),
    ...((principal ?? address) !== undefined && { registeredBy }),
    ...(lastRenewedAtMs !== undefined && { lastRenewedAt: lastRenewedAtMs }),
  }
}

export function presentProtection(state: ProtectionState | null): Protected {
  if (state === null) return null
  const { reason, sinceMs, held, endsAtMs } = state
  return { reason, since: sinceMs, held, endsAt: endsAtMs }
}

/** Whether a client has to use TLS for an address with this scheme. */
export function isSecureScheme(scheme: string): boolean {
  return SECURE.test(scheme)
}
