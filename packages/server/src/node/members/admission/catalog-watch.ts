/**
 * Compares the cluster of this node with those that other nodes report, and acts on the ruling of
 * `rivals.ts`.
 *
 * @module
 */

import type { Actor, ClockAndLog } from '@rollcall/runtime'
import type { ClusterMemory } from '../cluster-memory.ts'
import type { LocalMember } from '../local-member.ts'
import type { OtherNodes } from '../other-nodes.ts'
import type { ClusterRecord, RecordFile } from '../records.ts'
import { mayHaveData } from '../reports.ts'
import {
  isOfOtherCluster,
  judgeRivals,
  type OwnCluster,
  type RivalDecision,
} from './other-catalogs.ts'

const LOOK_EVERY_MS = 1_000

export interface CatalogWatchOptions extends ClockAndLog {
  readonly config: { readonly id: string }
  readonly cluster: RecordFile<ClusterRecord>
  readonly memory: ClusterMemory
  readonly neighbours: OtherNodes
  /** Undefined on a node without `--raft`. */
  readonly local: LocalMember | undefined
}

export class CatalogWatch implements Actor {
  readonly #options: CatalogWatchOptions
  /** The tokens of the clusters that have already been reported in the log. */
  readonly #warned = new Set<string>()
  #ruling: RivalDecision | undefined

  constructor(options: CatalogWatchOptions) {
    this.#options = options
  }

  /** Undefined while the catalog of this node is the valid one. */
  get ruling(): RivalDecision | undefined {
    return this.#ruling
  }

  /**
   * Compares the clusters until `signal` aborts, or until the node has changed to another cluster.
   */
  async run(signal: AbortSignal): Promise<void> {
    do await this.look()
    while (
      this.#ruling?.kind !== 'follow' &&
      (await this.#options.clock.sleep(LOOK_EVERY_MS, signal))
    )
  }

  async look(): Promise<void> {
    const { memory, neighbours, local, log } = this.#options
    const isCalm = memory.hasMajority && local?.hasLeader !== false && !this.#ruling
    if (!isCalm || neighbours.isOutdated) await neighbours.ask()
    const { own } = this
    const ruling = own && judgeRivals(own, neighbours.reports)
    if (ruling?.kind === 'superseded') await local?.keeper.supersede()
    if (ruling?.kind === 'follow') {
      neighbours.closeTunnels()
      await memory.adopt(ruling.by, local?.keeper.hasData === true)
      log.warn({ node: ruling.by.node }, 'this node starts again to join the catalog of the others')
    }
    this.#ruling = ruling
    if (!ruling) this.#warn()
  }

  /** The cluster of this node; undefined if it has none, or is changing to another one. */
  get own(): OwnCluster | undefined {
    const { config, cluster, memory, local } = this.#options
    const identity = cluster.value
    if (!identity || identity.hasStrayMember === true) return undefined
    const hasData = local?.keeper.hasData === true
    const data = hasData ? { recoveredAtMs: local.view.recoveredAt ?? 0 } : undefined
    const members = memory.members.map(({ name }) => name).filter((name) => name !== '')
    return { id: config.id, identity, members, data }
  }

  #warn(): void {
    const { cluster, neighbours, log } = this.#options
    const identity = cluster.value
    for (const other of neighbours.reports) {
      if (!identity || !isOfOtherCluster(other, { identity }) || !mayHaveData(other)) continue
      if (this.#warned.has(other.identity.token)) continue
      this.#warned.add(other.identity.token)
      const { node, address } = other
      const reason = `The node "${node}" has the catalog of another cluster. If it does not join this cluster by itself, "rollcall doctor" says what to do.`
      log.warn({ node, address, reason }, 'a peer is in another cluster')
    }
  }
}
