/**
 * Three nodes, Java applications and a browser, in a network without a link to that of this
 * machine: Sentinel's command port listens on all interfaces, and has no authentication.
 *
 * @module
 */

import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Cluster, SentinelRule, SentinelRuleKind } from '@rollcall/protocol'
import { temporaryFolder, until, type Child, type TemporaryFolder } from '@rollcall/runtime/testing'
import type { Browser } from 'playwright-core'
import { buildJava } from '../../../../bench/src/tools/maven.ts'
import { chromiumPath, launchChromium } from '../../../../scripts/programs/launch-chromium.ts'
import { COMMAND } from '../../support/run-cli.ts'
import { run } from '../programs.ts'
import { startAt, Switch, type Plug } from '../switch.ts'
import { classPathOf, type Release } from './jars.ts'

export const NODES = ['n1', 'n2', 'n3'] as const
export const TOKEN = 'the-token-of-root'

const SECRETS = { ROLLCALL_TOKEN: TOKEN, ROLLCALL_CLUSTER_SECRET: 'the-secret-of-three-nodes' }
/** As in the manual: the applications have no token. */
const ACCESS = `
principals:
  old-apps: { networks: [10.77.0.0/24], policies: [legacy] }
policies:
  legacy:
    - { area: services, prefix: '', env: infra.sentinel, may: write }
`

export interface ShopOptions {
  readonly app: string
  readonly release: Release
  /** The node that gets its heartbeats. */
  readonly node: string
  /** Default: a new machine. */
  readonly machine?: Plug
  /** Whether its code has an authority rule. */
  readonly hasRule?: boolean
  /** Further system properties, as `NAME=VALUE`. */
  readonly settings?: readonly string[]
}

/** A running `Shop.java`. */
export interface Shop {
  readonly machine: Plug
  /** Returns how many of 20 calls within a second pass. */
  readonly passed: (resource: string, caller?: string) => Promise<number>
  readonly kill9: () => Promise<void>
}

/** A running `Gateway.java`. */
export interface Gateway extends Pick<Shop, 'machine' | 'kill9'> {
  /** Returns how many of 20 requests pass. `header` is `NAME: VALUE`. */
  readonly passed: (path: string, header?: string) => Promise<number>
}

export class Site implements AsyncDisposable {
  readonly #network: Switch
  readonly #folder: TemporaryFolder
  /** Where the commands run. */
  readonly #desk: Plug
  readonly #nodes = new Map<string, { readonly plug: Plug; readonly child: Child }>()
  readonly #children: Child[] = []

  private constructor(network: Switch, folder: TemporaryFolder, desk: Plug) {
    this.#network = network
    this.#folder = folder
    this.#desk = desk
  }

  static async open(): Promise<Site> {
    const network = await Switch.open()
    return new Site(network, await temporaryFolder(), await network.add())
  }

  async startNodes(): Promise<void> {
    const sources = ['Shop.java', 'SteadyShop.java', 'WebShop.java'].map((name) =>
      join(import.meta.dirname, name),
    )
    const classPath = `${await classPathOf('old')}:${await classPathOf('spring')}`
    await run(['javac', '-cp', classPath, '-d', this.#folder.path, ...sources])
    const access = await this.file('access.yaml', ACCESS)
    for (const id of NODES) {
      const plug = await this.#network.add()
      const places = ['--http', '0.0.0.0:7070', '--raft', `${plug.address}:7071`]
      const joins = id === 'n1' ? [] : ['--join', this.#httpOf('n1')]
      const own = ['--id', id, '--advertise', `${plug.address}:7070`, ...places, ...joins]
      const data = ['--data', join(this.#folder.path, id), '--access', access]
      const child = this.#start(plug, [process.execPath, COMMAND, 'server', ...own, ...data])
      this.#nodes.set(id, { plug, child })
      await child.line('where it listens', (line) => line.startsWith('listening') || undefined)
    }
    await until('the catalog has three voters', async () => {
      const { catalog } = await this.get<Cluster>('/cluster')
      return (catalog?.state === 'ok' && catalog.voters === NODES.length) || undefined
    })
  }

  /** Reads a native route. This takes far less CPU from the applications than a command does. */
  async get<Answer>(path: string, node = 'n1'): Promise<Answer> {
    const url = `http://${this.#httpOf(node)}/registry/v1${path}`
    const curl = ['curl', '-s', '--noproxy', '*', '--oauth2-bearer', TOKEN, url]
    return JSON.parse(await run(['nsenter', this.#desk.net, ...curl])) as Answer
  }

  async kill(node: string): Promise<void> {
    await this.#node(node).child.kill9()
    this.#nodes.delete(node)
  }

  /** Runs `rollcall sentinel … --json`, which must succeed. */
  async sentinel<Answer>(words: readonly string[], node?: string): Promise<Answer> {
    const nodes = node === undefined ? [...this.#nodes.keys()] : [node]
    const servers = nodes.map((id) => `http://${this.#httpOf(id)}`).join(',')
    const command = [process.execPath, COMMAND, 'sentinel', ...words, '--server', servers, '--json']
    const child = this.#start(this.#desk, command)
    await child.succeed()
    return JSON.parse(child.stdout.join('')) as Answer
  }

  /** Stores rules with the command, and waits until the machines have them. */
  async store(app: string, kind: SentinelRuleKind, rules: readonly SentinelRule[]): Promise<void> {
    const file = await this.file('rules.json', JSON.stringify(rules))
    await this.sentinel(['rules', 'set', app, kind, '--file', file, '--wait', '60s'])
  }

  /** Returns how often `simple-http` on a machine has logged a command. */
  async timesCalled({ address }: Plug, command: string): Promise<number> {
    const folder = join(this.#folder.path, address)
    const logs = (await readdir(folder)).filter((name) => /^command-center\.log.*\d$/.test(name))
    const texts = await Promise.all(logs.map((name) => readFile(join(folder, name), 'utf8')))
    return texts.join('').split(new RegExp(`[Ss]ocket income: \\w+ /${command}\\b`)).length - 1
  }

  /** Sends a command to Sentinel on a machine, as the original dashboard does. */
  async command({ address }: Plug, name: string, fields: Record<string, string>): Promise<void> {
    const url = `http://${address}:8719/${name}?${new URLSearchParams(fields).toString()}`
    await run(['nsenter', this.#desk.net, 'curl', '-sf', '--noproxy', '*', url])
  }

  async statusOf(url: string): Promise<number> {
    const curl = ['curl', '-s', '--noproxy', '*', '-o', '/dev/null', '-w', '%{http_code}', url]
    return Number(await run(['nsenter', this.#desk.net, ...curl]))
  }

  async file(name: string, text: string): Promise<string> {
    const path = join(this.#folder.path, name)
    await writeFile(path, text, { mode: 0o700 })
    return path
  }

  async startShop({ app, release, node, hasRule = false, ...given }: ShopOptions): Promise<Shop> {
    const machine = given.machine ?? (await this.#network.add())
    const settings = [`shop.hasRule=${hasRule}`, ...(given.settings ?? [])]
    const classPath = `${await classPathOf(release)}:${this.#folder.path}`
    const main = release === 'spring' ? 'WebShop' : 'Shop'
    const java = this.#startJava({ app, node, machine, settings }, [classPath, main])
    let bursts = 0
    const passed = (resource: string, caller = 'anyone'): Promise<number> => {
      const id = `burst-${(bursts += 1)}`
      java.send([id, resource, caller].join('\t'))
      return java.line(id, (line) =>
        line.startsWith(`${id} `) ? Number(line.slice(id.length)) : undefined,
      )
    }
    return { machine, passed, kill9: () => java.kill9() }
  }

  async startGateway(
    given: Omit<ShopOptions, 'release' | 'hasRule'> & { readonly release: 'current' | 'old' },
  ): Promise<Gateway> {
    const profiles = given.release === 'old' ? ['-Pold'] : []
    const classPath = await buildJava(join(import.meta.dirname, 'gateway'), profiles)
    const machine = given.machine ?? (await this.#network.add())
    const java = this.#startJava({ ...given, machine }, [classPath, 'Gateway'])
    await java.line('its start', (line) => line.includes('Started Gateway') || undefined)
    const passed = async (path: string, header = 'X-None: 1'): Promise<number> => {
      const curl = ['curl', '-s', '--noproxy', '*', '-H', header, '-w', '\n=%{http_code}\n']
      const urls = `http://${machine.address}:8080${path}?call=[1-20]`
      const output = await run(['nsenter', this.#desk.net, ...curl, urls])
      if (output.match(/^=(?:204|429)$/gm)?.length !== 20) throw new Error(output)
      return output.match(/^=204$/gm)?.length ?? 0
    }
    return { machine, passed, kill9: () => java.kill9() }
  }

  /** The browser runs on the machine of the node, and reaches it at 127.0.0.1:7070. */
  async launchBrowser(node: string): Promise<Browser> {
    const script = `#!/bin/sh\nexec nsenter ${this.#node(node).plug.net} '${chromiumPath()}' "$@"\n`
    return launchChromium(await this.file('chromium', script))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#children) await child.kill9()
    await this.#network[Symbol.asyncDispose]()
    await this.#folder[Symbol.asyncDispose]()
  }

  #startJava(
    {
      app,
      node,
      machine,
      settings = [],
    }: Omit<ShopOptions, 'release'> & { readonly machine: Plug },
    [classPath, main]: readonly [string, string],
  ): Child {
    const properties = [
      `project.name=${app}`,
      `csp.sentinel.dashboard.server=${this.#httpOf(node)}`,
      `csp.sentinel.heartbeat.client.ip=${machine.address}`,
      `csp.sentinel.log.dir=${join(this.#folder.path, machine.address)}`,
      ...settings,
    ].map((setting) => `-D${setting}`)
    return this.#start(machine, [
      'java',
      '-Xmx128m',
      '-XX:TieredStopAtLevel=1',
      ...properties,
      '-cp',
      classPath,
      main,
    ])
  }

  #start(plug: Plug, command: readonly string[]): Child {
    const child = startAt(plug, command, SECRETS)
    this.#children.push(child)
    return child
  }

  #httpOf(node: string): string {
    return `${this.#node(node).plug.address}:7070`
  }

  #node(id: string): { readonly plug: Plug; readonly child: Child } {
    const node = this.#nodes.get(id)
    if (!node) throw new Error(`The node ${id} does not run.`)
    return node
  }
}
