/**
 * Tracks which nodes of the zone can call machines. Each such node announces this in the metadata
 * of its own instance, so a node of an earlier release is never included.
 *
 * @module
 */

import { Listeners } from '@rollcall/runtime'
import type { Catalog } from '../../catalog/index.ts'
import type { ClusterStatus, InstancePlane, MemberStatus } from '../../instances/index.ts'

export interface CallingNodesOptions {
  readonly instances: Pick<InstancePlane, 'place' | 'metadataOfNode'>
  readonly catalog: Pick<Catalog, 'status' | 'readNow'>
  readonly cluster: {
    readonly hasOthers: boolean
    status(): Pick<ClusterStatus, 'minority' | 'alive' | 'members'>
    members(): readonly Pick<MemberStatus, 'id' | 'state' | 'lastHeardMs'>[]
  }
  /** The host name of this machine. */
  readonly machine: string
}

/**
 * How long the catalog view may lag before the node counts as stale. It is longer than an etcd
 * election, so that an election does not move work between nodes.
 */
const STALE_AFTER_MS = 10_000
/** After this long without a message, a member has missed two heartbeats. */
const QUIET_AFTER_MS = 2_200

export class CallingNodes {
  readonly metadataChanges = new Listeners()
  readonly #options: CallingNodesOptions
  #self: CallingNode
  #live: readonly CallingNode[]
  #hasView = true
  #isCutOff = false
  #hasQuietMember = false

  constructor(options: CallingNodesOptions) {
    this.#options = options
    this.#self = { id: options.instances.place.node, machine: options.machine, isStale: false }
    this.#live = [this.#self]
  }

  /** The live calling nodes, including this node, as of the last `look`. */
  get live(): readonly CallingNode[] {
    return this.#live
  }

  /** Whether this node heard fewer than half of the members at the last `look`. */
  get isCutOff(): boolean {
    return this.#isCutOff
  }

  /** Whether a member was silent at the last `look`, but not yet for long enough to be lost. */
  get hasQuietMember(): boolean {
    return this.#hasQuietMember
  }

  /**
   * Whether each node of the cluster has its own catalog. If so, this node does all of its work
   * itself.
   */
  get areSeparate(): boolean {
    const { cluster, catalog } = this.#options
    return cluster.hasOthers && catalog.status().engine !== 'etcd'
  }

  /**
   * The metadata that this node publishes in its own instance. It is empty while the node has no
   * view of the catalog, because the node then does not know its work.
   */
  get metadata(): Readonly<Record<string, string>> {
    const { machine, isStale } = this.#self
    return this.#hasView ? { calls: isStale ? 'stale' : 'current', machine } : {}
  }

  /** Refreshes the state from the cluster and the catalog. Returns whether `live` has changed. */
  look(): boolean {
    const { catalog, cluster } = this.#options
    const point = catalog.readNow()
    const isStale = !point || (point.staleMs ?? 0) > STALE_AFTER_MS
    if (isStale !== this.#self.isStale || (point !== undefined) !== this.#hasView) {
      this.#hasView = point !== undefined
      this.#self = { ...this.#self, isStale }
      this.metadataChanges.notify()
    }
    const status = cluster.status()
    // Also count the members here: the instance plane sets `minority` one tick after it has lost
    // them.
    this.#isCutOff = status.minority || 2 * status.alive < status.members
    const members = this.areSeparate ? [] : cluster.members()
    const others = members.filter(({ id, state }) => state === 'alive' && id !== this.#self.id)
    this.#hasQuietMember = others.some(({ lastHeardMs = 0 }) => lastHeardMs > QUIET_AFTER_MS)
    const before = this.#live
    this.#live = [this.#self, ...others.flatMap(({ id }) => this.#announced(id))]
    return JSON.stringify(before) !== JSON.stringify(this.#live)
  }

  #announced(id: string): CallingNode[] {
    const { calls, machine = '' } = this.#options.instances.metadataOfNode(id)
    return calls === undefined ? [] : [{ id, machine, isStale: calls === 'stale' }]
  }
}

/** A live node that can call machines. */
export interface CallingNode {
  readonly id: string
  /** The host name of its machine. */
  readonly machine: string
  /** Whether its view of the catalog may lack recent changes. */
  readonly isStale: boolean
}

/**
 * Returns the ids of the nodes in the order in which they take the work for `key`.
 *
 * It divides work among nodes by rendezvous hashing (Thaler and Ravishankar, 1998). Nodes that see the
 * same members agree without a message, and only the work of a node that comes or goes moves.
 * All releases in a cluster must use the same hash.
 */
export function rankFor(key: string, nodes: readonly CallingNode[]): readonly string[] {
  const ofKey = hash(key, 0x81_1c_9d_c5)
  return nodes
    .map(({ id, isStale }) => ({ id, isStale, score: hash(id, ofKey) }))
    .sort(
      (a, b) =>
        Number(a.isStale) - Number(b.isStale) || b.score - a.score || (a.id < b.id ? -1 : 1),
    )
    .map(({ id }) => id)
}

/** FNV-1a with a final mixing step, because names often differ only in their last character. */
function hash(text: string, seed: number): number {
  let sum = seed
  for (let at = 0; at < text.length; at += 1) {
    sum = Math.imul(sum ^ text.charCodeAt(at), 0x01_00_01_93)
  }
  sum = Math.imul(sum ^ (sum >>> 16), 0x85_eb_ca_6b)
  sum = Math.imul(sum ^ (sum >>> 13), 0xc2_b2_ae_35)
  return (sum ^ (sum >>> 16)) >>> 0
}
