/**
 * Three nodes, Java applications and a browser, in a network without a link to that of this
 * machine: Sentinel's command port listens on all interfaces, and has no authentication.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Cluster } from '@rollcall/protocol'
import { Child, until } from '@rollcall/runtime/testing'
import type { Browser } from 'playwright-core'
import { chromiumPath, launchChromium } from '../../../../scripts/debian/launch-chromium.ts'
import { COMMAND } from '../../support/run-cli.ts'
import { temporaryFolder, type TemporaryFolder } from '../../support/temporary-folder.ts'
import { run } from '../programs.ts'
import { Switch, type Plug } from '../switch.ts'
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
    const sources = ['Shop.java', 'WebShop.java'].map((name) => join(import.meta.dirname, name))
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
      const url = `http://${this.#httpOf('n1')}/registry/v1/cluster`
      const curl = ['curl', '-s', '--noproxy', '*', '--oauth2-bearer', TOKEN, url]
      const text = await run(['nsenter', this.#desk.net, ...curl])
      const { catalog } = JSON.parse(text) as Cluster
      return (catalog?.state === 'ok' && catalog.voters === NODES.length) || undefined
    })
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
    const settings = [
      `project.name=${app}`,
      `csp.sentinel.dashboard.server=${this.#httpOf(node)}`,
      `csp.sentinel.heartbeat.client.ip=${machine.address}`,
      `csp.sentinel.log.dir=${join(this.#folder.path, machine.address)}`,
      `shop.hasRule=${hasRule}`,
      ...(given.settings ?? []),
    ].map((setting) => `-D${setting}`)
    const classPath = `${await classPathOf(release)}:${this.#folder.path}`
    const main = release === 'spring' ? 'WebShop' : 'Shop'
    const java = this.#start(machine, ['java', '-Xmx128m', ...settings, '-cp', classPath, main])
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

  #start({ net }: Plug, command: readonly string[]): Child {
    const child = new Child({
      program: 'nsenter',
      args: [net, ...command],
      env: SECRETS,
      hasInput: true,
    })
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
