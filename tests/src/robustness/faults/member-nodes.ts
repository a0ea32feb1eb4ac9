/**
 * Three nodes whose own members store the catalog. Every connection between them, and from the
 * clients, runs through a proxy that can simulate faults.
 *
 * @module
 */

import { API_BASE, type Cluster } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { TcpProxy, until } from '@rollcall/runtime/testing'
import { callJson } from '../../support/http.ts'
import { MemberNode } from './member-node.ts'
import { MEMBERS } from './site.ts'

/** A suspended node never answers. */
const LEADER_WITHIN_MS = 500
const never = new AbortController().signal

/** Disposing stops all processes and removes their data. */
export class MemberNodes implements AsyncDisposable {
  readonly #nodes: readonly MemberNode[]
  /** The hexadecimal id of each member. A node gets a new one when it joins without data. */
  #memberIds: readonly string[] = []

  private constructor(nodes: readonly MemberNode[]) {
    this.#nodes = nodes
  }

  static async start(): Promise<MemberNodes> {
    const laid = Array.from({ length: MEMBERS }, (_, at) => MemberNode.lay(`n${at + 1}`))
    const nodes = new MemberNodes(await Promise.all(laid))
    try {
      await nodes.#start()
      return nodes
    } catch (error) {
      await nodes[Symbol.asyncDispose]()
      throw error
    }
  }

  /** The URLs for clients. */
  get urls(): readonly string[] {
    return this.#nodes.map(({ front }) => `http://${front.address}`)
  }

  node(at: number): MemberNode {
    const node = this.#nodes[at]
    if (!node) throw new Error(`There is no node ${at}.`)
    return node
  }

  /** The leader according to the first node that reports one. */
  async leader(): Promise<number | undefined> {
    const asked = this.#nodes.map(async (node) => {
      const { catalog } = await clusterAt(node)
      const at = this.#nodes.findIndex(({ id }) => id === catalog?.leader)
      if (at < 0) throw new Error(`${node.id} reports no leader.`)
      return at
    })
    const answer = Promise.any(asked).catch(() => undefined)
    const late = systemClock.sleep(LEADER_WITHIN_MS, never).then(() => undefined)
    return Promise.race([answer, late])
  }

  /** Isolates the member of a node from the other members. */
  async part(at: number): Promise<void> {
    await this.#eachPeer(at, (node, peerId) => node.raft.proxy.cut(peerId))
  }

  async rejoin(at: number): Promise<void> {
    await this.#eachPeer(at, (node, peerId) => node.raft.proxy.mend(peerId))
  }

  /** Limits the bandwidth between the member of a node, or its replacement, and the other members. */
  async throttle(at: number, bytesPerSecond: number): Promise<void> {
    const others = this.#memberIds.toSpliced(at, 1)
    for (const node of this.#nodes) {
      await node.raft.proxy.throttle((peerId) => {
        const isSlow = node === this.node(at) || !others.includes(peerId)
        return isSlow ? bytesPerSecond : Number.POSITIVE_INFINITY
      })
    }
  }

  /** The catalog as a node reports it. */
  async catalogAt(at: number): Promise<Cluster['catalog']> {
    return (await clusterAt(this.node(at))).catalog
  }

  /** Isolates a node from the other nodes, but not its member from theirs. */
  cutOff(at: number): void {
    for (const cable of this.#cablesOf(at)) cable.cut()
  }

  mend(at: number): void {
    for (const cable of this.#cablesOf(at)) cable.mend()
  }

  /** Waits until every node has a member with a vote, and all members run. */
  async untilComplete(): Promise<void> {
    for (const node of this.#nodes) {
      this.#memberIds = await until(`${node.id} reports all members`, async () => {
        const { catalog } = await clusterAt(node)
        if (catalog?.state !== 'ok' || catalog.voters !== MEMBERS) return undefined
        const members = catalog.etcdMembers?.filter(({ state }) => state === 'running') ?? []
        const ids = this.#nodes.map(({ id }) => members.find(({ name }) => name === id)?.memberId)
        const known = ids.filter((id) => id !== undefined)
        return known.length === MEMBERS ? known : undefined
      })
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.kill()))
    for (const node of this.#nodes) await node[Symbol.asyncDispose]()
  }

  async #start(): Promise<void> {
    for (const node of this.#nodes) {
      for (const other of this.#nodes) {
        if (other !== node) node.cables.push(await TcpProxy.open(other.http))
      }
    }
    // The others can only join an existing cluster.
    await this.node(0).found()
    await this.node(0).kill()
    await Promise.all(this.#nodes.map((node) => node.start()))
    await this.untilComplete()
  }

  /** The proxies to and from a node. */
  #cablesOf(at: number): readonly TcpProxy[] {
    const { http, cables } = this.node(at)
    const toIt = this.#nodes.flatMap((node) => node.cables.filter(({ target }) => target === http))
    return [...cables, ...toIt]
  }

  /** Calls `act` for the connections to and from each other member. */
  async #eachPeer(at: number, act: (node: MemberNode, peerId: string) => Promise<void>) {
    for (const [other, node] of this.#nodes.entries()) {
      if (other === at) continue
      await act(node, this.#memberIds[at] ?? '')
      await act(this.node(at), this.#memberIds[other] ?? '')
    }
  }
}

function clusterAt({ http }: MemberNode): Promise<Cluster> {
  return callJson(`http://${http}${API_BASE}/cluster`)
}
