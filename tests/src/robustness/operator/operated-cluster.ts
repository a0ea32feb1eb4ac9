/**
 * Three nodes with a member and one without, and what an operator can do to them.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { etcdProgram } from '../../../../scripts/programs/etcd.mjs'
import { call } from '../../support/http.ts'
import { runCli } from '../../support/run-cli.ts'
import { JOURNAL_WITHIN_MS, SENT_WITHIN_MS, type Loss } from '../model/instance.ts'
import { freeAddress, OperatedNode } from './operated-node.ts'
import { flawOf, unready } from './whole.ts'

const LOOK_EVERY_MS = 200
const never = new AbortController().signal

export interface Outfit {
  readonly secret: string | undefined
}

export interface Operating {
  /** The limit of each wait. */
  readonly boundMs: number
  /** Called before each action. */
  readonly note: (line: string) => void
}

type Four = readonly [OperatedNode, OperatedNode, OperatedNode, OperatedNode]

/** Disposing kills all nodes and removes their data. */
export class OperatedCluster implements AsyncDisposable {
  readonly nodes: Four
  /** The URL of each node for clients; empty while they must not use it. */
  readonly urls: string[] = []
  /** When nodes may have lost changes of instances. */
  readonly losses: Loss[] = []
  /** The limit of each wait. */
  readonly boundMs: number
  #option: '--join' | '--peers' = '--join'
  readonly #note: (line: string) => void

  private constructor(nodes: Four, { boundMs, note }: Operating) {
    this.nodes = nodes
    this.#note = note
    this.boundMs = boundMs
    this.publish()
  }

  /** Gives all nodes the line of the manual, and does not start them. */
  static async lay({ secret }: Outfit, operating: Operating): Promise<OperatedCluster> {
    const secrets = secret === undefined ? [] : [secret]
    const etcd = etcdProgram()
    const lay = (id: string, raft?: string): Promise<OperatedNode> =>
      OperatedNode.lay({ id, raft, others: [], secrets, etcd })
    const voter = async (id: string): Promise<OperatedNode> => lay(id, await freeAddress())
    const nodes = [
      await voter('n0'),
      await voter('n1'),
      await voter('n2'),
      await lay('n3'),
    ] as const
    return new OperatedCluster(nodes, operating)
  }

  get voters(): readonly OperatedNode[] {
    return this.nodes.slice(0, -1)
  }

  /** The node without a member. */
  get withoutMember(): OperatedNode {
    return this.nodes[3]
  }

  get started(): readonly OperatedNode[] {
    return this.nodes.filter(({ isStarted }) => isStarted)
  }

  /** Gives the current addresses to all clients, and to the nodes for their next start. */
  publish(option = this.#option): void {
    this.#option = option
    const list = this.voters.map(({ line }) => line.http).join(',')
    for (const [at, node] of this.nodes.entries()) {
      node.set({ others: [node === this.withoutMember ? '--join' : option, list] })
      this.urls[at] = node.url
    }
  }

  /** Keeps all clients away from a node until `publish`. */
  hide(node: OperatedNode): void {
    this.urls[this.nodes.indexOf(node)] = ''
  }

  start(node: OperatedNode): void {
    this.#note(`start ${node.line.id}`)
    node.start()
  }

  async stop(node: OperatedNode): Promise<void> {
    // A process that is still loading has no handler for signals.
    await this.until(() => call(`${node.url}/healthz`).then(() => undefined))
    this.#note(`stop ${node.line.id}`)
    await node.stop()
  }

  async kill(node: OperatedNode): Promise<void> {
    this.#note(`kill ${node.line.id}`)
    await node.kill()
    this.#mayLose(node, node.endedMs - JOURNAL_WITHIN_MS)
  }

  /** The node loses the changes that it could not send to another one. */
  async empty(node: OperatedNode): Promise<void> {
    this.#note(`empty the folder of ${node.line.id}`)
    await node.delete()
    const others = this.nodes.filter((other) => other !== node).map(({ endedMs }) => endedMs)
    this.#mayLose(node, Math.min(node.endedMs, Math.max(...others)) - SENT_WITHIN_MS)
  }

  /** Runs `rollcall members …` against a node. Throws unless it ends with `code`. */
  async members(node: OperatedNode, args: readonly string[], code = 0): Promise<void> {
    const command = `members ${args.join(' ')} at ${node.line.id}`
    this.#note(command)
    const result = await runCli(['members', ...args, '--server', node.url])
    if (result.code === code) return
    throw new Error(`${command} ended with ${result.code}: ${result.stdout}${result.stderr}`)
  }

  untilReady(node: OperatedNode, query = ''): Promise<void> {
    return this.until(() => unready(node, query))
  }

  /** Waits until the started nodes form a whole cluster. */
  untilWhole(crashed = 0): Promise<void> {
    return this.until(() => flawOf(this.started, crashed))
  }

  /** Waits until `look` returns no obstacle. Throws after the bound, and when a node ends by itself. */
  async until(look: () => Promise<string | undefined> | string | undefined): Promise<void> {
    const ending = new AbortController()
    const late = systemClock.sleep(this.boundMs, ending.signal).then(() => null)
    let obstacle = 'a node does not answer'
    try {
      for (;;) {
        for (const node of this.nodes) node.assertRuns()
        const seen = await Promise.race([late, Promise.resolve().then(look).catch(String)])
        if (seen === undefined) return
        if (seen === null) throw new Error(`After ${this.boundMs / 1_000} s, ${obstacle}`)
        obstacle = seen
        await systemClock.sleep(LOOK_EVERY_MS, never)
      }
    } finally {
      ending.abort()
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.nodes.map((node) => node[Symbol.asyncDispose]()))
  }

  #mayLose(node: OperatedNode, fromMs: number): void {
    this.losses.push({ node: this.nodes.indexOf(node), fromMs, untilMs: systemClock.monotonicMs() })
  }
}
