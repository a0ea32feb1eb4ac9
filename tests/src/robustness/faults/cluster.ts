/**
 * Three members of etcd and two nodes. Every connection between them, and from the clients to the
 * nodes, runs through a proxy that can simulate faults.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { TcpProxy } from '@rollcall/runtime/testing'
import { askEtcd, EtcdMembers, type EtcdMember } from '@rollcall/server/testing'
import { startServer, type Server } from '../../support/spawn-server.ts'
import { startBalancer, type BalancerName } from './balancers.ts'
import { PeerProxy } from './peer-proxy.ts'
import { MEMBERS } from './site.ts'

/** The timeout for a status request, since a suspended member never answers. */
const LEADER_WITHIN_MS = 500
const NODE_IDS = ['n1', 'n2'] as const
const never = new AbortController().signal

interface Node {
  readonly id: string
  /** The proxy for clients. */
  readonly proxy: TcpProxy
  /** The proxies to the members of etcd, or the one to their balancer. */
  readonly cables: readonly TcpProxy[]
  /** The running node, or the killed one. */
  server: Server
}

interface Parts {
  readonly etcd: EtcdMembers
  readonly proxies: readonly PeerProxy[]
  /** The hexadecimal ids of the members. */
  readonly ids: readonly string[]
  readonly nodes: readonly Node[]
  /** For each direct client of etcd, which is a node or the balancer, the proxies to the members. */
  readonly memberCables: readonly (readonly TcpProxy[])[]
}

/** Disposing stops all processes and removes their data. */
export class Cluster implements AsyncDisposable {
  readonly #parts: Parts
  readonly #opened: readonly AsyncDisposable[]

  private constructor(parts: Parts, opened: readonly AsyncDisposable[]) {
    this.#parts = parts
    this.#opened = opened
  }

  static async start(balancer?: BalancerName): Promise<Cluster> {
    const opened: AsyncDisposable[] = []
    try {
      return new Cluster(await open(opened, balancer), opened)
    } catch (error) {
      await closeAll(opened)
      throw error
    }
  }

  /** The URLs of the nodes for clients. */
  get urls(): readonly string[] {
    return this.#parts.nodes.map(({ proxy }) => `http://${proxy.address}`)
  }

  member(at: number): EtcdMember {
    const member = this.#parts.etcd.members[at]
    if (!member) throw new Error(`There is no member ${at}.`)
    return member
  }

  /** The leader according to the first member that answers; undefined if no member knows one. */
  async leader(): Promise<number | undefined> {
    const asked = this.#parts.etcd.endpoints.map(async (endpoint) => {
      const status = await statusOf(endpoint)
      const at = this.#parts.ids.indexOf(BigInt(status?.leader ?? 0).toString(16))
      if (at < 0) throw new Error(`${endpoint} knows of no leader.`)
      return at
    })
    const answer = Promise.any(asked).catch(() => undefined)
    const late = systemClock.sleep(LEADER_WITHIN_MS, never).then(() => undefined)
    return Promise.race([answer, late])
  }

  /** Isolates a member from the others, and optionally from the nodes. */
  async isolate(at: number, { alsoFromNodes }: { readonly alsoFromNodes: boolean }) {
    await this.#eachPeer(at, (proxy, id) => proxy.cut(id))
    if (alsoFromNodes) for (const cables of this.#parts.memberCables) cables[at]?.cut()
  }

  async rejoin(at: number): Promise<void> {
    await this.#eachPeer(at, (proxy, id) => proxy.mend(id))
    for (const cables of this.#parts.memberCables) cables[at]?.mend()
  }

  /** Isolates a node from all members. */
  cutOffNode(at: number): void {
    for (const cable of this.#node(at).cables) cable.cut()
  }

  mendNode(at: number): void {
    for (const cable of this.#node(at).cables) cable.mend()
  }

  killNode(at: number): Promise<void> {
    return this.#node(at).server.kill9()
  }

  /** Restarts a node with its data and address. */
  async startNode(at: number): Promise<void> {
    const node = this.#node(at)
    const { data, http } = node.server
    node.server = await startServer({ data, http, args: argsOf(node) })
  }

  /** Closes all connections between clients and a node. */
  hangUp(at: number): void {
    this.#node(at).proxy.breakAll()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { server } of this.#parts.nodes) await server[Symbol.asyncDispose]()
    await closeAll(this.#opened)
  }

  #node(at: number): Node {
    const node = this.#parts.nodes[at]
    if (!node) throw new Error(`There is no node ${at}.`)
    return node
  }

  /** Calls `act` for the connections to and from each peer. */
  async #eachPeer(at: number, act: (proxy: PeerProxy, peerId: string) => Promise<void>) {
    const { proxies, ids } = this.#parts
    for (const [other, proxy] of proxies.entries()) {
      if (other === at) continue
      await act(proxy, ids[at] ?? '')
      const own = proxies[at]
      if (own) await act(own, ids[other] ?? '')
    }
  }
}

/** Adds every opened resource to `opened`, in order. */
async function open(opened: AsyncDisposable[], name: BalancerName | undefined): Promise<Parts> {
  const keep = <T extends AsyncDisposable>(resource: T): T => {
    opened.push(resource)
    return resource
  }
  const proxies: PeerProxy[] = []
  const peersVia = async (url: string, at: number) => {
    const proxy = keep(await PeerProxy.before(new URL(url).host))
    proxies[at] = proxy
    return proxy.url
  }
  const etcd = keep(await EtcdMembers.start({ members: MEMBERS, peersVia }))
  const ids = await Promise.all(etcd.endpoints.map(idOf))
  const cableTo = async (url: string): Promise<TcpProxy> =>
    keep(await TcpProxy.open(new URL(url).host))
  const behind = name ? await Promise.all(etcd.endpoints.map(cableTo)) : []
  const urls = behind.map(({ url }) => url)
  const endpoints = name ? [keep(await startBalancer(name, urls)).url] : etcd.endpoints
  const nodes: Node[] = []
  for (const id of NODE_IDS) {
    const cables = await Promise.all(endpoints.map(cableTo))
    const server = keep(await startServer({ args: argsOf({ id, cables }) }))
    nodes.push({ id, cables, server, proxy: keep(await TcpProxy.open(server.http)) })
  }
  const memberCables = name ? [behind] : nodes.map(({ cables }) => cables)
  return { etcd, proxies, ids, nodes, memberCables }
}

async function closeAll(opened: readonly AsyncDisposable[]): Promise<void> {
  for (const one of opened.toReversed()) await one[Symbol.asyncDispose]()
}

function argsOf({ id, cables }: Pick<Node, 'id' | 'cables'>): readonly string[] {
  return ['--id', id, '--etcd', cables.map(({ address }) => `http://${address}`).join(',')]
}

/** 64-bit numbers are decimal strings. */
interface Status {
  readonly header: { readonly member_id: string }
  readonly leader?: string
}

async function statusOf(endpoint: string): Promise<Status | undefined> {
  const answer = askEtcd(endpoint, 'maintenance/status', {}).catch(() => undefined)
  return (await answer) as Status | undefined
}

async function idOf(endpoint: string): Promise<string> {
  const status = await statusOf(endpoint)
  if (!status) throw new Error(`${endpoint} does not report its id.`)
  return BigInt(status.header.member_id).toString(16)
}
