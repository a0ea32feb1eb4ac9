/**
 * Keeps `cluster.json` up to date, so that a node finds its cluster again, and knows its members while
 * they have no majority.
 *
 * @module
 */

import { randomUUID } from 'node:crypto'
import { RegistryError } from '@rollcall/protocol'
import {
  untilAborted,
  withoutRepeats,
  isSystemError,
  type Actor,
  type ClockAndLog,
} from '@rollcall/runtime'
import {
  AnyMember,
  readCluster,
  unlessFailed,
  EtcdFailure,
  type ClusterIdentity,
  type EtcdMember,
} from '../../engines/etcd/index.ts'
import type { OtherNodes } from './other-nodes.ts'
import type { ClusterRecord, RecordFile } from './records.ts'
import type { NodeReport } from './reports.ts'

const READ_EVERY_MS = 1_000
const RETRY_AFTER_MS = 250

export interface ClusterMemoryOptions extends ClockAndLog {
  readonly cluster: RecordFile<ClusterRecord>
  readonly neighbours: Pick<OtherNodes, 'others'>
  /** The prefix of the catalog. */
  readonly prefix: string
  readonly any: Pick<AnyMember, 'ask'>
  /**
   * Whether the node has a catalog from the time when it ran alone. Writing `cluster.json` would
   * hide that catalog.
   */
  readonly hasOwnCatalog: () => boolean
  /** Called whenever a majority has answered. */
  readonly onReached: () => void
}

/** What a majority has answered. */
interface Reading {
  readonly identity: ClusterIdentity
  readonly members: readonly EtcdMember[]
  /** The cluster token in `cluster.json` when the read began. */
  readonly token: string | undefined
}

export class ClusterMemory implements Actor {
  readonly #options: ClusterMemoryOptions
  #hasMajority = false
  /** The addresses of the other nodes at the last save; undefined before the first save. */
  #met: ReadonlySet<string> | undefined

  constructor(options: ClusterMemoryOptions) {
    this.#options = options
  }

  /** The members as last saved. Empty if the node has never read them. */
  get members(): readonly EtcdMember[] {
    const { members = [] } = this.#options.cluster.value ?? {}
    return members.map((member) => ({ ...member, clientURLs: [] }))
  }

  /** Whether a majority has answered the last read. */
  get hasMajority(): boolean {
    return this.#hasMajority
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#options
    const warnings = withoutRepeats(log, clock)
    const warn = (error: unknown): void => {
      warnings.warn({ reason: expectedFailure(error) }, 'cannot save the state of the cluster')
    }
    const watch = async (): Promise<void> => {
      do await this.refresh().catch(warn)
      while (await clock.sleep(this.#hasMajority ? READ_EVERY_MS : RETRY_AFTER_MS, signal))
    }
    await Promise.race([watch(), untilAborted(signal)])
    await this.#saveNewNodes().catch(warn)
  }

  /**
   * Reads the cluster from any member, and returns whether it has a majority. Rejects if the file
   * cannot be written; `hasMajority` is up to date even then.
   */
  async refresh(): Promise<boolean> {
    const { any, hasOwnCatalog, onReached } = this.#options
    const reading = hasOwnCatalog() ? undefined : await this.#read(any)
    this.#hasMajority = reading !== undefined
    if (!reading) return false
    await this.#save(reading)
    onReached()
    return true
  }

  /**
   * Like `refresh`, but reads from this node's own member before other nodes can use it. Rejects if
   * the member does not answer.
   */
  async refreshAt(url: string): Promise<void> {
    using member = new AnyMember([url], this.#options.clock)
    const reading = await this.#read(member)
    if (!reading) throw new RegistryError('unavailable', 'The etcd of this node does not answer.')
    await this.#save(reading)
  }

  /** Records the cluster of another node as this node's cluster. */
  async adopt(
    other: NodeReport & { readonly identity: ClusterIdentity },
    hasStrayMember: boolean,
  ): Promise<void> {
    await this.#options.cluster.update((before) => {
      const nodes = [...new Set([other.address, ...(before?.nodes ?? [])])]
      return { ...other.identity, nodes, hasStrayMember }
    })
  }

  /**
   * Reads the identity and the members, and gives a new cluster its identity. Returns undefined
   * without a majority.
   */
  async #read(from: Pick<AnyMember, 'ask'>): Promise<Reading | undefined> {
    const { cluster, prefix, clock } = this.#options
    const token = cluster.value?.token
    const fresh = { token: randomUUID(), foundedAtMs: clock.wallMs() }
    const state = await unlessFailed(readCluster(from.ask, prefix, fresh))
    return state && { ...state, token }
  }

  async #save({ identity, members, token }: Reading): Promise<void> {
    await this.#options.cluster.update((before) => {
      // The node has changed to another cluster meanwhile.
      if (before && before.token !== token) return before
      this.#met = new Set(this.#options.neighbours.others.map(({ address }) => address))
      // The other nodes read the identity from etcd, so that identity is valid even if the file has
      // a different one.
      return { ...before, ...identity, ...this.#placesOf(members, before) }
    })
  }

  /**
   * Saves the nodes that have appeared since the last save. It needs no majority, because all nodes
   * may be stopping. Without their addresses, a copy of this folder could not find its original.
   */
  async #saveNewNodes(): Promise<void> {
    const { cluster, neighbours } = this.#options
    const [saved, met] = [cluster.value, this.#met]
    if (!saved || !met) return
    const added = neighbours.others.flatMap(({ address }) => (met.has(address) ? [] : address))
    await cluster.update((before = saved) => ({
      ...before,
      nodes: [...new Set([...before.nodes, ...added])],
    }))
  }

  /**
   * Collects the addresses of nodes and members. A stopped node leaves the instance plane, but its
   * address is kept if it has a member.
   */
  #placesOf(
    listed: readonly EtcdMember[],
    before: ClusterRecord | undefined,
  ): Pick<ClusterRecord, 'nodes' | 'members'> {
    const { others } = this.#options.neighbours
    const members = listed.map(({ ID, name, peerURLs, isLearner }) => {
      const http =
        others.find(({ id }) => id === name)?.address ??
        before?.members?.find((member) => member.ID === ID)?.http
      return { ID, name, peerURLs: [...peerURLs], isLearner, ...(http !== undefined && { http }) }
    })
    const present = others.filter(({ state }) => state !== 'removed').map(({ address }) => address)
    // A node that has just started has not met the other nodes yet, and must keep their stored
    // addresses.
    const known = present.length > 0 ? present : (before?.nodes ?? [])
    return {
      nodes: [...new Set([...known, ...members.flatMap(({ http }) => http ?? [])])],
      members,
    }
  }
}

/** Returns the message of a failure that a later attempt may overcome. Throws errors that are bugs. */
export function expectedFailure(error: unknown): string {
  const isExpected =
    error instanceof RegistryError || error instanceof EtcdFailure || isSystemError(error)
  if (isExpected) return error.message
  throw error
}
