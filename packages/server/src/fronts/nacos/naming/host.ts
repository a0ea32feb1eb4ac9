/**
 * Presents an instance of any protocol as Nacos clients see it. The result is the same on all
 * nodes, since clients compare the fields to detect changes.
 *
 * @module
 */

import {
  CHECKS_METADATA_KEY,
  inBrackets,
  isReserved,
  originalName,
  withNacosGroup,
} from '@rollcall/protocol'
import {
  effectiveStatus,
  exactWeightOf,
  foreignFields,
  hostAndPortOf,
  protocolOf,
  WEIGHT_KEY,
  type Instances,
  type ServiceKey,
  type ShownInstance,
} from '../../../operations/index.ts'
import { isSecureScheme } from '../../shared/answers/present-instance.ts'
import { groupAndNameOf, isShortened, storedAs, type NacosService } from '../names.ts'
import { DEFAULT_CLUSTER, usualId, type Kept, type NacosInstance } from './instance.ts'
import { beatsOf, type Metadata } from './metadata.ts'

export interface NacosHost extends Omit<NacosInstance, 'cluster' | 'copyId'> {
  readonly clusterName: string
  readonly serviceName: string
  readonly instanceHeartBeatInterval: number
  readonly instanceHeartBeatTimeOut: number
  readonly ipDeleteTimeout: number
  readonly instanceIdGenerator: 'simple'
}

/** Returns the addresses of an instance of another protocol that the caller can reach. */
export type Offer = (instance: ShownInstance) => readonly string[]

/**
 * Metadata keys that are hidden from Nacos clients. Release 0.4.0 left `rollcall.enabled` in the
 * metadata after an update.
 */
const OWN_KEYS = [WEIGHT_KEY, CHECKS_METADATA_KEY, 'rollcall.enabled']

/**
 * Presents an instance as a Nacos host. Returns undefined for an instance of another protocol that
 * has no port to call.
 */
export function hostOf(
  service: NacosService,
  instance: ShownInstance,
  offer: Offer,
): NacosHost | undefined {
  const { content } = instance.record
  const isOwn = protocolOf(content) === 'nacos'
  const place = hostAndPortOf(isOwn ? content.addresses : offer(instance))
  if (!place && !isOwn) return undefined
  const kept = keptOf(content.foreign)
  // Spring puts the address into a URL unchanged, so an IPv6 address needs brackets.
  const ip = isOwn ? (kept.ip ?? content.hostname) : inBrackets(place?.host ?? '')
  const spot = { ip, port: place?.port ?? 0, cluster: kept.cluster ?? DEFAULT_CLUSTER }
  const status = effectiveStatus(instance.record)
  const enabled = status !== 'out_of_service'
  const isWell =
    content.status === 'out_of_service' ? kept.healthy !== false : content.status === 'up'
  const metadata = withoutOwnKeys(content.metadata)
  const { intervalMs, ttlMs } = beatsOf(metadata)
  return {
    instanceId: kept.instanceId ?? usualId(service, spot),
    ip,
    port: spot.port,
    weight: exactWeightOf(content),
    healthy: enabled ? status === 'up' : isWell,
    enabled,
    ephemeral: content.persistence === null,
    clusterName: spot.cluster,
    serviceName: withNacosGroup(service),
    metadata:
      !isOwn && isSecureScheme(place?.scheme ?? '') ? { ...metadata, secure: 'true' } : metadata,
    instanceHeartBeatInterval: intervalMs,
    instanceHeartBeatTimeOut: ttlMs,
    ipDeleteTimeout: ttlMs,
    instanceIdGenerator: 'simple',
  }
}

/**
 * Returns the group and name of a stored service. Returns undefined for the registry's own
 * services, and for a name that no Nacos client can ask for.
 */
export function serviceAt(instances: Instances, key: ServiceKey): NacosService | undefined {
  if (isReserved(key.service)) return undefined
  let original = originalName(key.service)
  if (isShortened(key.service)) {
    const [first] = instances.snapshot(key).instances
    const { service } = keptOf(first?.record.content.foreign ?? '')
    if (service !== undefined && storedAs(service) === key.service) original = service
  }
  const named = groupAndNameOf(original)
  return named && { key: { env: key.env, service: key.service }, ...named }
}

/**
 * Decodes the Nacos fields that are stored in an instance's `foreign` fact. The result is empty for
 * an instance of another protocol.
 */
export function keptOf(foreign: string): Kept {
  const fields = foreignFields('nacos', foreign) ?? {}
  const kept: Kept = fields['healthy'] === false ? { healthy: false } : {}
  for (const name of ['cluster', 'previousCluster', 'instanceId', 'ip', 'service'] as const) {
    const value = fields[name]
    if (typeof value === 'string') kept[name] = value
  }
  return kept
}

function withoutOwnKeys(metadata: Metadata): Metadata {
  if (!OWN_KEYS.some((key) => key in metadata)) return metadata
  return Object.fromEntries(Object.entries(metadata).filter(([key]) => !OWN_KEYS.includes(key)))
}
