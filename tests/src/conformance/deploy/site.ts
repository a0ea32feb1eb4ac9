/**
 * Nodes that run in the image, with the files that the commands of the manual create.
 *
 * @module
 */

import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { ROOT, until, type Child } from '@rollcall/runtime/testing'
import { etcdProgram, isAtLeast } from '../../../../scripts/programs/etcd.mjs'
import { DEPLOYMENTS, manualCommands, type DeployedNode } from '../../support/deployments.ts'
import { COMMAND } from '../../support/run-cli.ts'
import { run } from '../programs.ts'
import type { Image } from './image.ts'
import { Network, type Machine } from './network.ts'

/** Each try starts a process. */
export const SLOWLY = { everyMs: 1_000 }
/** `doctor` warns about Debian's etcd 3.4 and 3.5. */
export const DOCTOR = isAtLeast(etcdProgram(), '3.6') ? ['doctor'] : ['doctor', '--ignore', 'etcd']

export interface RunningNode {
  readonly node: DeployedNode
  readonly machine: Machine
  readonly child: Child
}

/** Runs the steps of the manual that need no cluster in a new folder. Returns the folder that they create. */
export async function createConfiguration(
  cwd: string,
  isForPods: boolean,
  further: string = '',
): Promise<string> {
  await mkdir(cwd)
  const steps = [
    `rollcall() { '${process.execPath}' '${join(ROOT, COMMAND)}' "$@"; }`,
    manualCommands('2. Create the configuration'),
    isForPods ? manualCommands('Kubernetes').replaceAll(/^.*(kubectl|helm).*$/gm, '') : '',
    further,
  ]
  await run(['sh', '-ec', steps.join('\n')], { cwd })
  return join(cwd, 'cluster')
}

/** A cluster, and the workstation of its operator. */
export class Site {
  /** By host name. */
  readonly running = new Map<string, RunningNode>()

  readonly parts: {
    readonly image: Image
    readonly path: string
    readonly nodes: readonly DeployedNode[]
    readonly network: Network
    readonly workstation: Machine
  }

  constructor(parts: Site['parts']) {
    this.parts = parts
  }

  static async open(name: keyof typeof DEPLOYMENTS, image: Image, cwd: string): Promise<Site> {
    const nodes = DEPLOYMENTS[name]()
    const path = await createConfiguration(cwd, name === 'kubernetes')
    await run(['chown', '-R', image.user, path])
    const network = await Network.open(image, join(path, 'hosts'))
    return new Site({ image, path, nodes, network, workstation: await network.add('workstation') })
  }

  /** Starts a node on a new machine, to which its name does not lead yet. */
  async launch(node: DeployedNode): Promise<Child> {
    const { image, path, network } = this.parts
    await this.running.get(node.hostname)?.machine.unplug()
    const mounts: Record<string, string> = { '/etc/rollcall': join(path, 'config') }
    for (const volume of node.volumes) {
      const outside = (mounts[volume] = join(path, node.hostname, volume))
      await mkdir(outside, { recursive: true })
      // As on a new block device.
      await mkdir(join(outside, 'lost+found'), { recursive: true, mode: 0o700 })
      await run(['chown', image.user, outside])
    }
    const machine = await network.add(node.hostname)
    const env = { ...(await this.variables('rollcall.env')), ...node.env }
    const child = machine.launch({ command: [...image.entrypoint, ...node.args], env, mounts })
    this.running.set(node.hostname, { node, machine, child })
    return child
  }

  /** Launches a node, and waits until it listens. */
  async start(node: DeployedNode): Promise<Child> {
    const child = await this.launch(node)
    await child.line('that it listens', (line) => line.startsWith('listening on ') || undefined)
    return child
  }

  /** Starts all nodes, publishes their names when they run, and waits until no risk is left. */
  async startAll(): Promise<Child[]> {
    const children = await Promise.all(this.parts.nodes.map((node) => this.start(node)))
    await this.heal()
    return children
  }

  /** Lets the name of each node lead to its present machine. */
  publish(): Promise<void> {
    const names = [...this.running.values()].map(
      ({ node, machine }) => [node.dnsName, machine.address] as const,
    )
    return this.parts.network.publish(Object.fromEntries(names))
  }

  async heal(): Promise<void> {
    await this.publish()
    await until('doctor finds no risk', () => this.rollcall(DOCTOR), SLOWLY)
    // The ignored check would also report a member without a vote, and then the loss of a node is final.
    const haveVotes = async () => {
      const members = await this.rollcall(['members'])
      if (members.match(/\b(?:leader|follower)\b/g)?.length === this.running.size) return true
      throw new Error(members)
    }
    await until('all members vote', haveVotes, SLOWLY)
  }

  async variables(file: string): Promise<Record<string, string>> {
    const text = await readFile(join(this.parts.path, file), 'utf8')
    return Object.fromEntries(
      [...text.matchAll(/^(\w+)=(.*)$/gm)].map(([, name = '', value = '']) => [name, value]),
    )
  }

  /** Runs a command as the operator. */
  async rollcall(args: readonly string[]): Promise<string> {
    const { path, nodes, workstation } = this.parts
    const env = {
      ROLLCALL_SERVER: nodes.map(({ dnsName }) => `https://${dnsName}:7070`).join(','),
      ROLLCALL_CA: '/etc/rollcall/ca.crt',
      ROLLCALL_TOKEN: (await readFile(join(path, 'admin.token'), 'utf8')).trim(),
    }
    const mounts = { '/etc/rollcall': join(path, 'config') }
    return await outputOf(workstation.launch({ command: ['rollcall', ...args], env, mounts }))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.parts.network[Symbol.asyncDispose]()
    // Sites use the same host names, so each site's logs also have the name of its folder.
    const site = basename(dirname(this.parts.path))
    for (const [hostname, { child }] of this.running) {
      await writeFile(join(ROOT, `.cache/conformance-${site}-${hostname}.log`), child.output)
    }
  }
}

export async function outputOf(child: Child): Promise<string> {
  await child.succeed()
  return child.stdout.join('\n')
}
