/**
 * Looks after this node's member of the cluster: reports how current the member is, keeps its
 * address and its vote registered with the other members, and relays traffic to members that have
 * moved. `member-keeper.ts` starts the member.
 *
 * @module
 */

import { hasCode, invalidArgument, present, type OwnMemberView } from '@rollcall/protocol'
import { together, withoutRepeats, type Logger, type Surroundings } from '@rollcall/runtime'
import type { Config } from '../../config/index.ts'
import {
  announceDamage,
  compareHashes,
  hasStableName,
  MemberLook,
  PeerFlagRepair,
  formatEtcdId,
  type AnyMember,
  type OwnMember,
  type MemberHistory,
  stableName,
  type EtcdMember,
  type MemberFacts,
  type Membership,
  type OwnMemberOptions,
  type OwnMemberStatus,
} from '../../engines/etcd/index.ts'
import { RaftRelays } from '../../http/members/raft-relays.ts'
import type { NodeCertificate } from '../../security/index.ts'
import { expectedFailure, type ClusterMemory } from './cluster-memory.ts'
import { MemberBootstrap } from './member-bootstrap.ts'
import { IntegrityCheck, type IntegrityStatus } from './integrity-check.ts'
import type { MemberContent } from './member-content.ts'
import { MemberKeeper } from './member-keeper.ts'
import type { OtherNodes } from './other-nodes.ts'
import {
  damageFile,
  memberFile,
  type ClusterRecord,
  type MemberRecord,
  type RecordFile,
} from './records.ts'

const LOOK_EVERY_MS = 1_000
/**
 * The shorter check interval while a running member has no leader or no vote, because its node is
 * then waiting for it.
 */
const HURRY_EVERY_MS = 200

export interface LocalMemberOptions extends Surroundings {
  readonly config: Pick<Config, 'id' | 'join' | 'peers' | 'etcdPrefix'>
  /** The data folder of the node. */
  readonly folder: string
  readonly settings: OwnMemberOptions
  readonly membership: Membership
  /** Sends a request to this member, or else to another one. */
  readonly ask: AnyMember['ask']
  /** Reads the history of the cluster that this node joins. */
  readonly history: () => Promise<MemberHistory>
  readonly content: MemberContent
  readonly neighbours: OtherNodes
  readonly memory: ClusterMemory
  readonly cluster: RecordFile<ClusterRecord>
  readonly certificate: NodeCertificate | undefined
  /** Called when the engine need not wait any longer for this member. */
  readonly onEntered: () => void
}

export interface LocalMemberStatus extends OwnMemberStatus {
  /** Why the member does not run, if the reason is known. */
  readonly problem: string | undefined
  readonly integrity: IntegrityStatus
}

export class LocalMember {
  readonly process: OwnMember
  readonly keeper: MemberKeeper
  readonly #options: LocalMemberOptions
  readonly #own: RecordFile<MemberRecord>
  readonly #entry: MemberBootstrap
  readonly #integrity: IntegrityCheck
  readonly #log: Logger
  #facts: MemberFacts | undefined

  constructor(options: LocalMemberOptions, process: OwnMember) {
    const { config, folder, settings, content, clock, log } = options
    this.process = process
    this.#options = options
    this.#own = memberFile(folder)
    this.#log = withoutRepeats(log, clock)
    this.#entry = new MemberBootstrap({
      ...options,
      candidate: { id: config.id, raft: settings.advertise },
      hasOwnCatalog: () => content.hasOwnCatalog,
      member: process,
    })
    this.#integrity = new IntegrityCheck({
      ...options,
      file: damageFile(folder),
      member: process,
      compare: (url, signal) => compareHashes({ ...settings, url, signal }),
      announce: () => announceDamage(options.ask, config.etcdPrefix, config.id),
    })
    this.keeper = new MemberKeeper({
      ...options,
      member: process,
      entry: this.#entry,
      own: this.#own,
      integrity: this.#integrity,
      announce: () => this.#try(() => this.#announce()),
      onTried: () => {
        if (!this.keeper.isLearner || this.keeper.state !== 'running') options.onEntered()
      },
    })
  }

  /**
   * Reads the data folder. Throws `invalid_argument` if the folder belongs to another node, and
   * this node's id is the name of a different member of that cluster.
   */
  async open(): Promise<void> {
    const { config, folder, memory } = this.#options
    await this.keeper.open()
    const { ID, node = config.id } = this.#own.value ?? {}
    const isTaken = memory.members.some((other) => other.name === config.id && other.ID !== ID)
    if (node === config.id || !isTaken) return
    throw invalidArgument(
      `The data folder "${folder}" belongs to the node "${node}", and "${config.id}" is another member of its cluster; start this node with --id ${node}, or with the folder of "${config.id}".`,
    )
  }

  /** Why the member does not serve the catalog, if the reason is known. */
  get problem(): string | undefined {
    const { members, view } = this
    const own = members.find(
      ({ ID, name }) => formatEtcdId(ID) === view.memberId || name === this.#options.config.id,
    )
    const isStranded = own && !own.peerURLs.includes(view.url) && !members.some(hasStableName)
    if (this.hasLeader || !isStranded) return this.keeper.problem
    return `The other members know this member as ${own.peerURLs[0] ?? ''}, and members of release 0.2.0 can only change that address while most of them are unchanged. Run all nodes once with this release and with their earlier addresses and secret. If that is impossible, stop the others, and run "rollcall members recover".`
  }

  get status(): LocalMemberStatus {
    const integrity = this.#integrity
    const status = { ...this.process.status(), problem: this.keeper.problem, integrity }
    return integrity.damage === undefined ? status : { ...status, state: 'failed' }
  }

  get hasLeader(): boolean {
    return this.keeper.state === 'running' && this.#facts?.hasLeader === true
  }

  /** The members as this member knows them, even without a majority. */
  get members(): readonly EtcdMember[] {
    return this.#facts?.members ?? []
  }

  get view(): OwnMemberView {
    const { membership, settings } = this.#options
    const { state, problem: reason } = this.keeper
    const { activity } = this.process.status()
    const view = {
      state,
      url: membership.urlOf(settings.advertise),
      ...(reason && { reason }),
      ...(activity?.kind === 'copying' && { copy: activity.copy }),
    }
    if (state === 'empty') return { ...view, ...this.#entry.intent }
    const { ID, clusterId, base = 0, recoveredAtMs = 0 } = this.#own.value ?? {}
    const { revision } = this.#facts ?? {}
    return {
      ...view,
      ...(ID !== undefined && { memberId: formatEtcdId(ID) }),
      ...(clusterId !== undefined && { clusterId: formatEtcdId(clusterId) }),
      ...(revision !== undefined && { revision: base + revision }),
      ...(this.keeper.isLastCopy && { isLastCopy: true }),
      ...(recoveredAtMs > 0 && { recoveredAt: recoveredAtMs }),
    }
  }

  /** Runs the member. `sinceMs` is the time since which other nodes can connect. */
  async run(sinceMs: number, signal: AbortSignal): Promise<void> {
    const flags = new PeerFlagRepair({ ...this.#options.settings, member: this.process })
    await together(
      // The inner group has its own signal, since Node.js 20 warns about the eleventh listener.
      together(this.process, flags),
      this.#integrity,
      { run: (stop) => this.keeper.run(sinceMs, stop) },
      { run: (stop) => this.#watch(stop) },
    ).run(signal)
  }

  async #watch(signal: AbortSignal): Promise<void> {
    const { settings, certificate, clock, log } = this.#options
    const { sockets } = settings
    using look = new MemberLook({ url: this.process.url, sockets, clock })
    using relays = new RaftRelays({ folder: sockets, certificate, log })
    do {
      const facts = await look.facts()
      this.#facts = facts
      relays.set(this.#moved(facts.members))
      if (this.hasLeader) await this.#try(() => this.#settle(facts, look))
    } while (await clock.sleep(this.#isCalm ? LOOK_EVERY_MS : HURRY_EVERY_MS, signal))
  }

  get #isCalm(): boolean {
    return this.hasLeader ? !this.keeper.isLearner : this.keeper.state !== 'running'
  }

  /** Returns the current addresses of the members that this member knows at an outdated address. */
  #moved(members: readonly EtcdMember[]): Map<string, string> {
    const moved = this.#options.neighbours.reports.flatMap(({ member: other }) => {
      const known = members.find(({ ID }) => formatEtcdId(ID) === other?.memberId)
      if (!other || !known || known.peerURLs.includes(other.url)) return []
      return [[stableName(formatEtcdId(known.ID)), other.url.replace(/^https?:\/\//, '')] as const]
    })
    return new Map(moved)
  }

  async #settle({ id: ID, clusterId, members }: MemberFacts, look: MemberLook): Promise<void> {
    const { config, membership, onEntered } = this.#options
    const own = members.find((member) => member.ID === ID)
    if (!own || (own.isLearner && !this.#integrity.mayVote)) return
    if (own.isLearner) await membership.promote(config.id)
    // Other nodes need this id before the member has a name that is derived from it.
    await this.#own.update((before) => ({
      ...before,
      ID: own.ID,
      node: config.id,
      ...present({ clusterId }),
      isLearner: false,
    }))
    const isNamed = this.#mayBeNamed(members)
    const isKnown = own.peerURLs.includes(this.view.url) && (hasStableName(own) || !isNamed)
    if (!isKnown) await this.#announce(isNamed)
    onEntered()
    const history = await look.history(config.etcdPrefix)
    await this.#own.update((before) => ({ ...before, ...history }))
  }

  /** Whether the nodes of all members support stable names. */
  #mayBeNamed(members: readonly EtcdMember[]): boolean {
    const { config, neighbours } = this.#options
    const supports = ({ name }: EtcdMember): boolean =>
      name === config.id || neighbours.reports.some(({ node, member }) => node === name && member)
    return members.some(hasStableName) || members.every(supports)
  }

  /**
   * Tells the other members this member's address. Before a start, this also takes the address away
   * from a member that had it before. Otherwise the leader would send this member the messages
   * meant for the old member, and etcd 3.4 does not notice that.
   */
  async #announce(isNamed = false): Promise<void> {
    const { membership, neighbours, settings } = this.#options
    const { ID } = this.#own.value ?? {}
    const { url } = this.view
    const twin = neighbours.reports.find(({ member }) => member?.url === url)
    const isAlive = neighbours.alive.some(({ id }) => id === twin?.node)
    if (twin && isAlive) {
      throw invalidArgument(
        `The node "${twin.node}" has the raft address ${settings.advertise} too; give each node its own.`,
      )
    }
    if (ID !== undefined) await membership.move({ ID, raft: settings.advertise, isNamed })
  }

  /** Runs a step and logs its failure. The step is retried at the next check. */
  async #try(act: () => Promise<void>): Promise<void> {
    try {
      await act()
    } catch (error) {
      const level = hasCode(error, 'invalid_argument') ? 'warn' : 'debug'
      this.#log[level](
        { reason: expectedFailure(error) },
        'the other members do not know this one yet',
      )
    }
  }
}
