/**
 * The other nodes, as the catalog of this node needs them: their addresses, and their last reports.
 *
 * @module
 */

import type { OwnMemberView } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { Config } from '../../config/index.ts'
import { formatEtcdId, isRunningAt, type EtcdMember } from '../../engines/etcd/index.ts'
import type { ClusterView } from '../../operations/cluster-view.ts'
import type { MemberStatus } from '../../instances/index.ts'
import type { NodeCertificate } from '../../security/index.ts'
import type { ClusterRecord, RecordFile } from './records.ts'
import { askNodes, type NodeReport, type Round } from './reports.ts'
import { misconfiguredNodes, type MisconfiguredNode } from './admission/misconfigured-nodes.ts'

/** While nothing is wrong, reports change when a node starts, and rarely otherwise. */
const ASK_AGAIN_AFTER_MS = 30_000
/** A silent node may return with a wrong secret or zone, which the instance plane does not report. */
const ASK_SILENT_AFTER_MS = 5_000

export interface OtherNodesOptions {
  readonly config: Pick<Config, 'id' | 'zone' | 'join' | 'peers'>
  readonly cluster: RecordFile<ClusterRecord>
  readonly certificate: NodeCertificate | undefined
  readonly clock: Clock
}

export class OtherNodes {
  /** The seeds to which this node must not connect before `StartCheck` has checked them. */
  readonly heldSeeds: Set<string> = new Set()
  readonly #options: OtherNodesOptions
  /**
   * The last report of each node, by node id. The report of a silent node is kept as long as that
   * node is a member.
   */
  readonly #reports = new Map<string, NodeReport>()
  /**
   * Addresses that have reached another node at least once. The address of a load balancer
   * sometimes reaches this node, but must not count as its own.
   */
  readonly #foreign = new Set<string>()
  #view: Pick<ClusterView, 'members'> | undefined
  #areTunnelsClosed = false
  #last: Round | undefined
  /**
   * The processes that were alive at the last round. Undefined if that round left a question open.
   */
  #settled: { readonly alive: string; readonly atMs: number } | undefined

  constructor(options: OtherNodesOptions) {
    this.#options = options
  }

  /** Call it when the instance plane runs, which needs `seeds` first. Until then, `others` is empty. */
  follow(view: Pick<ClusterView, 'members'>): void {
    this.#view = view
  }

  /** The addresses of nodes from which this node learns the others. */
  get seeds(): readonly string[] {
    const { config, cluster } = this.#options
    return [...new Set([...config.join, ...(cluster.value?.nodes ?? [])])]
  }

  /**
   * The other nodes of the instance plane, including lost and removed nodes whose address is known.
   */
  get others(): readonly MemberStatus[] {
    return (this.#view?.members() ?? []).filter(({ self, address }) => !self && address !== '')
  }

  get alive(): readonly MemberStatus[] {
    return this.others.filter(({ state }) => state === 'alive')
  }

  /**
   * The addresses at which to reach the catalog, in the order in which to try them. It is empty
   * until some node has accepted this node as a peer: if another node has the same id, writes from
   * this node would stop that node.
   */
  get tunnelAddresses(): readonly string[] {
    const alive = this.alive.map(({ address }) => address)
    return alive.length === 0 || this.#areTunnelsClosed
      ? []
      : [...new Set([...alive, ...this.seeds.filter((seed) => !this.heldSeeds.has(seed))])]
  }

  /**
   * Prevents new connections to any catalog, because the running engine must not reach the catalog
   * of another cluster.
   */
  closeTunnels(): void {
    this.#areTunnelsClosed = true
  }

  get reports(): readonly NodeReport[] {
    return [...this.#reports.values()]
  }

  /** The nodes that run but cannot work with this node, according to the last round. */
  get misconfigured(): readonly MisconfiguredNode[] {
    const { config, cluster } = this.#options
    const round = this.#last
    if (!round) return []
    return misconfiguredNodes({
      zone: config.zone,
      record: cluster.value,
      round,
      others: this.others,
    })
  }

  /** Whether a running node of the same cluster has a leader, according to its last report. */
  get isLeaderReported(): boolean {
    const token = this.#options.cluster.value?.token
    return this.alive.some(({ id }) => {
      const report = this.#reports.get(id)
      return report?.hasLeader === true && (token === undefined || report.identity?.token === token)
    })
  }

  /** The ids of the running nodes, except those that report that their member cannot run. */
  get withMembers(): readonly string[] {
    return this.alive.flatMap(({ id }) => {
      const { state = 'running' } = this.#reports.get(id)?.member ?? {}
      return state === 'running' || state === 'starting' ? id : []
    })
  }

  /** Whether a node has started or stopped since the last round, or its report may have changed. */
  get isOutdated(): boolean {
    const { alive, atMs = 0 } = this.#settled ?? {}
    const afterMs = this.#last?.silent.size === 0 ? ASK_AGAIN_AFTER_MS : ASK_SILENT_AFTER_MS
    const isOld = this.#options.clock.monotonicMs() - atMs > afterMs
    return isOld || alive !== this.#aliveText()
  }

  /** Asks all nodes that this node knows of. */
  async ask(): Promise<Round> {
    const { config, certificate, clock } = this.#options
    const alive = this.alive
    const before = this.#aliveText()
    const addresses = new Set([...this.seeds, ...config.peers, ...alive.map((one) => one.address)])
    const round = await askNodes([...addresses], { ...config, certificate })
    for (const address of addresses) {
      if (!round.own.includes(address) && !round.silent.has(address)) this.#foreign.add(address)
    }
    this.#last = round
    this.#forgetRemoved()
    for (const report of round.reports) this.#reports.set(report.node, report)
    const isOpen =
      round.reports.some(({ member }) => member?.state === 'empty' || member?.copy !== undefined) ||
      round.reports.some(
        ({ identity, member }) => member !== undefined && identity === undefined,
      ) ||
      alive.some(({ id }) => !round.reports.some(({ node }) => node === id))
    this.#settled = isOpen ? undefined : { alive: before, atMs: clock.monotonicMs() }
    return { ...round, own: round.own.filter((address) => !this.#foreign.has(address)) }
  }

  /**
   * Whether a member is running. It also asks the other nodes, because the node of a member that
   * has moved answers before the other members know the new address.
   */
  async isRunning(member: EtcdMember): Promise<boolean> {
    const { certificate: tls } = this.#options
    const { reports } = await this.ask()
    const isReported = reports.some(
      ({ member: other }) =>
        other?.memberId === formatEtcdId(member.ID) && other.state !== 'removed',
    )
    return isReported || (await isRunningAt(member, { tls }))
  }

  /**
   * Whether a member's etcd responds. `own` is the member of this node, whose advertised address a
   * NAT may hide from it. A node without a member may be unable to reach any raft port, so it also
   * accepts the reports of the other nodes.
   */
  async isAvailable(member: EtcdMember, own: OwnMemberView | undefined): Promise<boolean> {
    if (await isRunningAt(member, { tls: this.#options.certificate })) return true
    const views = own ? [own] : (await this.ask()).reports.map((report) => report.member)
    const view = views.find((one) => one?.memberId === formatEtcdId(member.ID))
    // A member that hangs is still `running`, but reports no revision.
    return view?.state === 'running' && view.revision !== undefined
  }

  /**
   * Forgets the reports of removed nodes. The report of another cluster that has a member for this
   * node is kept, because that catalog still exists.
   */
  #forgetRemoved(): void {
    const { config, cluster } = this.#options
    const present = this.others.filter(({ state }) => state !== 'removed')
    for (const { node, identity, members } of this.reports) {
      const isClaim = identity?.token !== cluster.value?.token && members.includes(config.id)
      if (!isClaim && !present.some(({ id }) => id === node)) this.#reports.delete(node)
    }
  }

  #aliveText(): string {
    return JSON.stringify(this.alive.map(({ id, incarnation }) => [id, incarnation]))
  }
}
