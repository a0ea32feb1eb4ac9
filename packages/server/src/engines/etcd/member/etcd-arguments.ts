/**
 * The command-line arguments of the etcd that a node runs.
 *
 * @module
 */

import { join } from 'node:path'
import { METRICS_NAME, PEER_NAME, PRIVATE_NAME } from './client-socket.ts'
import { catchUpEntriesOf, SNAPSHOT_ENTRIES, type MemberMemory } from './memory-settings.ts'
import { isFrom } from './releases.ts'
import type { ClusterVersions } from './version-step.ts'

export const COPY_SNAPSHOT_ENTRIES = 100

/** How a member starts. etcd ignores the initial cluster settings if its folder contains data. */
export type MemberStart =
  /** The first member of a new cluster. The token is random, and all later members use it. */
  | { readonly kind: 'found'; readonly token: string }
  /** Like `found`, with a copy of another cluster's database. It takes a snapshot after few entries. */
  | { readonly kind: 'copy'; readonly token: string }
  /**
   * A learner that the cluster has already added. `initialCluster` lists all members, including
   * this member.
   */
  | {
      readonly kind: 'join'
      readonly token: string
      readonly initialCluster: readonly InitialMember[]
      /** The versions of the cluster, for which the program is chosen. */
      readonly versions?: ClusterVersions
    }
  /** A member with data. */
  | { readonly kind: 'restart' }
  /** A member with data that continues without the others. */
  | { readonly kind: 'recover' }

export interface InitialMember {
  readonly name: string
  /** One of the member's URLs. A member with several URLs is listed once for each. */
  readonly url: string
}

export interface EtcdSettings {
  readonly name: string
  /** The folder of the member. */
  readonly folder: string
  /** `HOST:PORT` of the raft port. The host must be an address or `localhost`. */
  readonly listen: string
  /** `HOST:PORT` at which other members reach it. */
  readonly advertise: string
  readonly hasTls: boolean
  readonly quotaBytes: number
  readonly version: string
  /** If absent, the member's memory is not limited. */
  readonly memory?: MemberMemory
}

/** The files of a member, below its folder. */
export const FILES = {
  data: 'etcd',
  database: join('etcd', 'member', 'snap', 'db'),
  wal: join('etcd', 'member', 'wal'),
  tls: { ca: 'peer-ca.pem', cert: 'peer-cert.pem', key: 'peer-key.pem' },
} as const

export function etcdArguments(settings: EtcdSettings, start: MemberStart): readonly string[] {
  const { name, folder, listen, advertise, hasTls, quotaBytes, memory, version } = settings
  const catchUpEntries = memory && catchUpEntriesOf(memory, version)
  const url = (raft: string) => `${hasTls ? 'https' : 'http'}://${raft}`
  const members = start.kind === 'join' ? start.initialCluster : [{ name, url: url(advertise) }]
  const options = {
    name,
    'data-dir': join(folder, FILES.data),
    'listen-peer-urls': `${url(listen)},unix://${PEER_NAME}`,
    'listen-metrics-urls': `unix://${METRICS_NAME}`,
    'initial-advertise-peer-urls': url(advertise),
    'initial-cluster': members.map((member) => `${member.name}=${member.url}`).join(','),
    'initial-cluster-state': start.kind === 'join' ? 'existing' : 'new',
    ...('token' in start && { 'initial-cluster-token': start.token }),
    ...(start.kind === 'recover' && { 'force-new-cluster': 'true' }),
    'listen-client-urls': `unix://${PRIVATE_NAME}`,
    'advertise-client-urls': `unix://${PRIVATE_NAME}`,
    // The gateway would connect to the socket by its original name, but the socket is renamed.
    'enable-grpc-gateway': 'false',
    'auto-compaction-mode': 'periodic',
    'auto-compaction-retention': '1h',
    'quota-backend-bytes': String(quotaBytes),
    'snapshot-count': String(start.kind === 'copy' ? COPY_SNAPSHOT_ENTRIES : SNAPSHOT_ENTRIES),
    ...(catchUpEntries && {
      [optionIn(version, 'snapshot-catchup-entries')]: String(catchUpEntries),
    }),
    // Later releases enable this by default. Without it, a member that rejoins deposes the leader.
    ...(!isFrom(version, '3.5') && { 'pre-vote': 'true' }),
    logger: 'zap',
    'log-outputs': 'stderr',
    'log-level': 'warn',
    ...(hasTls && tlsOptions(settings)),
  }
  return Object.entries(options).map(([option, value]) => `--${option}=${value}`)
}

/**
 * A certificate from the CA proves that a member belongs to the cluster. So the certificate need
 * not contain the address from which the member connects, which may be a NAT address.
 */
function tlsOptions({ folder, version }: EtcdSettings): Readonly<Record<string, string>> {
  return {
    'peer-trusted-ca-file': join(folder, FILES.tls.ca),
    'peer-cert-file': join(folder, FILES.tls.cert),
    'peer-key-file': join(folder, FILES.tls.key),
    'peer-client-cert-auth': 'true',
    [optionIn(version, 'peer-skip-client-san-verification')]: 'true',
  }
}

/** Returns the name of an option that was experimental before etcd 3.6. */
function optionIn(version: string, option: string): string {
  return isFrom(version, '3.6') ? option : `experimental-${option}`
}
