/**
 * Gets a member for a node that has no data. The node joins a cluster as a learner if it reaches
 * one. Otherwise it founds a cluster when `founding.ts` allows that. Each step can be repeated, so
 * a node that was killed in between continues after its restart.
 *
 * @module
 */

import { randomUUID } from 'node:crypto'
import { RegistryError, type OwnMemberView } from '@rollcall/protocol'
import { withoutRepeats, type ClockAndLog, type Logger } from '@rollcall/runtime'
import type { Config } from '../../config/index.ts'
import {
  askVersions,
  assertMayJoin,
  type Candidate,
  type EtcdMember,
  type Membership,
  type MemberStart,
  type OwnMember,
} from '../../engines/etcd/index.ts'
import type { NodeCertificate } from '../../security/index.ts'
import { judgeFounding, mayFound } from './admission/founding.ts'
import type { OtherNodes } from './other-nodes.ts'
import type { ClusterRecord, RecordFile } from './records.ts'

const RETRY_AFTER_MS = 500
const NAMED_WITHIN_MS = 500

export interface MemberBootstrapOptions extends ClockAndLog {
  readonly config: Pick<Config, 'id' | 'join' | 'peers'>
  readonly candidate: Candidate
  readonly cluster: RecordFile<ClusterRecord>
  readonly neighbours: OtherNodes
  readonly membership: Pick<Membership, 'list' | 'add'>
  /** Whether this node has a catalog from the time when it ran alone, which it would lose by joining. */
  readonly hasOwnCatalog: () => boolean
  readonly member: Pick<OwnMember, 'check'>
  readonly certificate: NodeCertificate | undefined
}

export class MemberBootstrap {
  readonly #options: MemberBootstrapOptions
  readonly #log: Logger
  #waitsFor: string | undefined
  #founding: NonNullable<OwnMemberView['founding']> = 'undecided'

  constructor(options: MemberBootstrapOptions) {
    this.#options = options
    this.#log = withoutRepeats(options.log, options.clock)
  }

  /** Why the node has no member yet, or undefined if it is not waiting. */
  get waitsFor(): string | undefined {
    return this.#waitsFor
  }

  /** The part of this node's report that the nodes use to agree on a founder. */
  get intent(): Pick<OwnMemberView, 'founding' | 'hasOwnCatalog'> {
    return { founding: this.#founding, hasOwnCatalog: this.#options.hasOwnCatalog() }
  }

  /**
   * Finds out how the new member must start. Resolves to `refused` if the node must not join
   * because it has its own catalog, and to undefined when `signal` aborts. Rejects with a
   * `RegistryError` if the member cannot start. `sinceMs` is the time since which other nodes can
   * connect.
   */
  async find(sinceMs: number, signal: AbortSignal): Promise<MemberStart | 'refused' | undefined> {
    const { member, membership, hasOwnCatalog, clock } = this.#options
    this.#waitsFor = undefined
    await member.check().catch((error: unknown) => {
      // This node cannot run a member, so the others must not wait for it to found the cluster.
      this.#founding = 'never'
      throw error
    })
    do {
      const members = await this.#try(() => membership.list(), 'quietly')
      if (members && hasOwnCatalog()) return 'refused'
      const start = members
        ? await this.#try(() => this.#join(members, signal))
        : await this.#found(sinceMs)
      if (start) {
        this.#waitsFor = undefined
        return start
      }
    } while (await clock.sleep(RETRY_AFTER_MS, signal))
    return undefined
  }

  async #join(
    members: readonly EtcdMember[],
    signal: AbortSignal,
  ): Promise<MemberStart | undefined> {
    const { member, membership, candidate, certificate: tls, clock } = this.#options
    this.#founding = 'undecided'
    const urls = members.flatMap(({ peerURLs }) => peerURLs)
    const versions = await askVersions(urls, tls)
    assertMayJoin((await member.check(versions)).program, versions)
    await membership.add(candidate)
    // The member that joined before gets its stable name just after its vote, and etcd exits if its
    // list of members is outdated. The second call keeps the learner, and returns the current list.
    if (!(await clock.sleep(NAMED_WITHIN_MS, signal))) return undefined
    const { initialCluster } = await membership.add(candidate)
    return { kind: 'join', token: candidate.id, initialCluster, versions }
  }

  async #found(sinceMs: number): Promise<MemberStart | undefined> {
    const isAllowed = (await this.#claim(sinceMs)) && (await this.#claim(sinceMs))
    return isAllowed ? { kind: 'found', token: randomUUID() } : undefined
  }

  /**
   * Asks the other nodes, and then claims the right to found the cluster or withdraws that claim.
   */
  async #claim(sinceMs: number): Promise<boolean> {
    const { config, cluster, neighbours, clock } = this.#options
    const facts = {
      ...config,
      hasOwnCatalog: this.#options.hasOwnCatalog(),
      waitedMs: clock.monotonicMs() - sinceMs,
      round: await neighbours.ask(),
      record: cluster.value,
      file: cluster.path,
    }
    const verdict = judgeFounding(facts)
    this.#founding = verdict.kind === 'found' ? 'claimed' : mayFound(facts) ? 'possible' : 'never'
    if (verdict.kind === 'wait') this.#wait(verdict.reason)
    return verdict.kind === 'found'
  }

  async #try<T>(act: () => Promise<T>, how?: 'quietly'): Promise<T | undefined> {
    try {
      return await act()
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      if (how === undefined) this.#wait(error.message)
      return undefined
    }
  }

  #wait(reason: string | undefined): void {
    this.#waitsFor = reason
    if (reason !== undefined) this.#log.info({ reason }, 'this node waits for the catalog')
  }
}
