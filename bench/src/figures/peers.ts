/**
 * The comparisons with other servers. The tables, the chart and the README all show these rows.
 *
 * @module
 */

import type { Benchmark } from './benchmarks.ts'

type PeerRow = readonly [label: string, benchmark: Benchmark, measure: string]

export interface Peer {
  /** The name in the benchmark's rows. */
  readonly server: string
  readonly title: string
  readonly rows: readonly PeerRow[]
}

const READ = 'read a service'
const HEARTBEAT = 'heartbeat'
const REGISTER = 'new registration'
/** The labels that every registry has, and that the README shows. */
export const MAIN_CALLS: readonly string[] = [READ, HEARTBEAT, REGISTER]

const DEPLOYMENT = 'p99 of 500 reads a second, while 1000 instances are replaced'
const CONSUL_STORM = 'consul, 1000 applications'
const NACOS_STORM = 'nacos, 3000 applications'

export const CONSUL: Peer = {
  server: 'Consul',
  title: 'Consul 1.7.3',
  rows: [
    [READ, 'consul', '`health/service`'],
    [HEARTBEAT, 'consul', '`agent/check/pass`'],
    [REGISTER, 'consul', 'new registration with `catalog/register`'],
    ['read a key', 'consul', 'a key'],
    ['DNS query for addresses', 'dns', 'A and AAAA'],
    ['p99 of reads during a deployment', 'consul', DEPLOYMENT],
    [
      'a change reaches 2,000 waiting clients',
      'consul-storm',
      'consul: 2000 waiters have a change of a service of 100 instances',
    ],
    ['a storm of 1,000 applications', 'consul-storm', `${CONSUL_STORM}: all have started after`],
    [
      'longest wait of a heartbeat in a storm',
      'consul-storm',
      `${CONSUL_STORM}: longest wait of a heartbeat on a new connection`,
    ],
    ['resident memory', 'consul', 'resident memory with 10000 of `/v1/catalog/register`'],
    [
      'resident memory just after registrations one at a time',
      'consul',
      'resident memory just after 10000 registrations, one at a time',
    ],
  ],
}

export const EUREKA: Peer = {
  server: 'Eureka',
  title: 'Eureka',
  rows: [
    [READ, 'eureka', 'one application'],
    [HEARTBEAT, 'eureka', 'renew'],
    [REGISTER, 'eureka', 'new registration'],
    ['p99 of reads during a deployment', 'eureka', DEPLOYMENT],
    ['resident memory', 'eureka', 'resident memory after the renewals and reads'],
  ],
}

export const RNACOS: Peer = {
  server: 'r-nacos 0.8.8',
  title: 'r-nacos 0.8.8',
  rows: [
    [READ, 'nacos', 'query by HTTP'],
    [HEARTBEAT, 'nacos', 'heartbeat by HTTP'],
    [REGISTER, 'nacos', 'new registration by HTTP'],
    ['read a service by gRPC', 'nacos', 'query by gRPC'],
    ['new registration by gRPC', 'nacos', 'new registration by gRPC'],
    ['a storm of 3,000 gRPC applications', 'nacos-storm', `${NACOS_STORM}: all have started after`],
    [
      'that storm, if the server may use both cores',
      'nacos-storm',
      `${NACOS_STORM}, all cores: all have started after`,
    ],
    [
      'longest wait of a gRPC heartbeat in a storm',
      'nacos-storm',
      `${NACOS_STORM}: longest wait of a heartbeat on a new connection`,
    ],
    [
      'longest wait of an HTTP probe in a storm',
      'nacos-storm',
      `${NACOS_STORM}: longest wait of a probe on a new connection`,
    ],
  ],
}

export const ETCD: Peer = {
  server: 'etcd',
  title: 'etcd alone',
  rows: [
    ['durable write', 'etcd', 'durable put of 256 bytes, 64 writers, against a client on Node'],
    ['linearizable read', 'etcd', 'linearizable get of 256 bytes, 64 readers, against h2load'],
    [
      'pause in writes when the leader is killed',
      'etcd',
      'gap in writes when the leader of etcd is killed, the worst of 1',
    ],
  ],
}

export const REGISTRIES: readonly Peer[] = [CONSUL, EUREKA, RNACOS]
