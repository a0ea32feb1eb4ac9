/**
 * Nodes, fetchers and Prometheus on one machine, and Java applications on others, in a network
 * without a link to that of this machine: Sentinel's command port listens on all interfaces.
 *
 * @module
 */

import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Cluster } from '@rollcall/protocol'
import {
  FROM_SOURCE,
  temporaryFolder,
  until,
  type Child,
  type TemporaryFolder,
} from '@rollcall/runtime/testing'
import { findProgram } from '../../../../scripts/programs/conda.ts'
import { descendantsOf, sendSignal } from '../../support/processes.ts'
import { COMMAND } from '../../support/run-cli.ts'
import { run } from '../programs.ts'
import { startAt, Switch, type Plug } from '../switch.ts'
import { classPathOf, type Release } from './jars.ts'
import { counterSums, folderSums, loggedSums, printedSums, type Series, type Sums } from './sums.ts'

export const APP = 'shop'
/** The worker groups: one writes to Prometheus, the other to a folder. */
export const GROUPS = ['remote', 'folder'] as const
export type Group = (typeof GROUPS)[number]

const PROMETHEUS = '127.0.0.1:9090'
const ENV = {
  ROLLCALL_TOKEN: 'the-token-of-root',
  ROLLCALL_CLUSTER_SECRET: 'the-secret-of-three-nodes',
  ROLLCALL_SENTINEL_UNHEALTHY_AFTER_MS: '30000',
}
const ACCESS = `
principals:
  old-apps: { networks: [10.77.0.0/24], policies: [legacy] }
policies:
  legacy:
    - { area: services, prefix: '', env: infra.sentinel, may: write }
`
/** Each question starts a process. */
export const SLOWLY = { everyMs: 1_000 }

/** A running `BusyShop.java`. */
export interface BusyShop {
  readonly child: Child
  readonly logs: string
  /** Calls these resources in each second from now on. */
  readonly steady: (resources: readonly string[]) => Promise<void>
  /** Calls these resources in one second. */
  readonly once: (...resources: readonly string[]) => Promise<void>
}

export interface BusyShopOptions {
  readonly release: Release
  /** `HOST:PORT` for its heartbeats. */
  readonly dashboard: string
  /** Default: a new machine. */
  readonly machine?: Plug
}

export class FetchSite implements AsyncDisposable {
  readonly network: Switch
  /** The folder of the group `folder`. */
  readonly store: string
  /** Every `sentinel fetch` so far. */
  readonly commands: Child[] = []
  readonly #folder: TemporaryFolder
  readonly #center: Plug
  readonly #nodes = new Set<string>()
  readonly #shops: BusyShop[] = []
  readonly #children: Child[] = []
  #marks = 0

  private constructor(network: Switch, folder: TemporaryFolder, center: Plug) {
    this.network = network
    this.store = join(folder.path, 'store')
    this.#folder = folder
    this.#center = center
  }

  static async open(): Promise<FetchSite> {
    const [network, folder] = [await Switch.open(), await temporaryFolder()]
    const site = new FetchSite(network, folder, await network.add())
    await mkdir(site.store)
    await writeFile(site.pathOf('access.yaml'), ACCESS)
    await writeFile(site.pathOf('prometheus.yaml'), '')
    const source = join(import.meta.dirname, 'BusyShop.java')
    await run(['javac', '-cp', await classPathOf('old'), '-d', folder.path, source])
    return site
  }

  pathOf(name: string): string {
    return join(this.#folder.path, name)
  }

  /** Returns `HOST:PORT` of a node. Nodes count from 1. */
  httpOf(node: number): string {
    return `${this.#center.address}:7${node}70`
  }

  /** Starts a node, or starts it again. Its charts come from the store of the group. */
  async startNode(node: number, charts: Group): Promise<Child> {
    const places = ['--http', this.httpOf(node), '--raft', `${this.#center.address}:7${node}71`]
    const files = ['--data', this.pathOf(`n${node}`), '--access', this.pathOf('access.yaml')]
    const joins = node === 1 ? [] : ['--join', this.httpOf(1)]
    const source =
      charts === 'folder'
        ? ['--sentinel-store', this.store]
        : ['--sentinel-query', `http://${PROMETHEUS}`]
    const options = ['--id', `n${node}`, ...places, ...files, ...joins, ...source]
    const child = this.#start(this.#center, [process.execPath, COMMAND, 'server', ...options])
    await child.line('where it listens', (line) => line.startsWith('listening') || undefined)
    this.#nodes.add(this.httpOf(node))
    const isVoting = async (): Promise<true | undefined> => {
      const { catalog } = await this.get<Cluster>('/cluster', node)
      return (catalog?.state === 'ok' && catalog.voters === this.#nodes.size) || undefined
    }
    // The third node can join without a wait for the second.
    if (this.#nodes.size !== 2) await until('all nodes vote', isVoting, SLOWLY)
    return child
  }

  /** With its default settings, it refuses a sample that is older than the last one of its series. */
  async startPrometheus(): Promise<Child> {
    const child = this.#start(this.#center, [
      (await findProgram('prometheus')).path,
      `--config.file=${this.pathOf('prometheus.yaml')}`,
      `--storage.tsdb.path=${this.pathOf('prometheus')}`,
      `--web.listen-address=${PROMETHEUS}`,
      '--web.enable-remote-write-receiver',
    ])
    await until('Prometheus is ready', () => this.series(), SLOWLY)
    return child
  }

  async startShop({ release, dashboard, ...given }: BusyShopOptions): Promise<BusyShop> {
    const machine = given.machine ?? (await this.network.add())
    const logs = this.pathOf(machine.address)
    const properties = [
      'file.encoding=UTF-8',
      `project.name=${APP}`,
      `csp.sentinel.dashboard.server=${dashboard}`,
      `csp.sentinel.heartbeat.client.ip=${machine.address}`,
      'csp.sentinel.heartbeat.interval.ms=2000',
      `csp.sentinel.log.dir=${logs}`,
    ].map((setting) => `-D${setting}`)
    const classPath = `${await classPathOf(release)}:${this.#folder.path}`
    const child = this.#start(machine, [
      'java',
      '-Xmx128m',
      ...properties,
      '-cp',
      classPath,
      'BusyShop',
    ])
    const confirmed = (): number => child.stdout.filter((line) => line === 'done').length
    const order = async (verb: string, resources: readonly string[]): Promise<void> => {
      const before = confirmed()
      child.send([verb, ...resources.map(encodeURIComponent)].join(' '))
      await until(`the shop confirms "${verb}"`, () => confirmed() > before || undefined)
    }
    const shop: BusyShop = {
      child,
      logs,
      steady: (resources) => order('steady', resources),
      once: (...resources) => order('once', resources),
    }
    this.#shops.push(shop)
    // Sentinel drops a second of one resource if it has logged a later one of another. That can
    // happen while its timer waits for classes to load.
    await untilInLog(shop, 'first')
    return shop
  }

  /** While its process is stopped, nothing passes. It listens on the loopback of the machine. */
  async startProxy(
    target: string,
    machine: Plug = this.#center,
  ): Promise<{ readonly child: Child; readonly address: string }> {
    const script = join(import.meta.dirname, 'proxy.ts')
    const child = this.#start(machine, [process.execPath, ...FROM_SOURCE, script, target])
    return { child, address: await child.line('its address', (line) => line) }
  }

  /** Starts `rollcall sentinel fetch`. */
  fetch(group: Group, servers: readonly string[] = [...this.#nodes]): Child {
    const store =
      group === 'folder'
        ? ['--store', this.store]
        : ['--remote-write', `http://${PROMETHEUS}/api/v1/write`]
    const child = this.#rollcall(['sentinel', 'fetch', '--group', group, ...store], servers)
    this.commands.push(child)
    return child
  }

  /** Runs a command with `--json`, which must succeed. */
  async rollcall<Answer>(words: readonly string[], node = 1): Promise<Answer> {
    const child = this.#rollcall([...words, '--json'], [this.httpOf(node)])
    await child.succeed()
    return JSON.parse(child.stdout.join('')) as Answer
  }

  /** Runs a command, which must succeed. Returns all that it has printed. */
  async outputOf(words: readonly string[]): Promise<string> {
    const child = this.#rollcall(words, [this.httpOf(1)])
    await child.succeed()
    return child.output
  }

  async get<Answer>(path: string, node = 1): Promise<Answer> {
    const url = `http://${this.httpOf(node)}/registry/v1${path}`
    return JSON.parse(await this.#curl(['--oauth2-bearer', ENV.ROLLCALL_TOKEN, url])) as Answer
  }

  /** Returns all samples that Prometheus has. */
  async series(): Promise<readonly Series[]> {
    const query = ['--data-urlencode', `query={app="${APP}"}[1h]`]
    const text = await this.#curl([...query, `http://${PROMETHEUS}/api/v1/query`])
    return (JSON.parse(text) as { data: { result: Series[] } }).data.result
  }

  /** Returns how many writes Prometheus has refused since its start. */
  async refusedWrites(): Promise<number> {
    const text = await this.#curl([`http://${PROMETHEUS}/metrics`])
    const count = /^prometheus_http_requests_total{code="400",handler="\/api\/v1\/write"} (\d+)$/m
    return Number(count.exec(text)?.[1] ?? 0)
  }

  /** Returns the calls that the applications have counted. */
  made(): Sums {
    return printedSums(this.#shops.flatMap(({ child }) => child.stdout))
  }

  async stored(group: Group): Promise<Sums> {
    return group === 'folder' ? folderSums(this.store) : counterSums(await this.series(), '')
  }

  /** Calls a new resource on each machine, and waits until the stores have it, and so all before it. */
  async untilStored(shops: readonly BusyShop[], groups: readonly Group[] = GROUPS): Promise<void> {
    const marks = shops.map((shop) => ({ shop, name: `mark-${(this.#marks += 1)}` }))
    await Promise.all(marks.map(({ shop, name }) => shop.once(name)))
    for (const group of groups) {
      const hasAll = async (): Promise<true | undefined> => {
        const sums = await this.stored(group)
        return marks.every(({ name }) => `passed ${name}` in sums) || undefined
      }
      await until(`the group ${group} has stored the present`, hasAll, SLOWLY).catch(
        (error: unknown) => {
          throw new Error(this.commands.map(({ output }) => output).join('\n\n'), { cause: error })
        },
      )
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#children) await killWithChildren(child)
    await this.network[Symbol.asyncDispose]()
    await this.#folder[Symbol.asyncDispose]()
  }

  #rollcall(words: readonly string[], servers: readonly string[]): Child {
    return this.#start(this.#center, [
      process.execPath,
      COMMAND,
      ...words,
      '--server',
      servers.join(),
    ])
  }

  #curl(args: readonly string[]): Promise<string> {
    return run(['nsenter', this.#center.net, 'curl', '-sSf', '-m', '20', '--noproxy', '*', ...args])
  }

  #start(plug: Plug, command: readonly string[]): Child {
    const child = startAt(plug, command, ENV)
    this.#children.push(child)
    return child
  }
}

/** Calls a new resource, and waits until Sentinel has logged it. */
export async function untilInLog({ once, logs }: BusyShop, resource: string): Promise<void> {
  await once(resource)
  await until(`${resource} is logged`, () => loggedSums([logs])[`passed ${resource}`])
}

/** As a loss of power does: no process sees the end of another. */
export async function killWithChildren(child: Child): Promise<void> {
  if (child.hasEnded) return
  child.signal('SIGSTOP')
  for (const pid of descendantsOf(child.pid)) sendSignal(pid, 'SIGKILL')
  await child.kill9()
}
