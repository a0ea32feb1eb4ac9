/**
 * Nodes that store the catalog in members of their own, started as the manual shows.
 *
 * @module
 */

import { API_BASE, type Cluster as ClusterView } from '@rollcall/protocol'
import { freePort, temporaryFolder, until, type TemporaryFolder } from '@rollcall/runtime/testing'
import { clusterOf } from './cluster-status.ts'
import { call, callJson, REPEATED } from './http.ts'
import { startServer, type Server } from './spawn-server.ts'

const LOG_LINES_SHOWN = 10

interface Place {
  http: string
  raft: string
  readonly folder: TemporaryFolder
  server: Server | undefined
}

export interface StartOptions {
  /** By default, every node but the first joins the first. Null: it joins none. */
  readonly join?: string | null
  /** Whether the node runs a member. Default: true. */
  readonly hasMember?: boolean
  /** Further options of `rollcall server`, which replace those above. */
  readonly args?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
  /** The `rollcall` command of another release. */
  readonly command?: string
}

/** Disposing kills all nodes and removes their data. */
export class MemberNodes implements AsyncDisposable {
  readonly #places = new Map<string, Place>()
  readonly #env: Readonly<Record<string, string>>

  constructor(env: Readonly<Record<string, string>> = {}) {
    this.#env = env
  }

  /** Starts a node, with the same options as before if it is restarted. */
  async start(id: string, options: StartOptions = {}): Promise<Server> {
    const place = this.#places.get(id) ?? (await this.#choose(id))
    const [first] = this.#places.values()
    const { join = first === place ? null : first?.http, hasMember = true } = options
    const args = ['--id', id]
    if (hasMember) args.push('--raft', place.raft)
    if (typeof join === 'string') args.push('--join', join)
    const env = { ...this.#env, ...options.env }
    place.server = await startServer({
      http: place.http,
      data: place.folder.path,
      args: [...args, ...(options.args ?? [])],
      env,
      ...(options.command !== undefined && { command: options.command }),
    })
    return place.server
  }

  /** Returns the addresses of these nodes, as `--join` and `--peers` take them. */
  async listOf(ids: readonly string[]): Promise<string> {
    for (const id of ids) if (!this.#places.has(id)) await this.#choose(id)
    return ids.map((id) => this.httpOf(id)).join(',')
  }

  /** Starts nodes at once, with one line for all. */
  async startAll(ids: readonly string[], options: StartOptions = {}): Promise<void> {
    const join = await this.listOf(ids)
    await Promise.all(ids.map((id) => this.start(id, { join, ...options })))
  }

  async stopAll(ids: readonly string[]): Promise<void> {
    await Promise.all(ids.map((id) => this.server(id).stop()))
  }

  /** Gives a stopped node a new HTTP address, and this raft address or a new one. */
  async move(id: string, raft?: string): Promise<void> {
    const place = this.#place(id)
    place.http = `127.0.0.1:${await freePort()}`
    place.raft = raft ?? `127.0.0.1:${await freePort()}`
  }

  raftOf(id: string): string {
    return this.#place(id).raft
  }

  /** Writes a key as soon as the node accepts it. A timeout shows the last answer and the log. */
  async putSoon(id: string, key: string, body = key): Promise<void> {
    await until(`${id} accepts a write`, async () => {
      const { url, stderr } = this.server(id)
      const { status, text } = await call(`${url}${API_BASE}/kv/${key}`, { method: 'PUT', body })
      if (status === 200) return true
      throw new Error([`${status} ${text}`, ...stderr.slice(-LOG_LINES_SHOWN)].join('\n'))
    })
  }

  /** Waits until a node answers a read of the key with this value. */
  async untilRead(id: string, key: string, value = key): Promise<void> {
    await until(
      `${id} returns ${key}`,
      async () => (await this.read(id, key)) === value || undefined,
    )
  }

  /** Returns the status of a read from the view of a node. */
  async statusOf(id: string, key: string): Promise<number> {
    return (await call(`${this.server(id).url}${API_BASE}/kv/${key}`, REPEATED)).status
  }

  /** Waits until a node has logged a message, and returns that line. */
  logged(id: string, message: string): Promise<Record<string, unknown>> {
    return until(`${id} logs "${message}"`, () => {
      const line = this.server(id).stderr.find((text) => text.includes(message))
      return line === undefined ? undefined : (JSON.parse(line) as Record<string, unknown>)
    })
  }

  server(id: string): Server {
    const server = this.#place(id).server
    if (!server) throw new Error(`${id} was not started.`)
    return server
  }

  httpOf(id: string): string {
    return this.#place(id).http
  }

  dataOf(id: string): string {
    return this.#place(id).folder.path
  }

  /** Writes a key through a node, and returns the status of the response. */
  async put(id: string, key: string, body: string): Promise<number> {
    const url = `${this.server(id).url}${API_BASE}/kv/${key}`
    return (await call(url, { method: 'PUT', body })).status
  }

  /** Reads the newest value through a node. */
  async read(id: string, key: string): Promise<unknown> {
    const url = `${this.server(id).url}${API_BASE}/kv/${key}?consistency=linearizable`
    return await callJson(url, REPEATED)
  }

  /** Waits until a node reports so many voters, all of which run. */
  async untilVoters(id: string, count: number): Promise<ClusterView> {
    return await until(`${id} reports ${count} voters`, async () => {
      const view = await this.clusterOf(id)
      const { catalog } = view
      const running = catalog?.etcdMembers?.filter(({ state }) => state === 'running').length
      const isComplete = catalog?.state === 'ok' && catalog.voters === count && running === count
      return isComplete ? view : undefined
    })
  }

  async clusterOf(id: string): Promise<ClusterView> {
    return await clusterOf(this.server(id).url)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { server } of this.#places.values()) await server?.kill9()
    for (const { folder } of this.#places.values()) await folder[Symbol.asyncDispose]()
  }

  async #choose(id: string): Promise<Place> {
    const [http, raft] = [await freePort(), await freePort()].map((port) => `127.0.0.1:${port}`)
    const folder = await temporaryFolder()
    const place: Place = { http: http ?? '', raft: raft ?? '', folder, server: undefined }
    this.#places.set(id, place)
    return place
  }

  #place(id: string): Place {
    const place = this.#places.get(id)
    if (!place) throw new Error(`There is no node ${id}.`)
    return place
  }
}
