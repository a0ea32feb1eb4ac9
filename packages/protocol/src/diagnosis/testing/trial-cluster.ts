/**
 * The reports of a healthy cluster, and the changes that each fault makes to them.
 *
 * @module
 */

import type { LinkOutcome, NodeObservations, ObservedPeer } from '../../cluster/observations.ts'
import { conclude, type Evidence } from '../conclude.ts'

export const HOUR_MS = 3_600_000
const PORTS = { http: 7070, raft: 7071 } as const
type Port = keyof typeof PORTS

export class TrialCluster {
  readonly reports: NodeObservations[]

  constructor(ids: readonly string[] = ['n1', 'n2', 'n3']) {
    this.reports = ids.map((id) => healthy(id, ids))
  }

  at(id: string): NodeObservations {
    const report = this.reports.find(({ node }) => node === id)
    if (!report) throw new Error(`${id} has no report.`)
    return report
  }

  peer(by: string, id: string): ObservedPeer {
    const peer = this.at(by).peers.find((one) => one.id === id)
    if (!peer) throw new Error(`${by} does not know ${id}.`)
    return peer
  }

  /** Fails new connections. `path` is written `n1,n2>n3`. */
  block(
    path: string,
    port: Port,
    failure: { outcome?: LinkOutcome; forMs?: number; reason?: string } = {},
  ): this {
    const [sources = [], targets = []] = path.split('>').map((side) => side.split(','))
    for (const from of sources) {
      for (const to of targets) {
        const address = `${to}:${PORTS[port]}`
        this.peer(from, to)[port] = { address, outcome: 'timed_out', forMs: 60_000, ...failure }
      }
    }
    return this
  }

  /** The node `by` receives no heartbeats from these nodes. */
  miss(by: string, ...ids: string[]): this {
    for (const id of ids) Object.assign(this.peer(by, id), { state: 'unheard', lagMs: 60_000 })
    return this
  }

  kill(id: string, outcome: LinkOutcome = 'refused'): this {
    this.omit(id)
    for (const { node } of this.reports) {
      this.miss(node, id).block(`${node}>${id}`, 'http', { outcome })
      if (this.peer(node, id).raft) this.block(`${node}>${id}`, 'raft', { outcome })
    }
    return this
  }

  stop(id: string): this {
    this.kill(id)
    for (const { node } of this.reports) this.peer(node, id).state = 'stopped'
    return this
  }

  /** Cuts a node off in both directions, on both ports. */
  isolate(id: string): this {
    for (const { node } of this.reports.filter((one) => one.node !== id)) {
      this.miss(node, id).miss(id, node)
      for (const port of ['http', 'raft'] as const)
        this.block(`${node}>${id}`, port).block(`${id}>${node}`, port)
    }
    return this.loseCatalog(id)
  }

  loseCatalog(id: string): this {
    this.at(id).catalog.problem = 'The catalog is stale: run "rollcall members recover".'
    return this.unjoin(id)
  }

  unjoin(id: string, forMs = 60_000): this {
    this.at(id).unready = [{ part: 'member', reason: 'It has not joined.', forMs }]
    return this
  }

  /** Removes the members, as for nodes with only `--peers`. */
  withoutMembers(): this {
    for (const report of this.reports) {
      report.catalog = { engine: 'lmdb', voters: [] }
      for (const peer of report.peers) delete peer.raft
    }
    return this
  }

  set(id: string, key: string, value: string): this {
    Object.assign(this.at(id).options.find((one) => one.key === key) ?? {}, { value })
    return this
  }

  /** Leaves out the reports of these nodes, as if they could not be collected. */
  omit(...ids: string[]): this {
    for (const id of ids) this.reports.splice(this.reports.indexOf(this.at(id)), 1)
    return this
  }

  /** Returns each risk as `CHECK+AFFECTED NODES: MESSAGE`, and the notes. */
  conclude(further: Partial<Evidence> = {}) {
    const { risks, notes } = conclude({ observations: this.reports, ...further })
    const lines = risks.map(({ check, affects, nodes, message }) => {
      return `${[[check, ...affects].join('+'), ...nodes].join(' ')}: ${message}`
    })
    return { risks: lines, notes }
  }
}

export const CLEAN = { risks: [], notes: [] }

function healthy(node: string, ids: readonly string[]): NodeObservations {
  const reached = (id: string, port: Port) =>
    ({ address: `${id}:${PORTS[port]}`, outcome: 'reached', forMs: HOUR_MS }) as const
  return {
    node,
    zone: 'default',
    url: `https://${node}:7070`,
    startedAt: 0,
    upMs: HOUR_MS,
    kernel: node,
    checks: ['disk', 'peers'],
    risks: [],
    notes: [],
    seeds: [],
    peers: ids
      .filter((id) => id !== node)
      .map((id) => ({
        id,
        url: `https://${id}:7070`,
        state: 'heard',
        http: reached(id, 'http'),
        raft: reached(id, 'raft'),
        lagMs: 0,
        clockOffsetMs: 0,
      })),
    mistakes: [],
    unready: [],
    catalog: {
      engine: 'etcd',
      token: ids.join(),
      voters: [...ids],
      leader: 'n1',
      member: 'running',
    },
    instances: { count: 40, max: 1_000, unchangedForMs: HOUR_MS },
    options: [
      { key: 'env', value: '"default"', agreement: 'must' },
      { key: 'dns', value: 'set', agreement: 'must' },
      { key: 'limits.instancesMax', value: '1000', agreement: 'must' },
      { key: 'dnsTtl', value: '0', agreement: 'should' },
    ],
    backups: { everyMs: 6 * HOUR_MS, newestAgeMs: HOUR_MS },
    refusedClients: [],
  }
}
