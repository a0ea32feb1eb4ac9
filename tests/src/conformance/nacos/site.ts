/**
 * Three nodes at the ports of Nacos, and a machine for each of their clients. Dubbo and Sentinel
 * listen on all interfaces, so the network has no link to that of this machine.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import type { Cluster, Instance } from '@rollcall/protocol'
import { createAuthority, temporaryFolder, until, type Child } from '@rollcall/runtime/testing'
import { expect } from 'vitest'
import { Lan } from '../lan.ts'
import { rollcall, stop } from '../machine.ts'
import { becomes } from '../steps.ts'
import { innerPid, Switch } from '../switch.ts'

export const NODES = ['r1', 'r2', 'r3'] as const
/** The machines whose address gives them their rights. */
const TOKENLESS = ['provider', 'consumer'] as const
export const SDKS = ['rust', 'go', 'python-0', 'python-1'] as const
export const OLD_SPRINGS = ['spring-2021-1', 'spring-2021-5', 'spring-2022'] as const
export const SHOPS = ['shop-1', 'shop-2'] as const
const OTHERS = ['spring', 'edge', 'java-2', 'java-3', 'sdk', 'tls', 'desk'] as const
const HOSTS = [...NODES, ...TOKENLESS, ...OTHERS, ...SDKS, ...OLD_SPRINGS, ...SHOPS] as const

export type Node = (typeof NODES)[number]
export type Sdk = (typeof SDKS)[number]
export type OldSpring = (typeof OLD_SPRINGS)[number]
export type Shop = (typeof SHOPS)[number]
export type Host = (typeof HOSTS)[number]
type Env = Readonly<Record<string, string>>

/** That of the applications. It may write services and configurations, and no more. */
export const TOKEN = 'the-token-of-the-shop'

const ROOT_TOKEN = 'the-token-of-root'
const AS_ROOT = ['--oauth2-bearer', ROOT_TOKEN, '--max-time', '10']
const SECRETS = { ROLLCALL_TOKEN: ROOT_TOKEN, ROLLCALL_CLUSTER_SECRET: 'the-secret-of-three-nodes' }

const accessFor = (tokenless: readonly string[], withSentinel: string): string => `
principals:
  tokenless: { networks: [${tokenless.join()}], policies: [shop] }
  sentinel: { networks: [${withSentinel}], policies: [heartbeats] }
  shop: { tokens: ['sha256:${createHash('sha256').update(TOKEN).digest('hex')}'], policies: [shop] }
policies:
  shop:
    - { area: services, prefix: '', may: write }
    - { area: keys, prefix: nacos/, may: write }
  heartbeats:
    - { area: services, prefix: '', env: infra.sentinel, may: write }
`

export class Site extends Lan<Host> {
  readonly #nodes = new Map<Node, Child>()

  static async open(): Promise<Site> {
    const site = new Site(await Switch.open(), await temporaryFolder())
    await site.openMachines(HOSTS)
    const tokenless = TOKENLESS.map((host) => site.on(host).address)
    await site.file('access.yaml', accessFor(tokenless, site.on('spring').address))
    return site
  }

  /** Waits until they listen. */
  async startNodes(...ids: readonly Node[]): Promise<void> {
    await Promise.all(ids.map((id) => this.#startNode(id)))
  }

  /** Starts a node whose clock is eight hours ahead. Returns a function that corrects the clock. */
  async startAhead(id: Node): Promise<() => Promise<unknown>> {
    const preload = new URL('./clock-ahead.mjs', import.meta.url).href
    const child = await this.#startNode(id, { NODE_OPTIONS: `--import=${preload}` })
    return () => {
      process.kill(innerPid(child), 'SIGURG')
      return child.line(
        'that its clock is right',
        (line) => line.includes('clock is right') || undefined,
      )
    }
  }

  async stopNodes(signal: NodeJS.Signals, ...ids: readonly Node[]): Promise<void> {
    const running = [...this.#nodes].filter(([id]) => ids.includes(id))
    for (const id of ids) this.#nodes.delete(id)
    await Promise.all(running.map(([, child]) => stop(child, signal)))
  }

  /** Starts a registry of its own on the machine `tls`, and returns the file of its authority. */
  async startTlsNode(): Promise<string> {
    const authority = await createAuthority()
    const { cert, key } = await authority.server({ names: ['tls'] })
    const [certFile, keyFile] = [await this.file('tls.crt', cert), await this.file('tls.key', key)]
    await this.#startServer('tls', ['--tls-cert', certFile, '--tls-key', keyFile])
    return this.file('ca.crt', authority.ca)
  }

  /** Waits as an operator does before the next node is restarted. */
  async untilWhole(): Promise<void> {
    for (const node of NODES) {
      await until(`${node} is ready, with three voters`, async () => {
        await this.read('/readyz?catalog=1', node)
        const { catalog } = await this.read<Cluster>('/registry/v1/cluster', node)
        return (catalog?.state === 'ok' && catalog.voters === NODES.length) || undefined
      })
    }
  }

  /** Returns the answer of the application on a machine. */
  ask(host: Host, path: string): Promise<string> {
    return this.on('desk').get(`http://${host}:8080${path}`, ['--max-time', '30'])
  }

  /** Makes a call of the client of Nacos on a machine, and returns its result. */
  call(host: Host, ...words: readonly string[]): Promise<string> {
    return this.ask(host, `/${words.map(encodeURIComponent).join('/')}`)
  }

  /** Makes such a call, which must succeed. */
  async make(host: Host, ...words: readonly string[]): Promise<void> {
    expect(await this.call(host, ...words)).toMatch(/^(ok|true)$/)
  }

  async putConfig(dataId: string, content: string): Promise<void> {
    await this.rollcall('kv', 'put', `nacos/public/DEFAULT_GROUP/${dataId}`, content)
  }

  /** Returns the folder in which the client on a machine writes its logs and snapshots. */
  homeOf(host: Host): string {
    return this.path(`home-of-${host}`)
  }

  /** Returns the JSON at a path of a node. */
  async read<Answer>(path: string, node: Node = 'r3'): Promise<Answer> {
    const options = [...AS_ROOT, '--fail', '--header', 'Accept: application/json']
    return JSON.parse(await this.on('desk').get(`http://${node}:8848${path}`, options)) as Answer
  }

  /** Repeats a request until the last node accepts it. */
  async put(path: string, body: object): Promise<void> {
    const request = ['--request', 'PUT', '--json', JSON.stringify(body)]
    const options = [...AS_ROOT, ...request, '--write-out', '%{http_code}']
    await becomes(() => this.on('desk').get(`http://r3:8848${path}`, options), '200')
  }

  /** Returns the instances of a service, as the native API shows them. */
  async instances(service: string): Promise<readonly Instance[]> {
    const path = `/registry/v1/services/${encodeURIComponent(service)}`
    return (await this.read<{ instances?: Instance[] }>(path)).instances ?? []
  }

  /** Returns the output of a `rollcall` command that must succeed. */
  async rollcall(...args: readonly string[]): Promise<string> {
    const servers = [...this.#nodes.keys()].map((id) => `http://${id}:8848`).join()
    const env = { ROLLCALL_SERVER: servers, ROLLCALL_TOKEN: ROOT_TOKEN }
    const child = this.on('desk').start(rollcall(...args), env)
    await child.succeed()
    return child.stdout.join('\n')
  }

  async #startNode(id: Node, env: Env = {}): Promise<Child> {
    const joins = id === 'r1' ? [] : ['--join', `${this.on('r1').address}:8848`]
    const raft = ['--raft', `${this.on(id).address}:7071`]
    const child = await this.#startServer(id, [...raft, ...joins], env)
    this.#nodes.set(id, child)
    return child
  }

  async #startServer(id: Host, options: readonly string[], env: Env = {}): Promise<Child> {
    const { address } = this.on(id)
    const ports = ['--http', `${address}:8848`, '--nacos-grpc', `${address}:9848`]
    const files = ['--data', this.path(id), '--access', this.path('access.yaml')]
    const command = rollcall('server', '--id', id, ...ports, ...files, ...options)
    const child = this.on(id).start(command, { ...SECRETS, ...env })
    await child.line('where it listens', (line) => line.startsWith('listening') || undefined)
    return child
  }
}
