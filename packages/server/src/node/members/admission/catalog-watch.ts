/**
 * Compares the cluster of this node with those that other nodes report, and acts on the ruling of
 * `decideAdmission`.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { Actor, ClockAndLog } from '@rollcall/runtime'
import type { Config } from '../../../config/index.ts'
import type { ClusterMemory } from '../cluster-memory.ts'
import type { LocalMember } from '../local-member.ts'
import type { OtherNodes } from '../other-nodes.ts'
import type { ClusterRecord, RecordFile } from '../records.ts'
import { mayHaveData } from '../reports.ts'
import { decideAdmission } from './decide-admission.ts'
import { copiedFolder } from './duplicates.ts'
import { isOfOtherCluster, type AdmissionFacts, type Verdict } from './facts.ts'

const LOOK_EVERY_MS = 1_000

export interface CatalogWatchOptions extends ClockAndLog {
  readonly config: Pick<Config, 'id' | 'zone' | 'join' | 'peers'>
  /** The data folder of the node. */
  readonly folder: string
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
  readonly #startedAtMs: number
  #ruling: Verdict | undefined

  constructor(options: CatalogWatchOptions) {
    this.#options = options
    this.#startedAtMs = options.clock.wallMs()
  }

  /** Undefined while the catalog of this node is the valid one. */
  get ruling(): Verdict | undefined {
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
    const { facts } = this
    const ruling = facts && decideAdmission('running', facts)
    if (ruling?.kind === 'superseded') await local?.keeper.supersede()
    if (ruling?.kind === 'follow') {
      neighbours.closeTunnels()
      await memory.adopt(ruling.by, local?.keeper.hasData === true)
      log.warn({ node: ruling.by.node }, 'this node starts again to join the catalog of the others')
    }
    this.#ruling = ruling
    if (!ruling) this.#warn()
  }

  /**
   * Throws `invalid_argument` if the last `look` has found this node's member on another node. The
   * start check misses a node that starts at the same time, and a folder without `cluster.json`.
   */
  assertUnique(): void {
    const { folder, local, neighbours } = this.#options
    const verdict = copiedFolder({ folder, member: local?.view, nodes: neighbours.reports })
    if (verdict?.kind === 'refuse') throw invalidArgument(verdict.reason)
  }

  /** Undefined if this node has no cluster, or is changing to another one. */
  get facts(): AdmissionFacts | undefined {
    const { config, folder, cluster, memory, neighbours, local } = this.#options
    const identity = cluster.value
    if (!identity || identity.hasStrayMember === true) return undefined
    const hasData = local?.keeper.hasData === true
    const data = hasData ? { recoveredAtMs: local.view.recoveredAt ?? 0 } : undefined
    const members = memory.members.map(({ name }) => name).filter((name) => name !== '')
    return {
      own: { id: config.id, identity, members, data },
      member: local?.view,
      startedAtMs: this.#startedAtMs,
      hasMajority: memory.hasMajority,
      config,
      folder,
      remembered: identity.nodes,
      nodes: neighbours.reports,
      silent: [],
    }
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
