/**
 * The rows and columns of each table of figures in the manual.
 *
 * @module
 */

import type { Benchmark } from './benchmarks.ts'
import { CONSUL, ETCD, EUREKA, RNACOS, type Peer } from './peers.ts'
import type { Source } from './series.ts'

type TableRow = readonly [label: string, ...cells: Source[]]

export interface Table {
  readonly head: readonly string[]
  readonly rows: readonly TableRow[]
}

const NATIVE: Table = {
  head: ['', 'Rollcall', "Node.js's own HTTP server, with a fixed answer"],
  rows: [
    besideNode('read a service', 'read a service, SDK', 'node:http'),
    besideNode('heartbeat', 'renew, SDK', 'node:http'),
    besideNode('new registration', 'new registration, SDK', 'node:http'),
    besideNode('read a service over TLS', 'read a service, SDK, over TLS', 'node:https'),
    besideNode('heartbeat over TLS', 'renew, SDK, over TLS', 'node:https'),
  ],
}

const WAITING: Table = {
  head: ['for the node at which clients wait', '1,000 waiting clients', '10,000'],
  rows: [
    row('additional peak memory', 'sizing', [
      '1000 waiting clients: further peak memory of the node',
      '10000 waiting clients: further peak memory of the node',
    ]),
  ],
}

const MILLION_STEPS: Table = {
  head: ['until all instances are there', 'takes', 'longest wait of a heartbeat at any node'],
  rows: [
    row('bulk registration at full speed, at all three nodes', 'million', [
      '1000000: registered in bulk, until all nodes have all',
      '1000000: longest wait of a heartbeat during the registration',
    ]),
    row('a killed node that was down for 35 s, while 1 % of the instances changed', 'million', [
      '1000000: a killed node has all instances again',
      '1000000: longest wait of a heartbeat during the restart',
    ]),
    row('a node with an empty data folder, while the clients of its predecessor move', 'million', [
      '1000000: a node with an empty folder has all instances',
      '1000000: longest wait of a heartbeat during the replacement',
    ]),
  ],
}

const MILLION_SIZES: Table = {
  head: ['with a million instances', ''],
  rows: [
    row('live heap of one instance', 'million', ['1000000: live memory per instance']),
    row('resident memory of the restarted node', 'million', ['1000000: its resident memory']),
    row('data that the restarted node receives', 'million', [
      '1000000: data that the restarted node has received',
    ]),
    row('data that the empty node receives', 'million', [
      '1000000: data that the empty node has received',
    ]),
    row('running instances that a ready node hid, evicted or lacked', 'million', [
      '1000000: instances hidden, evicted or missing at a ready node',
    ]),
  ],
}

const LISTS: Table = {
  head: ['longest delay of a heartbeat during', '100,000 instances', '1 million'],
  rows: [
    listRow("the dashboard's overview", 'native-overview: `GET /registry/v1/overview`'),
    listRow('the Prometheus targets', 'native-prometheus: `GET /registry/v1/prometheus/targets`'),
    listRow("bilibili's `fetch/all`", 'other-bilibili-all: `GET /discovery/fetch/all`'),
    listRow("Consul's `catalog/services`", 'consul-services-all: `GET /v1/catalog/services`'),
    listRow("Eureka's `apps`", 'eureka-apps: `GET /eureka/apps/`'),
  ],
}

const FEATURES: Table = {
  head: ['', 'cost'],
  rows: [
    row('an empty node: resident memory', 'native', ['resident memory of an empty node']),
    row('10,000 HTTP checks every 10 s, of which a tenth hang: cores', 'checks', [
      '10000 HTTP checks every 10 s, of which a tenth hang: share of a core',
    ]),
    row('the same: longest delay of a check that does not hang', 'checks', [
      'longest delay of a check whose target answers',
    ]),
  ],
}

/** The tables by the names in their markers. */
export const TABLES: Readonly<Record<string, Table>> = {
  consul: peerTable(CONSUL),
  eureka: peerTable(EUREKA),
  nacos: peerTable(RNACOS),
  etcd: peerTable(ETCD),
  native: NATIVE,
  sizing: {
    head: ['for each node', '10,000 instances and 10,000 keys', '100,000 of each'],
    rows: sizingRows('instances and as many keys of 256 bytes'),
  },
  'consul-sizing': {
    head: ['for each node, with Consul clients', '10,000 registrations', '100,000'],
    rows: sizingRows('registrations of Consul'),
  },
  waiting: WAITING,
  'million-steps': MILLION_STEPS,
  'million-sizes': MILLION_SIZES,
  lists: LISTS,
  features: FEATURES,
}

function row(label: string, benchmark: Benchmark, measures: readonly string[]): TableRow {
  return [label, ...measures.map((measure) => ({ benchmark, measure }))]
}

function peerTable({ server, title, rows }: Peer): Table {
  return {
    head: ['', 'Rollcall', title],
    rows: rows.map(([label, benchmark, measure]) => [
      label,
      { benchmark, measure },
      { benchmark, measure, server },
    ]),
  }
}

function besideNode(label: string, measure: string, server: string): TableRow {
  return [label, { benchmark: 'native', measure }, { benchmark: 'native', measure, server }]
}

function listRow(label: string, measure: string): TableRow {
  return [label, { benchmark: 'lists', measure }, { benchmark: 'million-lists', measure }]
}

function sizingRows(content: string): TableRow[] {
  return ['peak memory of the node', 'peak memory of its etcd', 'data folder', 'backup'].map(
    (size) => row(size, 'sizing', [`10000 ${content}: ${size}`, `100000 ${content}: ${size}`]),
  )
}
