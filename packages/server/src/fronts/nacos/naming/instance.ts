/**
 * Translates an instance that a Nacos client registers into its id and facts. `host.ts` has the
 * reverse translation.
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

/**
 * The address and cluster of an instance. Two instances can differ in the cluster alone only within
 * a gRPC batch.
 */
export interface Spot {
  readonly ip: string
  readonly port: number
  readonly cluster: string
  /**
   * The id of a copy that `rollcall mirror` registers. A copy must not share its id with a real
   * registration.
   */
  readonly copyId?: string
}

export interface NacosInstance extends Spot {
  readonly weight: number
  readonly healthy: boolean
  readonly enabled: boolean
  readonly ephemeral: boolean
  readonly metadata: Metadata
  /** Empty unless the client has chosen an instance id. */
  readonly instanceId: string
}

/**
 * The Nacos fields that are stored in the `foreign` fact. A field is absent if it can be derived
 * from the other facts.
 */
export interface Kept {
  cluster?: string
  /** The cluster that the instance left in its last move. See `moves.ts`. */
  previousCluster?: string
  instanceId?: string
  /** The IP as the client sent it, if that was an IPv6 address in brackets. */
  ip?: string
  /** The original service name, if the stored name was shortened. */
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

/** Reads the fields `ip`, `port` and `clusterName`. Throws `invalid_argument`. */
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

/** Reads an instance from a request. Throws `invalid_argument`. */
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

/** Returns the facts of an instance. The ttl is the value for a client that sends heartbeats. */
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

/** Derives the scheme from the metadata: Spring sets `secure`, and Dubbo sets `protocol`. */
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
