/**
 * Three nodes and the machines of their clients, in a network without a link to that of this
 * machine. The name `registry` leads to all nodes, and first to r1.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { join } from 'node:path'
import type { Cluster, Instance } from '@rollcall/protocol'
import { FROM_SOURCE, temporaryFolder, until, type Child } from '@rollcall/runtime/testing'
import { buildJava } from '../../../../bench/src/tools/maven.ts'
import { Lan } from '../lan.ts'
import { rollcall } from '../machine.ts'
import { Switch } from '../switch.ts'

export const NODES = ['r1', 'r2', 'r3'] as const
/** The machines whose address gives them their rights. */
const TOKENLESS = ['billing-1', 'orders-1', 'orders-2'] as const
const HOSTS = [...NODES, ...TOKENLESS, 'shipping-1', 'stock-1', 'cart-1', 'late-1', 'desk'] as const

export type Host = (typeof HOSTS)[number]

/** That of the applications. It may write services and keys, and no more. */
export const TOKEN = 'the-token-of-the-shop'

export const IS_SPRING_5 = process.env['SPRING_CLOUD'] === '5'

const ROOT_TOKEN = 'the-token-of-root'
const SECRETS = { ROLLCALL_TOKEN: ROOT_TOKEN, ROLLCALL_CLUSTER_SECRET: 'the-secret-of-three-nodes' }
const JVM = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xmx128m']

const accessFor = (addresses: readonly string[]): string => `
principals:
  tokenless: { networks: [${addresses.join()}], policies: [shop] }
  shop: { tokens: ['sha256:${createHash('sha256').update(TOKEN).digest('hex')}'], policies: [shop] }
policies:
  shop:
    - { area: services, prefix: '', may: write }
    - { area: keys, prefix: '', may: write }
`

export class Site extends Lan<Host> {
  static async open(): Promise<Site> {
    const site = new Site(await Switch.open(), await temporaryFolder())
    await site.openMachines(HOSTS)
    await site.file('access.yaml', accessFor(TOKENLESS.map((host) => site.on(host).address)))
    return site
  }

  /** Waits until it listens. The nodes have no `--call-networks`. */
  async startNode(id: (typeof NODES)[number]): Promise<Child> {
    const { address } = this.on(id)
    const places = ['--http', `${address}:7070`, '--raft', `${address}:7071`]
    const joins = id === 'r1' ? [] : ['--join', `${this.on('r1').address}:7070`]
    const files = ['--data', this.path(id), '--access', this.path('access.yaml')]
    const command = rollcall('server', '--id', id, ...places, ...joins, ...files)
    const child = this.on(id).start(command, SECRETS)
    await child.line('where it listens', (line) => line.startsWith('listening') || undefined)
    return child
  }

  async untilThreeVoters(): Promise<void> {
    await until('the catalog has three voters', async () => {
      const { catalog } = await this.#read<Cluster>('cluster')
      return (catalog?.state === 'ok' && catalog.voters === NODES.length) || undefined
    })
  }

  /** Starts `spring/Shop.java` with the starters of a registry, and waits until it runs. */
  async startSpring(
    host: Host,
    registry: 'eureka' | 'consul',
    properties: Readonly<Record<string, string>>,
  ): Promise<Child> {
    const classPath = await buildJava(join(import.meta.dirname, 'spring'), [
      `-P${registry}${IS_SPRING_5 ? ',spring-5' : ''}`,
    ])
    const all = { 'management.endpoints.web.exposure.include': 'health,prometheus', ...properties }
    const args = Object.entries(all).map(([name, value]) => `--${name}=${value}`)
    const child = this.on(host).start(['java', ...JVM, '-cp', classPath, 'shop.Shop', ...args])
    await child.line('that it runs', (line) => line.includes('Started Shop') || undefined, 200_000)
    return child
  }

  startSdk(host: Host, service: string, tags: readonly string[] = []): Child {
    const script = join(import.meta.dirname, 'sdk-shop.ts')
    return this.on(host).start([process.execPath, ...FROM_SOURCE, script, service, ...tags], {
      ROLLCALL_SERVER: NODES.map((node) => `http://${node}:7070`).join(),
      ROLLCALL_TOKEN: TOKEN,
    })
  }

  /** Returns the answer of the application on a machine. */
  ask(host: Host, path: string): Promise<string> {
    return this.on('desk').get(`http://${host}:8080${path}`, ['--max-time', '10'])
  }

  /** Returns the instances of a service, as the native API of the last node shows them. */
  async instances(service: string): Promise<readonly Instance[]> {
    return (await this.#read<{ instances?: Instance[] }>(`services/${service}`)).instances ?? []
  }

  /** Returns when r2 or r3 last renewed an instance. Only its home knows that. */
  async renewedAtMs({ service, id }: Instance): Promise<number> {
    const path = `services/${service}/instances/${id}`
    const seen = [await this.#read<Instance>(path, 'r2'), await this.#read<Instance>(path, 'r3')]
    return Math.max(...seen.map(({ lastRenewedAt = 0 }) => lastRenewedAt))
  }

  async #read<Answer>(path: string, node = 'r3'): Promise<Answer> {
    const options = ['--oauth2-bearer', ROOT_TOKEN, '--max-time', '10']
    const text = await this.on('desk').get(`http://${node}:7070/registry/v1/${path}`, options)
    return JSON.parse(text) as Answer
  }
}
