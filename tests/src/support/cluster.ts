/**
 * Runs registry nodes in separate processes, connected through proxies that can simulate faults.
 *
 * A node sends only on connections that it opens, so each pair has a proxy (`cable`) per direction:
 * after a cut from `a` to `b`, node `a` still receives from `b`. The nodes use the proxies as their
 * peers. The address that they advertise is a port that closes every connection, so that no traffic
 * bypasses the proxies.
 *
 * @module
 */

import {
  freePort,
  TcpProxy,
  temporaryFolder,
  until,
  type TemporaryFolder,
} from '@rollcall/runtime/testing'
import { rootsOf } from './cluster-status.ts'
import { startServer, type Server, type ServerOptions } from './spawn-server.ts'

const NAMES = ['a', 'b', 'c'] as const

/** Which messages of a node are lost: outgoing, incoming or both. */
export type Direction = 'out' | 'in' | 'both'

export interface ClusterOptions {
  /** Ids of the nodes. */
  readonly names?: readonly string[]
  /** Further options and variables of each node. */
  readonly args?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
}

interface Place {
  /** The listen address, the same after each restart. */
  readonly http: string
  readonly folder: TemporaryFolder
  /** The advertised address. */
  readonly deadEnd: TcpProxy
  /** The current node, or the last one. */
  server: Server | undefined
}

/** Disposing kills all nodes and removes their data. */
export class Cluster implements AsyncDisposable {
  readonly names: readonly string[]
  readonly #options: ClusterOptions
  readonly #places: ReadonlyMap<string, Place>
  readonly #cables: ReadonlyMap<string, TcpProxy>

  private constructor(
    options: ClusterOptions,
    places: ReadonlyMap<string, Place>,
    cables: ReadonlyMap<string, TcpProxy>,
  ) {
    this.names = [...places.keys()]
    this.#options = options
    this.#places = places
    this.#cables = cables
  }

  /** Opens the proxies without starting a node. */
  static async lay(options: ClusterOptions = {}): Promise<Cluster> {
    const names = options.names ?? NAMES
    const places = new Map<string, Place>()
    const cables = new Map<string, TcpProxy>()
    for (const name of names) {
      const http = `127.0.0.1:${await freePort()}`
      const [folder, deadEnd] = [await temporaryFolder(), await TcpProxy.open()]
      places.set(name, { http, folder, deadEnd, server: undefined })
      for (const other of names) {
        if (other !== name) cables.set(cableName(other, name), await TcpProxy.open(http))
      }
    }
    return new Cluster(options, places, cables)
  }

  /** Starts all nodes and waits until they are ready and synchronized. */
  static async start(options: ClusterOptions = {}): Promise<Cluster> {
    const cluster = await Cluster.lay(options)
    try {
      const starts = await Promise.allSettled(cluster.names.map((name) => cluster.start(name)))
      for (const start of starts) if (start.status === 'rejected') throw start.reason
      await cluster.agree()
      return cluster
    } catch (error) {
      await cluster[Symbol.asyncDispose]()
      throw error
    }
  }

  /** Throws if the node was never started. */
  node(name: string): Server {
    const { server } = this.#place(name)
    if (!server) throw new Error(`Node ${name} was never started.`)
    return server
  }

  /** The URL of a node, also before its start. */
  url(name: string): string {
    return `http://${this.#place(name).http}`
  }

  /** The URLs of all started nodes, sorted by name. */
  get urls(): readonly string[] {
    return this.names.filter((name) => this.#place(name).server).map((name) => this.url(name))
  }

  /** Starts or restarts a node with its existing data, and waits until it is ready. */
  async start(
    name: string,
    more: Pick<ServerOptions, 'args' | 'env' | 'command'> = {},
  ): Promise<Server> {
    const place = this.#place(name)
    const { args = [], env = {} } = this.#options
    const server = await startServer({
      http: place.http,
      data: place.folder.path,
      args: [...this.identity(name), ...args, ...(more.args ?? [])],
      env: { ...env, ...more.env },
      ...(more.command !== undefined && { command: more.command }),
    })
    place.server = server
    return server
  }

  /** The options with the id of a node and its peers. */
  identity(name: string): readonly string[] {
    const others = this.names.filter((other) => other !== name)
    const peers = others.map((other) => this.cable(name, other).address)
    const { deadEnd } = this.#place(name)
    return ['--id', name, '--peers', peers.join(','), '--advertise', deadEnd.address]
  }

  /** The proxy for messages from one node to another. */
  cable(from: string, to: string): TcpProxy {
    const cable = this.#cables.get(cableName(from, to))
    if (!cable) throw new Error(`There is no cable from ${from} to ${to}.`)
    return cable
  }

  /** Isolates a node from all others. */
  cutOff(name: string, direction: Direction = 'both'): void {
    for (const cable of this.#cablesOf(name, direction)) cable.cut()
  }

  /** Restores all connections. */
  mend(): void {
    for (const cable of this.#cables.values()) cable.mend()
  }

  /** Waits until all started nodes are ready and have the same records. */
  async agree(): Promise<void> {
    let seen: readonly string[] = []
    const areEqual = async () => {
      seen = await rootsOf(this.urls)
      return (!seen.includes('') && new Set(seen).size === 1) || undefined
    }
    try {
      await until('the nodes agree', areEqual, { everyMs: 50 })
    } catch (error) {
      throw new Error(`The nodes have different records: ${seen.join(', ')}.`, { cause: error })
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { server, folder } of this.#places.values()) {
      await server?.[Symbol.asyncDispose]()
      await folder[Symbol.asyncDispose]()
    }
    for (const { deadEnd } of this.#places.values()) await deadEnd[Symbol.asyncDispose]()
    for (const cable of this.#cables.values()) await cable[Symbol.asyncDispose]()
  }

  #place(name: string): Place {
    const place = this.#places.get(name)
    if (!place) throw new Error(`There is no node ${name} in this cluster.`)
    return place
  }

  #cablesOf(name: string, direction: Direction): readonly TcpProxy[] {
    const others = this.names.filter((other) => other !== name)
    const out = direction === 'in' ? [] : others.map((other) => this.cable(name, other))
    const into = direction === 'out' ? [] : others.map((other) => this.cable(other, name))
    return [...out, ...into]
  }
}

function cableName(from: string, to: string): string {
  return `${from} → ${to}`
}
