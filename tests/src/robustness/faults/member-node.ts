/**
 * One node with a member of its own, and the proxies around it.
 *
 * @module
 */

import { rm } from 'node:fs/promises'
import {
  freePort,
  TcpProxy,
  temporaryFolder,
  type TemporaryFolder,
} from '@rollcall/runtime/testing'
import { descendantsOf, sendSignal } from '../../support/processes.ts'
import { startCli } from '../../support/run-cli.ts'
import { startServer, type Server } from '../../support/spawn-server.ts'
import { RaftPort } from './raft-port.ts'

interface Parts {
  readonly http: string
  readonly folder: TemporaryFolder
  readonly raft: RaftPort
  /**
   * The advertised address closes every connection, so that no node bypasses the proxies. If all
   * nodes start at once, they therefore wait for each other for half a minute.
   */
  readonly deadEnd: TcpProxy
  /** The proxy for clients. */
  readonly front: TcpProxy
}

export class MemberNode implements AsyncDisposable {
  readonly id: string
  /** The proxies to the other nodes. */
  readonly cables: TcpProxy[] = []
  readonly #parts: Parts
  #server: Pick<Server, 'pid' | 'kill9'> | undefined

  private constructor(id: string, parts: Parts) {
    this.id = id
    this.#parts = parts
  }

  /** Opens the proxies without starting the node. */
  static async lay(id: string): Promise<MemberNode> {
    const http = `127.0.0.1:${await freePort()}`
    return new MemberNode(id, {
      http,
      folder: await temporaryFolder(),
      raft: await RaftPort.open(),
      deadEnd: await TcpProxy.open(),
      front: await TcpProxy.open(http),
    })
  }

  get http(): string {
    return this.#parts.http
  }

  get front(): TcpProxy {
    return this.#parts.front
  }

  get raft(): RaftPort {
    return this.#parts.raft
  }

  /** Starts the node alone, which founds a cluster. */
  found(): Promise<void> {
    return this.#start([])
  }

  /** Starts the node with its data, or lets it join the others. */
  start(): Promise<void> {
    return this.#start(this.#join)
  }

  /** As `start`, but does not wait until the node is ready. */
  launch(): void {
    const { http, folder } = this.#parts
    const args = ['server', '--http', http, '--data', folder.path, ...this.#args(this.#join)]
    this.#server = startCli(args)
  }

  /** Its etcd ends with it. */
  async kill(): Promise<void> {
    await this.#server?.kill9()
  }

  /** Kills only etcd, which the node then restarts. */
  killEtcd(): void {
    const [, etcd] = this.#pids
    if (etcd !== undefined) sendSignal(etcd, 'SIGKILL')
  }

  /** Deletes its data. */
  async wipe(): Promise<void> {
    await rm(this.#parts.folder.path, { recursive: true })
  }

  /** Suspends the node and its etcd. Returns how to continue them. */
  suspend(): () => void {
    const pids = this.#pids
    for (const pid of pids) sendSignal(pid, 'SIGSTOP')
    return () => {
      for (const pid of pids) sendSignal(pid, 'SIGCONT')
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { folder, raft, deadEnd, front } = this.#parts
    await this.kill()
    for (const one of [raft, deadEnd, front, ...this.cables, folder]) {
      await one[Symbol.asyncDispose]()
    }
  }

  async #start(more: readonly string[]): Promise<void> {
    const { http, folder } = this.#parts
    this.#server = await startServer({ http, data: folder.path, args: this.#args(more) })
  }

  get #join(): readonly string[] {
    return ['--join', this.cables.map(({ address }) => address).join(',')]
  }

  #args(more: readonly string[]): readonly string[] {
    const { raft, deadEnd } = this.#parts
    return ['--id', this.id, '--advertise', deadEnd.address, ...raft.args, ...more]
  }

  /** The node and its etcd. The next descendant is a shell that ends etcd after the node. */
  get #pids(): readonly number[] {
    const { pid } = this.#server ?? {}
    return pid === undefined ? [] : [pid, ...descendantsOf(pid).slice(0, 1)]
  }
}
