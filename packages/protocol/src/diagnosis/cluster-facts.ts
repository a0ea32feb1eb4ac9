/**
 * Combines the reports of one cluster into facts about each node and each connection.
 *
 * @module
 */

import type { LinkState, NodeObservations, ObservedPeer } from '../cluster/observations.ts'
import { sortedSet } from './phrases.ts'

/** The last attempt of one node to connect to a port of another node. */
export interface Link extends LinkState {
  readonly from: string
  readonly to: string
  readonly port: 'http' | 'raft'
}

/** What one node has observed of another. */
export interface Sighting extends ObservedPeer {
  readonly by: string
}

/** What the collector of the reports, such as the command, knows of the nodes without a report. */
export interface FurtherNodes {
  readonly answering: readonly string[]
  readonly listening: readonly string[]
}

/** Returns the `host:port` of a node's URL. */
export function addressOf(url: string): string {
  return url.replace(/^https?:\/\//, '')
}

export class ClusterFacts {
  readonly reports: readonly NodeObservations[]
  /** The ids of the reporting nodes, and of all nodes that they know. */
  readonly nodes: readonly string[]
  readonly sightings: readonly Sighting[]
  readonly links: readonly Link[]
  /** The nodes that have answered the collector of the reports or any node. */
  readonly running: readonly string[]
  readonly voters: readonly string[]
  /** The nodes whose port accepts connections from the collector or a node, but sends no answer. */
  readonly listening: readonly string[]

  constructor(reports: readonly NodeObservations[], { answering, listening }: FurtherNodes) {
    this.reports = reports
    this.sightings = reports.flatMap(({ node, peers }) =>
      peers.map((peer) => ({ ...peer, by: node })),
    )
    this.links = this.sightings.flatMap(linksOf)
    this.nodes = sortedSet([
      ...reports.map(({ node }) => node),
      ...this.sightings.map(({ id }) => id),
    ])
    this.running = this.nodes.filter((id) => answering.includes(id) || this.#showsLife(id))
    const mute = this.links.filter(({ outcome }) => outcome === 'no_answer').map(({ to }) => to)
    this.listening = [...listening, ...mute]
    // A node that is cut off may have an outdated list.
    const informed = reports.filter(({ catalog }) => catalog.problem === undefined)
    const knowing = informed.length > 0 ? informed : reports
    this.voters = sortedSet(knowing.flatMap(({ catalog }) => catalog.voters))
  }

  reportOf(id: string): NodeObservations | undefined {
    return this.reports.find(({ node }) => node === id)
  }

  linkOf(from: string, to: string, port: Link['port']): Link | undefined {
    return this.links.find((link) => link.from === from && link.to === to && link.port === port)
  }

  /** Whether `by` lacks the heartbeats of the node `id`. */
  misses(by: string, id: string): boolean {
    return this.sightings.some((one) => one.by === by && one.id === id && one.state === 'unheard')
  }

  /**
   * Returns for how long two nodes have both been running, as far as that is known. The reports are
   * from different moments, so one may say that a node is stopped while another has reached it.
   */
  bothUpMs(by: string, id: string): number {
    const isStopped = this.sightings.some((one) => one.id === id && one.state === 'stopped')
    const upMs = this.reportOf(id)?.upMs ?? (isStopped ? 0 : Number.POSITIVE_INFINITY)
    return Math.min(upMs, this.reportOf(by)?.upMs ?? upMs)
  }

  /**
   * Whether a node has found that the node `id` runs with another secret, site or catalog. A node with
   * another secret does not reveal its id, so it may be any node whose address is unknown.
   */
  isMistaken(id: string): boolean {
    return this.reports.some(({ mistakes, peers }) => {
      const lacksAddress = peers.some((peer) => peer.id === id && peer.url === '')
      return mistakes.some((one) => (one.id === undefined ? lacksAddress : one.id === id))
    })
  }

  /** Whether a node reports that its member takes part in the catalog, and has all writes. */
  hasCopy(id: string): boolean {
    const report = this.reportOf(id)
    if (report?.catalog.member !== 'running' || report.catalog.problem !== undefined) return false
    return report.unready.every(({ part }) => part !== 'member')
  }

  #showsLife(id: string): boolean {
    if (this.reportOf(id) || this.isMistaken(id)) return true
    if (this.sightings.some((one) => one.id === id && one.state === 'heard')) return true
    return this.links.some(({ to, outcome }) => to === id && outcome === 'reached')
  }
}

function linksOf(sighting: Sighting): Link[] {
  return (['http', 'raft'] as const).flatMap((port) => {
    const state = sighting[port]
    return state ? { ...state, from: sighting.by, to: sighting.id, port } : []
  })
}
