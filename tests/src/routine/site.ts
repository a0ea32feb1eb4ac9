/**
 * A cluster and an agent that run from the files of `rollcall init`, and the steps of their operator.
 *
 * @module
 */

import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  freePort,
  temporaryFolder,
  until,
  type Child,
  type TemporaryFolder,
} from '@rollcall/runtime/testing'
import { unitSetting } from '../support/deployments.ts'
import { call } from '../support/http.ts'
import { runCli, startCli } from '../support/run-cli.ts'

type Env = Readonly<Record<string, string>>

export interface SiteNode {
  readonly id: string
  readonly port: number
  /** Not on 127.0.0.1, where `freePort` keeps the UDP port as its lock. */
  readonly dns: string
  readonly raftPort: number
  child?: Child
}

export class Site implements AsyncDisposable {
  readonly nodes: readonly SiteNode[]
  readonly #folder: TemporaryFolder
  readonly #children: Child[] = []

  private constructor(folder: TemporaryFolder, nodes: readonly SiteNode[]) {
    this.#folder = folder
    this.nodes = nodes
  }

  static async init(): Promise<Site> {
    const nodes: SiteNode[] = []
    for (const id of ['node1', 'node2', 'node3']) {
      nodes.push({
        id,
        port: await freePort(),
        dns: `127.0.0.2:${await freePort()}`,
        raftPort: await freePort(),
      })
    }
    const site = new Site(await temporaryFolder(), nodes)
    await site.inFolder('init', '--nodes', nodes.map(({ port }) => `127.0.0.1:${port}`).join(','))
    return site
  }

  path(name: string): string {
    return join(this.#folder.path, name)
  }

  read(name: string): string {
    return readFileSync(this.path(name), 'utf8')
  }

  /** Replaces a file at once, as the manual advises. */
  write(name: string, text: string): void {
    writeFileSync(this.path(`${name}.new`), text)
    renameSync(this.path(`${name}.new`), this.path(name))
  }

  variables(name: string): Env {
    const pairs = this.read(name).matchAll(/(\w+)='?([^'\n]*)/g)
    return Object.fromEntries([...pairs].map(([, key = '', value = '']) => [key, value]))
  }

  /** Runs a command as the operator, and returns its output. Throws if it fails. */
  async run(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await runCli(
      args,
      args[0] === 'init' ? {} : this.variables('admin.env'),
    )
    if (code !== 0) throw new Error(`rollcall ${args.join(' ')} has failed:\n${stdout}\n${stderr}`)
    return stdout
  }

  inFolder(...args: string[]): Promise<string> {
    return this.run(...args, this.#folder.path)
  }

  launch(args: readonly string[], env: Env): Child {
    const child = startCli(args, env)
    this.#children.push(child)
    return child
  }

  /** Starts a node, and waits as `docs/operate/upgrading.md` says. */
  async start(node: SiteNode, env: Env = {}): Promise<void> {
    node.child = this.launch(['server', '--config', this.path(`${node.id}.yaml`)], {
      ROLLCALL_RAFT: `127.0.0.1:${node.raftPort}`,
      ROLLCALL_DNS: node.dns,
      ROLLCALL_STOP_DELAY: '1s',
      ...env,
    })
    const url = `http://127.0.0.1:${node.port}/readyz?catalog=1`
    const { child } = node
    await child.line('where it listens', (line) => line.startsWith('listening on ') || undefined)
    await until(`${node.id} is ready`, async () => (await call(url)).status === 200 || undefined)
  }

  async restartInTurn(env: Env = {}): Promise<void> {
    for (const node of this.nodes) {
      const end = await node.child?.stop()
      if (end?.code !== 0)
        throw new Error(`${node.id} has not stopped well:\n${node.child?.output}`)
      await this.start(node, env)
    }
  }

  startAgent(): Child {
    const [, ...args] = unitSetting('rollcall-agent.service', 'ExecStart')
    return this.launch(args, {
      ...this.variables('agent/agent.env'),
      ROLLCALL_AGENT_CONFIG: this.path('agent.yaml'),
    })
  }

  /** Takes a step, and waits until each node has loaded a file. Clients read theirs when they need them. */
  async untilLoaded(step: () => unknown): Promise<void> {
    const counts = (): number[] =>
      this.nodes.map(({ child }) => child?.output.split('loaded a changed file').length ?? 0)
    const before = counts()
    await step()
    const hasLoaded = (count: number, at: number): boolean => count > (before[at] ?? 0)
    await until('all nodes have loaded the file', () => counts().every(hasLoaded) || undefined)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#children) await child.kill9()
    await this.#folder[Symbol.asyncDispose]()
  }
}
