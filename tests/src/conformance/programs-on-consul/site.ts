/**
 * Three nodes and their clients on the loopback of one machine, whose network leads nowhere. As the
 * manual advises, the name `registry` has the addresses of all nodes.
 *
 * @module
 */

import { mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Cluster } from '@rollcall/protocol'
import { temporaryFolder, until, type Child, type TemporaryFolder } from '@rollcall/runtime/testing'
import { Machine, rollcall, stop } from '../machine.ts'
import { Switch } from '../switch.ts'

export const NODES = ['127.0.0.11', '127.0.0.12', '127.0.0.13'] as const
export type Node = (typeof NODES)[number]

/** What the programs get in place of the address of Consul's agent. */
export const REGISTRY = 'registry:7070'

const HOSTS = ['127.0.0.1 localhost site', ...NODES.map((node) => `${node} registry`)]

/** A key as Consul's API returns it. */
interface Key {
  readonly Value: string | null
  readonly Session?: string
  readonly LockIndex: number
}

export class Site implements AsyncDisposable {
  readonly machine: Machine
  readonly #network: Switch
  readonly #folder: TemporaryFolder
  readonly #nodes = new Map<Node, Child>()

  private constructor(machine: Machine, network: Switch, folder: TemporaryFolder) {
    this.machine = machine
    this.#network = network
    this.#folder = folder
  }

  static async open(): Promise<Site> {
    const [network, folder] = [await Switch.open(), await temporaryFolder()]
    const hosts = join(folder.path, 'hosts')
    await writeFile(hosts, `${HOSTS.join('\n')}\n`)
    return new Site(await Machine.open(network, 'site', hosts), network, folder)
  }

  path(name: string): string {
    return join(this.#folder.path, name)
  }

  /** Writes a file as JSON, which all programs read, and returns its path. */
  async file(name: string, content: object): Promise<string> {
    await mkdir(dirname(this.path(name)), { recursive: true })
    await writeFile(this.path(name), JSON.stringify(content))
    return this.path(name)
  }

  /** The program gets a home of its own, and uses no proxy. */
  start(command: readonly string[], env: Readonly<Record<string, string>> = {}): Child {
    return this.machine.start(command, { HOME: this.#folder.path, NO_PROXY: '*', ...env })
  }

  async startNodes(): Promise<void> {
    for (const node of NODES) this.#startNode(node)
    await this.#untilWhole()
  }

  /** Stops a node as an operator does, starts it again, and waits until the cluster is whole. */
  async restart(node: Node): Promise<void> {
    const running = this.#nodes.get(node)
    if (running) await stop(running, 'SIGTERM')
    this.#startNode(node)
    await this.#untilWhole()
  }

  /** Rejects unless the answer is JSON. `options` are curl's. */
  async json<Answer>(url: string, options: readonly string[] = []): Promise<Answer> {
    const text = await this.machine.get(url, ['--max-time', '30', ...options])
    return JSON.parse(text) as Answer
  }

  /** Waits until a session holds the key. Its value is decoded. */
  heldKey(name: string): Promise<Key> {
    return until(`a session holds ${name}`, async () => {
      const [key] = await this.json<Key[]>(`http://${REGISTRY}/v1/kv/${name}`)
      if (key?.Session === undefined) return undefined
      const { Session, LockIndex, Value } = key
      return { Session, LockIndex, Value: Value && Buffer.from(Value, 'base64').toString() }
    })
  }

  /** Returns the ports of the passing instances of a service that have a tag. */
  async ports(service: string, tag: string): Promise<number[]> {
    const url = `http://${REGISTRY}/v1/health/service/${service}?passing&tag=${tag}`
    const entries = await this.json<{ Service: { Port: number } }[]>(url)
    return entries.map(({ Service }) => Service.Port)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const each of [this.machine, this.#network, this.#folder])
      await each[Symbol.asyncDispose]()
  }

  #startNode(node: Node): void {
    const id = `r${NODES.indexOf(node) + 1}`
    const places = ['--http', `${node}:7070`, '--raft', `${node}:7071`, '--data', this.path(id)]
    const joins = ['--join', NODES.map((one) => `${one}:7070`).join()]
    this.#nodes.set(node, this.start(rollcall('server', '--id', id, ...places, ...joins)))
  }

  async #untilWhole(): Promise<void> {
    for (const node of NODES) {
      await until(`${node} is ready, with three voters`, async () => {
        await this.json(`http://${node}:7070/readyz?catalog=1`, ['--fail'])
        const { catalog } = await this.json<Cluster>(`http://${node}:7070/registry/v1/cluster`)
        return (catalog?.state === 'ok' && catalog.voters === NODES.length) || undefined
      })
    }
  }
}
