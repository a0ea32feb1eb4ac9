/**
 * The target group of an instance or a machine, in the format of Prometheus' `http_sd`.
 *
 * @module
 */

import {
  BRIDGES_METADATA_KEY,
  CONTAINER_METADATA_KEY,
  DISPLACED_METADATA_KEY,
  inBrackets,
  NETWORKS_METADATA_KEY,
  PORT_ROLE_METADATA_KEY,
  RESTART_METADATA_KEY,
  UNOFFERED_METADATA_KEY,
  type InstanceStatus,
  type Whereabouts,
} from '@rollcall/protocol'
import type { AnswerOf } from '@rollcall/protocol/api'
import type { ListenPlace } from '../../../operations/index.ts'

export type TargetGroup = AnswerOf<'GET /prometheus/targets'>['body'][number]
type Pairs = Readonly<Record<string, string>>

/** An instance or a machine, as it was when it was read. */
export interface Subject {
  readonly service: string
  readonly env: string
  readonly zone: string
  readonly id: string
  readonly status: InstanceStatus
  readonly facts: Whereabouts & { readonly version: string }
  /** The namespaces of the subject's machine, sorted. */
  readonly namespaces: readonly string[]
  /** For a machine: the properties of its resources. */
  readonly properties?: Pairs
}

const META = '__meta_rollcall_'
/** What agents tell the nodes. As labels, these would start new series at a deployment or an upgrade. */
const INTERNAL_KEYS: ReadonlySet<string> = new Set([
  BRIDGES_METADATA_KEY,
  CONTAINER_METADATA_KEY,
  DISPLACED_METADATA_KEY,
  NETWORKS_METADATA_KEY,
  PORT_ROLE_METADATA_KEY,
  RESTART_METADATA_KEY,
  UNOFFERED_METADATA_KEY,
])

/**
 * Returns the subject's target group, using its first HTTP or HTTPS address, or else its first
 * address. Returns undefined if there is no address or no port.
 */
export function targetGroupOf(
  subject: Subject,
  places: readonly ListenPlace[],
  givenPort: number | undefined,
): TargetGroup | undefined {
  const place = places.find((one) => /^https?$/i.test(one.scheme)) ?? places[0]
  const port = givenPort ?? place?.port
  if (!place || port === undefined) return undefined
  const { facts, namespaces, properties } = subject
  const { scheme, port: ownPort } = place
  const host = inBrackets(place.host)
  const labels: Record<string, string> = {
    __meta_rollcall_service: subject.service,
    __meta_rollcall_id: subject.id,
    __meta_rollcall_env: subject.env,
    __meta_rollcall_zone: subject.zone,
    __meta_rollcall_status: subject.status,
    __meta_rollcall_hostname: facts.hostname,
    __meta_rollcall_host: host,
    __meta_rollcall_scheme: scheme.toLowerCase(),
    __meta_rollcall_version: facts.version,
    __meta_rollcall_tags: joined(facts.tags),
    __meta_rollcall_namespace: namespaces[0] ?? '',
    __meta_rollcall_namespaces: joined(namespaces),
  }
  // The scheme of the address says nothing about another port.
  if (/^https$/i.test(scheme) && port === ownPort) labels['__scheme__'] = 'https'
  addPairs(labels, `${META}metadata_`, facts.metadata)
  if (properties) addPairs(labels, `${META}property_`, properties)
  return { targets: [`${host}:${port}`], labels }
}

/** Joins items with commas and adds a comma at both ends, so that `.*,NAME,.*` matches any item. */
function joined(items: readonly string[]): string {
  return items.length === 0 ? '' : `,${items.join(',')},`
}

/**
 * Adds a label for each pair. Keys such as `a.b` and `a_b` map to the same label; the key that is
 * already a valid label wins, or else the key that sorts first.
 */
function addPairs(labels: Record<string, string>, prefix: string, pairs: Pairs): void {
  for (const key of Object.keys(pairs).sort()) {
    if (INTERNAL_KEYS.has(key)) continue
    const name = key.replaceAll(/\W/g, '_')
    if (name === key || !(prefix + name in labels)) labels[prefix + name] = pairs[key] ?? ''
  }
}
