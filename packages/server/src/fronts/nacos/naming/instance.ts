/**
 * Translates an instance that a client of Nacos registers into its id and facts. `host.ts` has the
 * way back.
 *
 * @module
 */

import { isIPv6 } from 'node:net'
import {
  HOST_NAME,
  inBrackets,
  LIMITS,
  nacosServiceName,
  PORT_MAX,
  withNacosGroup,
  type InstanceStatus,
} from '@rollcall/protocol'
import { foreignFact, weighted, type InstanceRef } from '../../../operations/index.ts'
import { isShortened, storedAs, type NacosService } from '../names.ts'
import { fault, flagIn, numberIn, objectIn, textIn } from '../values.ts'
import { beatsOf, metadataIn, weightIn, type Metadata } from './metadata.ts'

export const DEFAULT_CLUSTER = 'DEFAULT'

/** Where an instance of a service is. Only in a batch of gRPC can two differ in the cluster alone. */
export interface Spot {
  readonly ip: string
  readonly port: number
  readonly cluster: string
  /** The id of a copy of `rollcall mirror`, which must not share one with a real registration. */
  readonly copyId?: string
}

export interface NacosInstance extends Spot {
  readonly weight: number
  readonly healthy: boolean
  readonly enabled: boolean
  readonly ephemeral: boolean
  readonly metadata: Metadata
  /** Empty unless the client has chosen one. */
  readonly instanceId: string
}

/** The fields of the fact `foreign`. Each is absent if it follows from the other facts. */
export interface Kept {
  cluster?: string
  /** The cluster that the instance left in its last move. See `moves.ts`. */
  previousCluster?: string
  instanceId?: string
  /** An IPv6 address in brackets. */
  ip?: string
  /** The original of a shortened name. */
  service?: string
  /** Set if a disabled instance is also unhealthy. */
  healthy?: false
}

export interface NacosFacts {
  readonly hostname: string
  readonly addresses: string[]
  readonly weight: number
  readonly status: InstanceStatus
  readonly metadata: Metadata
  readonly ttlMs: number
  readonly foreign: string
}

const CLUSTER_MAX_LENGTH = 64
const ID_MAX_LENGTH = 1_024
const SCHEME = /^[a-z][a-z0-9+.-]{0,31}$/

/** Takes the fields `ip`, `port` and `clusterName`. Throws `invalid_argument`. */
export function spotIn(sent: Readonly<Record<string, unknown>>): Spot {
  const ip = textIn('ip', sent['ip'], LIMITS.hostnameMaxLength)
  const port = numberIn('port', sent['port'])
  const cluster = textIn('clusterName', sent['clusterName'], CLUSTER_MAX_LENGTH) || DEFAULT_CLUSTER
  if (!HOST_NAME.test(ip) && (!isIPv6(bare(ip)) || ip.includes('%'))) {
    throw fault('ip', 'must be an IP address or a host name')
  }
  if (port === undefined || !Number.isInteger(port) || port < 0 || port > PORT_MAX) {
    throw fault('port', `must be a whole number from 0 to ${PORT_MAX}`)
  }
  if (cluster.includes(',')) throw fault('clusterName', 'must not contain a comma')
  return { ip, port, cluster }
}

/** Throws `invalid_argument`. */
export function instanceIn(value: unknown): NacosInstance {
  const sent = objectIn('instance', value)
  const { ip, port, cluster } = spotIn(sent)
  return {
    ip,
    port,
    cluster,
    weight: weightIn(sent['weight']) ?? 1,
    healthy: flagIn('healthy', sent['healthy']) ?? true,
    enabled: flagIn('enabled', sent['enabled']) ?? true,
    ephemeral: flagIn('ephemeral', sent['ephemeral']) ?? true,
    metadata: metadataIn(sent['metadata']),
    instanceId: textIn('instanceId', sent['instanceId'], ID_MAX_LENGTH),
  }
}

export function refOf({ key: { env, service } }: NacosService, spot: Spot): InstanceRef {
  const address = `${bare(spot.ip)}:${spot.port}`
  const id = spot.cluster === DEFAULT_CLUSTER ? address : `${address}/${spot.cluster}`
  return { env, service, id: storedAs(spot.copyId ?? id) }
}

/** The ttl is that for a client which sends heartbeats. */
export function nacosFactsOf(
  service: NacosService,
  instance: NacosInstance,
  previousCluster?: string,
): NacosFacts {
  const { ip, port, weight, metadata, enabled, healthy } = instance
  const hostname = bare(ip)
  return {
    hostname,
    addresses: port === 0 ? [] : [`${schemeOf(metadata)}://${inBrackets(hostname)}:${port}`],
    ...weighted(weight, metadata),
    status: enabled ? (healthy ? 'up' : 'down') : 'out_of_service',
    ttlMs: beatsOf(metadata).ttlMs,
    foreign: foreignOf(service, instance, previousCluster),
  }
}

/** Returns the id that Nacos gives an instance. */
export function usualId(service: NacosService, { ip, port, cluster }: Spot): string {
  return `${ip}#${port}#${cluster}#${withNacosGroup(service)}`
}

/** Takes an IPv6 address out of its brackets. */
export function bare(ip: string): string {
  return ip.startsWith('[') && ip.endsWith(']') ? ip.slice(1, -1) : ip
}

/** Spring states `secure`, and Dubbo `protocol`. */
function schemeOf({ secure, protocol = '' }: Metadata): string {
  if (secure?.toLowerCase() === 'true') return 'https'
  return SCHEME.test(protocol) ? protocol : 'http'
}

function foreignOf(
  service: NacosService,
  instance: NacosInstance,
  previousCluster: string | undefined,
): string {
  const { ip, cluster, instanceId, enabled, healthy } = instance
  const kept: Kept = {}
  if (cluster !== DEFAULT_CLUSTER) kept.cluster = cluster
  if (previousCluster !== undefined) kept.previousCluster = previousCluster
  if (instanceId !== '' && instanceId !== usualId(service, instance)) kept.instanceId = instanceId
  if (ip !== bare(ip)) kept.ip = ip
  if (isShortened(service.key.service)) kept.service = nacosServiceName(service)
  if (!enabled && !healthy) kept.healthy = false
  return Object.keys(kept).length === 0 ? '' : foreignFact('nacos', kept)
}
