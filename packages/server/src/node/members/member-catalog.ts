/**
 * The catalog of a node in a cluster of members (`--raft`, `--join`): runs the member of this node,
 * connects the engine to it and to the members of other nodes, and compares the cluster with those
 * that other nodes report. See `DESIGN.md`.
 *
 * ```
 * engine ─┬─▶ own socket ──▶ etcd of this node ⇄ raft ⇄ etcd of other nodes
 *         └─▶ tunnel ──▶ HTTP port of another node ──▶ its etcd
 * ```
 *
 * @module
 */

import { deferred, together, untilAborted, type Actor, type Surroundings } from '@rollcall/runtime'
import type { Config } from '../../config/index.ts'
import {
  AnyMember,
  Membership,
  formatEtcdId,
  readHistory,
  OwnMember,
  unlessFailed,
  type EtcdEngineOptions,
  type EtcdMember,
  type OwnMemberOptions,
} from '../../engines/etcd/index.ts'
import type { TunnelPlace } from '../../http/members/dial-tunnel.ts'
import { TunnelAcceptor } from '../../http/members/tunnel-acceptor.ts'
import { Tunnel } from '../../http/members/tunnel.ts'
import type { Absence } from '../../operations/catalog-members.ts'
import type { ClusterView } from '../../operations/cluster-view.ts'
import type { NodeCertificate } from '../../security/index.ts'
import { ClusterMemory } from './cluster-memory.ts'
import { isExpectedMember } from './expected-member.ts'
import { LocalMember, type LocalMemberStatus } from './local-member.ts'
import { MemberContent } from './member-content.ts'
import { memberSettings, type MemberSettingsOptions } from './member-settings.ts'
import { OtherNodes } from './other-nodes.ts'
import { NOT_JOINED, obstacleOf, JoinWatch } from './join-watch.ts'
import type { ClusterRecord, RecordFile } from './records.ts'
import { assertMayRecover } from './recovery.ts'
import { saveRecoveryPoint } from './recovery-point.ts'
import { rejectingVoters } from './rejecting-voters.ts'
import { CatalogWatch } from './admission/catalog-watch.ts'
import { SocketFolder } from './socket-folder.ts'
import { StartCheck } from './admission/start-check.ts'
import type { MisconfiguredNode } from './admission/misconfigured-nodes.ts'

export interface MemberCatalogOptions extends Surroundings {
  readonly config: MemberSettingsOptions['config'] &
    Pick<Config, 'zone' | 'join' | 'peers' | 'etcdPrefix' | 'token' | 'clusterSecret' | 'tlsCert'>
  /** The data folder of the node. */
  readonly folder: string
  /** What the node remembers of its cluster. Has no value before the node has joined one. */
  readonly cluster: RecordFile<ClusterRecord>
  readonly certificate: NodeCertificate | undefined
}

/** The instance plane, from which the catalog learns the other nodes. */
export interface InstanceCluster {
  readonly view: ClusterView
  /** Resolves when the node has met its peers, and none of them has its id. */
  readonly booted: Promise<void>
}

/** How long a starting node waits for the catalog. Service discovery does not need the catalog. */
const BEGINS_WITHIN_MS = { withMember: 15_000, without: 5_000 }

export class MemberCatalog implements Actor, AsyncDisposable {
  readonly membership: Membership
  readonly neighbours: OtherNodes
  /** Connects other nodes to the member of this node. */
  readonly acceptor: TunnelAcceptor
  /** Undefined on a node without `--raft`. */
  readonly local: LocalMember | undefined
  /** Resolves when the engine can reach the catalog, or after `BEGINS_WITHIN_MS`. */
  readonly begun: Promise<void>
  readonly #options: MemberCatalogOptions
  readonly #tunnel: Tunnel
  readonly #sockets: SocketFolder
  readonly #any: AnyMember
  readonly #memory: ClusterMemory
  readonly #content: MemberContent
  readonly #catalogWatch: CatalogWatch
  readonly #startCheck: StartCheck
  #joinWatch: JoinWatch | undefined
  #isLeaving = false
  readonly #followed = deferred<InstanceCluster>()
  readonly #entered = deferred()

  private constructor(options: MemberCatalogOptions, { settings, neighbours, ...parts }: Parts) {
    const { config, certificate, clock } = options
    const process = settings && new OwnMember({ ...settings, membership: () => this.membership })
    this.#options = options
    this.neighbours = neighbours
    this.#tunnel = parts.tunnel
    this.#sockets = parts.sockets
    this.#any = new AnyMember([...(process ? [process.url] : []), parts.tunnel.url], clock)
    this.#memory = new ClusterMemory({
      ...options,
      neighbours,
      prefix: config.etcdPrefix,
      any: this.#any,
      hasOwnCatalog: () => this.#content.hasOwnCatalog,
      // On a node with a member, `begun` waits until that member has entered the cluster.
      onReached: process ? () => {} : this.#entered.resolve,
    })
    this.membership = new Membership({
      any: this.#any,
      prefix: config.etcdPrefix,
      scheme: certificate ? 'https' : 'http',
      isRunning: (member) => neighbours.isRunning(member),
      isAvailable: (member) => neighbours.isAvailable(member, this.local?.view),
    })
    this.#content = new MemberContent(options)
    this.local =
      process &&
      new LocalMember(
        {
          ...options,
          settings,
          neighbours,
          membership: this.membership,
          memory: this.#memory,
          content: this.#content,
          ask: this.#any.ask,
          history: () => readHistory(this.#any.ask, config.etcdPrefix),
          onEntered: this.#entered.resolve,
        },
        process,
      )
    this.#catalogWatch = new CatalogWatch({
      ...options,
      neighbours,
      memory: this.#memory,
      local: this.local,
    })
    const facts = () => this.#catalogWatch.facts
    this.#startCheck = new StartCheck({
      ...options,
      neighbours,
      facts,
      sockets: parts.sockets.path,
    })
    this.acceptor = new TunnelAcceptor({
      ...options,
      place: () => tunnelPlaceOf(options),
      node: config.id,
      member: () => (this.local?.hasLeader === true ? this.local.process.url : undefined),
      isCertificateRequired: this.isSecretRequired,
    })
    this.begun = this.#followed.promise
      .then(({ booted }) => booted)
      .then(() => this.#entered.promise)
  }

  /** Throws if the options or the folder do not allow a member. Starts nothing. */
  static async open(options: MemberCatalogOptions): Promise<MemberCatalog> {
    const given = await memberSettings(options)
    const sockets = await SocketFolder.open(options.folder, options.clock)
    const neighbours = new OtherNodes(options)
    const tunnel = await Tunnel.open({
      ...options,
      folder: sockets.path,
      addresses: () => neighbours.tunnelAddresses,
      place: () => tunnelPlaceOf(options),
    })
    const settings = given && { ...given, sockets: sockets.path }
    const catalog = new MemberCatalog(options, { settings, neighbours, tunnel, sockets })
    try {
      await catalog.#open()
      return catalog
    } catch (error) {
      await catalog[Symbol.asyncDispose]()
      throw error
    }
  }

  /** How the engine reaches the members, and what it has to know about this node. */
  get engineOptions(): Pick<EtcdEngineOptions, 'access' | 'own'> {
    // Name the endpoints, because socket paths mean nothing to an operator who reads the log.
    const names = new Map([
      ...(this.local ? [[this.local.process.url, 'this node'] as const] : []),
      [this.#tunnel.url, 'other nodes'],
    ])
    return {
      access: { endpoints: [...names.keys()], names },
      own: {
        tls: this.#options.certificate,
        refusal: () => this.#catalogWatch.ruling?.reason,
        isDisplaced: () => this.#catalogWatch.ruling?.kind === 'displaced',
        obstacle: () => this.#obstacle,
        remembered: () => this.#members,
      },
    }
  }

  /** The member of this node; undefined without `--raft`. */
  get own(): LocalMemberStatus | undefined {
    return this.local?.status
  }

  get absence(): Absence | undefined {
    const { local } = this
    if (!local) return undefined
    const { ruling } = this.#catalogWatch
    const { state, hasJoined = false } = this.#joinWatch ?? {}
    if (ruling) return { reason: ruling.reason ?? NOT_JOINED, isMajorityLost: false, hasJoined }
    if (state === 'joined' && local.keeper.state === 'running') return undefined
    return {
      reason: local.problem ?? NOT_JOINED,
      isMajorityLost: state === 'no_majority',
      hasJoined,
    }
  }

  /** The certificate of this node; undefined if the cluster has no secret. */
  get tls(): NodeCertificate | undefined {
    return this.#options.certificate
  }

  /** The ids of the nodes with a vote, also while they have no majority. */
  get voters(): readonly string[] {
    return this.#members.filter(({ isLearner }) => !isLearner).map(({ name }) => name)
  }

  /** Whether adding a member needs the cluster secret. A client token never admits a node. */
  get isSecretRequired(): boolean {
    const { token, clusterSecret } = this.#options.config
    return token !== undefined || clusterSecret !== undefined
  }

  /** The cluster of this node; undefined until this node has joined it. */
  get identity(): ClusterRecord | undefined {
    return this.#options.cluster.value
  }

  /** Whether the node has moved to another cluster, and must restart to use its catalog. */
  get hasChangedCluster(): boolean {
    return this.#catalogWatch.ruling?.kind === 'follow'
  }

  /** Makes this node's member the only member of its cluster. Rejects as `assertMayRecover`. */
  async recover(): Promise<void> {
    const [hasMajority, round] = await Promise.all([this.#memory.refresh(), this.neighbours.ask()])
    const reports = round.reports.filter(({ identity }) => identity?.token === this.identity?.token)
    const { id, tlsCert } = this.#options.config
    const scheme = tlsCert === undefined ? 'http' : 'https'
    const own = this.local?.view
    // etcd uses this member's own list, and exits for good if that list gives it no vote.
    const voters = (this.local?.members ?? []).flatMap(({ ID, name, isLearner }) => {
      return isLearner ? [] : formatEtcdId(ID) === own?.memberId ? id : name
    })
    const others = this.#members.filter(({ name }) => name !== id)
    const rejecting = await rejectingVoters(this.#rejecting, others)
    const { folder } = this.#options
    assertMayRecover({ id, folder, scheme, own, hasMajority, voters, reports, rejecting })
    await saveRecoveryPoint(folder, own?.revision ?? 0)
    await this.local?.keeper.recover()
  }

  /** Starts to use the nodes of the instance plane. Nothing starts before this call. */
  follow(cluster: InstanceCluster): void {
    this.neighbours.follow(cluster.view)
    this.#followed.resolve(cluster)
  }

  /**
   * Call it when the node begins to stop. The other nodes may stop at the same time, so a missing
   * majority then no longer counts as a lasting loss.
   */
  leave(): void {
    this.#isLeaving = true
  }

  /** Runs the member of this node. Also resolves when the node has changed to another cluster. */
  async run(signal: AbortSignal): Promise<void> {
    const cluster = await Promise.race([this.#followed.promise, untilAborted(signal)])
    if (!cluster) return
    await together(this.#startCheck, { run: (stop) => this.#runIn(cluster, stop) }).run(signal)
  }

  async #runIn(cluster: InstanceCluster, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options
    const sinceMs = clock.monotonicMs()
    // A second process with the id or the folder of a running node must not touch the catalog.
    await Promise.race([cluster.booted, untilAborted(signal)])
    if (signal.aborted) return
    const { local } = this
    const withinMs = local ? BEGINS_WITHIN_MS.withMember : BEGINS_WITHIN_MS.without
    const cancel = clock.after(sinceMs + withinMs - clock.monotonicMs(), this.#entered.resolve)
    try {
      // If the others have recovered the catalog, the old members must not continue theirs.
      if (local?.keeper.hasData === true) await this.#catalogWatch.look()
      if (this.hasChangedCluster) return
      this.#catalogWatch.assertUnique()
      await together(
        this.#memory,
        this.#catalogWatch,
        this.#sockets,
        { run: (stop) => this.#watchJoin(stop) },
        ...(local ? [{ run: (stop: AbortSignal) => local.run(sinceMs, stop) }] : []),
      ).run(signal)
    } finally {
      cancel()
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#any[Symbol.dispose]()
    await this.local?.process.close()
    await this.#tunnel[Symbol.asyncDispose]()
    await this.#sockets[Symbol.asyncDispose]()
  }

  async #open(): Promise<void> {
    await this.#content.open()
    if (!this.local && this.#content.hasOwnCatalog) throw this.#content.ownCatalogRefusal()
    await this.local?.open()
    await this.#startCheck.assertMayStart()
  }

  get #rejecting(): readonly MisconfiguredNode[] {
    return this.neighbours.misconfigured.filter(({ cause }) => cause === 'secret')
  }

  get #members(): readonly EtcdMember[] {
    const { members } = this.#memory
    return members.length === 0 && this.local?.keeper.hasData === true
      ? this.local.members
      : members
  }

  async #watchJoin(signal: AbortSignal): Promise<void> {
    const { config, cluster, clock, log } = this.#options
    const tunnel = [this.#tunnel.url]
    // A node without a member only has the tunnel.
    using own = new AnyMember(this.local ? [this.local.process.url] : tunnel, clock)
    using others = new AnyMember(this.local ? tunnel : [], clock)
    const reads = async ({ ask }: AnyMember): Promise<boolean> =>
      (await unlessFailed(readHistory(ask, config.etcdPrefix))) !== undefined
    this.#joinWatch = new JoinWatch({
      readsOwn: () => reads(own),
      readsOthers: () => reads(others),
      isLeaderReported: () => this.neighbours.isLeaderReported,
      isExpected: async () =>
        this.local !== undefined && (await isExpectedMember({ ...config, cluster: cluster.value })),
      clock,
      log,
    })
    await this.#joinWatch.run(signal)
  }

  /** Why this node does not reach the catalog; undefined if it has just reached it. */
  get #obstacle(): string | undefined {
    if (this.#memory.hasMajority) return undefined
    const { local, neighbours } = this
    const rejecting = this.#rejecting.find(({ id }) => id !== undefined && this.voters.includes(id))
    if (rejecting) return rejecting.message
    const running = local?.keeper.hasData === true ? [this.#options.config.id] : []
    return obstacleOf({
      own: local ? { problem: local.problem } : undefined,
      tunnelProblem: this.#tunnel.problem,
      hasCluster: this.identity !== undefined,
      voters: this.voters,
      running: [...running, ...neighbours.withMembers],
      isLasting: this.#joinWatch?.state === 'no_majority' && !this.#isLeaving,
    })
  }
}

interface Parts {
  readonly settings: OwnMemberOptions | undefined
  readonly neighbours: OtherNodes
  readonly tunnel: Tunnel
  readonly sockets: SocketFolder
}

function tunnelPlaceOf({ config, cluster }: MemberCatalogOptions): TunnelPlace {
  return { zone: config.zone, cluster: cluster.value?.token ?? '' }
}
