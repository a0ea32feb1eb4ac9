/**
 * Three nodes with `--peers`, which can be killed and started again. All processes share all cores.
 *
 * @module
 */

import { getOrAdd, systemClock } from '@rollcall/runtime'
import { freePort, until } from '@rollcall/runtime/testing'
import { settledMemory } from '../suite/settled-memory.ts'
import type { Leftovers } from '../tools/leftovers.ts'
import { sampleOf } from '../tools/metrics.ts'
import { startOurNode, type OurNode } from '../tools/our-node.ts'
import { receivedBytes } from '../tools/received-bytes.ts'
import { residentMiB } from '../tools/resident-memory.ts'
import { temporaryFolder } from '../tools/temporary-folder.ts'

export interface PeerPlan {
  /** A multiple of 1,000. */
  readonly instances: number
  /** The `rollcall` command; by default that of this checkout. */
  readonly command?: string
  /** The folder for the CPU profiles of the nodes that run at the end. */
  readonly profile?: string | undefined
  /** Whether to measure what a starting node receives, which needs the program `ss`. */
  readonly countsBytes?: boolean
}

export interface Started {
  /** The instances that the node lacked when it first reported that it is ready. */
  readonly lackedAtReady: number
  readonly residentMiB: number
  readonly receivedMiB: number
}

/** What must not happen, summed over all processes of the nodes. */
export interface NodeHarm {
  readonly hidden: number
  readonly evicted: number
  /** How often a node has logged a running node as lost. */
  readonly falseLosses: number
}

export const IDS = ['a', 'b', 'c'] as const
export const STEP_WITHIN_MS = 600_000
const LOOK_EVERY_MS = 250
const MEMORY_LOOKS = 2

type Id = (typeof IDS)[number]

export class PeerNodes {
  readonly #plan: PeerPlan
  readonly #started: Leftovers
  readonly #addresses = new Map<Id, string>()
  readonly #running = new Map<Id, OurNode>()
  /** The times at which each node was down, in epoch milliseconds. */
  readonly #outages = new Map<string, { fromMs: number; toMs: number }[]>()
  readonly #ended: OurNode[] = []
  #hidden = 0
  #evicted = 0

  /** `started` gets the processes and folders. */
  constructor(plan: PeerPlan, started: Leftovers) {
    this.#plan = plan
    this.#started = started
  }

  get urls(): string[] {
    return Array.from(this.#addresses.values(), (address) => `http://${address}`)
  }

  async startAll(): Promise<void> {
    for (const id of IDS) this.#addresses.set(id, `127.0.0.1:${await freePort()}`)
    await Promise.all(IDS.map((id) => this.#start(id)))
  }

  async kill(id: Id): Promise<void> {
    const node = this.#nodeOf(id)
    await this.#count(node)
    const outage = { fromMs: systemClock.wallMs(), toMs: Number.POSITIVE_INFINITY }
    getOrAdd(this.#outages, id, () => []).push(outage)
    await node.child.kill9()
  }

  /** Starts a killed node, and resolves when it has all instances. */
  async startAgain(id: Id, how: 'with its data' | 'empty'): Promise<Started> {
    await this.#start(id, how === 'empty' ? undefined : this.#nodeOf(id).data)
    const outage = this.#outages.get(id)?.at(-1)
    if (outage) outage.toMs = systemClock.wallMs()
    const lackedAtReady = await this.#lackedBy(id)
    await this.untilComplete(id)
    const bytes = this.#plan.countsBytes ? receivedBytes(this.#nodeOf(id).pid) : Number.NaN
    return { lackedAtReady, residentMiB: this.residentMiB(id), receivedMiB: bytes / 2 ** 20 }
  }

  residentMiB(id: Id): number {
    return residentMiB(this.#nodeOf(id).pid)
  }

  async untilComplete(id: Id): Promise<void> {
    await until(
      `${id} has all instances`,
      async () => (await this.#lackedBy(id)) === 0 || undefined,
      {
        withinMs: STEP_WITHIN_MS,
        everyMs: LOOK_EVERY_MS,
      },
    )
  }

  /** Returns the live heap of one node. The full collection for that pauses the node. */
  async liveBytes(): Promise<number> {
    return (await settledMemory(this.#nodeOf('a'), MEMORY_LOOKS)).heap
  }

  /** Call it once, at the end of the run. */
  async harm(): Promise<NodeHarm> {
    for (const node of this.#running.values()) await this.#count(node)
    const lines = this.#ended.flatMap(({ child }) => child.stderr)
    const falseLosses = lines.filter((line) => this.#isFalseLoss(line)).length
    return { hidden: this.#hidden, evicted: this.#evicted, falseLosses }
  }

  /** Node.js writes a profile only when it exits by itself. */
  async stopAll(): Promise<void> {
    for (const node of this.#running.values()) await node.stop()
  }

  async #start(id: Id, data?: string): Promise<void> {
    const { command, profile } = this.#plan
    const node = await startOurNode({
      core: 'any',
      id,
      http: this.#addresses.get(id) ?? '',
      args: ['--peers', [...this.#addresses.values()].join(',')],
      data: data ?? this.#started.use(await temporaryFolder()).path,
      logLevel: 'info',
      readyWithinMs: STEP_WITHIN_MS,
      profile,
      ...(command !== undefined && { command }),
    })
    this.#running.set(id, this.#started.use(node))
  }

  #nodeOf(id: Id): OurNode {
    const node = this.#running.get(id)
    if (!node) throw new Error(`The node ${id} was not started.`)
    return node
  }

  /** The nodes are instances too, and the count may lack any of them. */
  async #lackedBy(id: Id): Promise<number> {
    return Math.max(0, this.#plan.instances - (await this.#nodeOf(id).sample('rollcall_instances')))
  }

  /** Call it once for each process, just before its end. */
  async #count(node: OurNode): Promise<void> {
    const samples = await node.samples()
    this.#hidden += sampleOf(samples, 'rollcall_hidden_total')
    this.#evicted += sampleOf(samples, 'rollcall_evictions_total')
    this.#ended.push(node)
  }

  #isFalseLoss(line: string): boolean {
    if (!line.includes('"msg":"a node is lost"')) return false
    const { member, time } = JSON.parse(line) as Record<'member' | 'time', string>
    const atMs = Date.parse(time)
    const outages = this.#outages.get(member) ?? []
    return !outages.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs)
  }
}
