/**
 * A simulated cluster with clients, watchers and operators, and methods for all faults. A scenario
 * schedules the events, and a seed decides the rest.
 *
 * @module
 */

import { seededRandom, type Random } from '@rollcall/runtime'
import { EMPTY_RECORD } from '../../../src/instances/record/record.ts'
import type { PeerMessage } from '../../../src/instances/replication/wire/messages.ts'
import type { InstanceStatus } from '@rollcall/protocol'
import { EventQueue } from '../../../src/testing/simulation/event-queue.ts'
import { Links, ROUGH, type Weather } from '../../../src/testing/simulation/links.ts'
import { SimNetwork } from '../../../src/testing/simulation/sim-network.ts'
import { ClientProcess, type Answer, type ClientHabits, type Request } from './client.ts'
import type { History, KeyHistory } from './history.ts'
import { addressOf, ClusterNode, EPOCH_MS } from './node.ts'
import { ClusterRecorder } from './recorder.ts'
import { takeFinal } from '../checks/final.ts'
import { ClusterWatchers } from './watchers.ts'

export interface WorldOptions {
  readonly seed: number
  readonly nodes: readonly string[]
  readonly zone?: string
  /** Another zone, with which this one shares the time and the network. */
  readonly beside?: ClusterWorld | undefined
  /** Addresses of nodes in other zones. */
  readonly otherSeeds?: readonly string[]
  readonly heartbeatMs?: number
  readonly ttlMs?: number
  readonly weather?: Weather
  /** Encodes and decodes every message. */
  readonly carry?: ((message: PeerMessage, version: number) => PeerMessage) | undefined
}

export interface Client {
  readonly key: string
  readonly service: string
  readonly id: string
  readonly habits: ClientHabits
  readonly history: KeyHistory
  /** The current process. An older one may still be running. */
  process: ClientProcess
}

const FINAL_MS = 2_000
const FINAL_EVERY_MS = 100

export class ClusterWorld {
  readonly zone: string
  readonly queue: EventQueue
  readonly random: Random
  readonly links: Links
  readonly nodes = new Map<string, ClusterNode>()
  readonly clients: Client[] = []
  readonly heartbeatMs: number
  readonly ttlMs: number
  readonly #network: SimNetwork
  readonly #options: WorldOptions
  readonly watchers = new ClusterWatchers(this)
  readonly #recorder: ClusterRecorder
  /** The recorders of all zones, by the ids of their nodes. */
  readonly #recorders: Map<string, ClusterRecorder>
  #processes = 0

  constructor(options: WorldOptions) {
    const { seed, weather = ROUGH, heartbeatMs = 3_000, ttlMs = 9_000, carry, beside } = options
    this.zone = options.zone ?? 'z1'
    this.queue = beside?.queue ?? new EventQueue()
    this.#recorders = beside ? beside.#recorders : new Map()
    this.#options = options
    this.random = seededRandom(seed)
    this.heartbeatMs = heartbeatMs
    this.ttlMs = ttlMs
    const { queue } = this
    this.links = beside?.links ?? new Links(seededRandom(seed + 1), weather)
    this.#recorder = new ClusterRecorder(queue, this.links, this.nodes)
    this.#network = beside
      ? beside.#network
      : new SimNetwork({
          queue,
          links: this.links,
          ...(carry && { carry }),
          onSent: (from, _to, message) => this.#recorders.get(from)?.count(message),
          onLost: (from, to, message) => this.#recorders.get(from)?.lost(from, to, message),
        })
    for (const name of options.nodes) this.addNode(name)
  }

  get history(): History {
    return this.#recorder.history
  }

  get nowMs(): number {
    return this.queue.nowMs
  }

  startAll(withDisk = false): void {
    for (const name of this.nodes.keys()) this.start(name, withDisk)
  }

  /** Runs until a time in milliseconds since the start. */
  runUntil(untilMs: number): Promise<void> {
    return this.queue.settleUntil(untilMs)
  }

  /** Runs to the end, and records the final states. */
  async finish(endMs: number): Promise<History> {
    await finishAll([this], endMs)
    this.close()
    return this.history
  }

  /** Frees the memory of the run. */
  close(): void {
    for (const node of this.nodes.values()) node.close()
  }

  at(seconds: number, act: () => void): void {
    this.queue.after(seconds * 1_000 - this.nowMs, act)
  }

  chance(share: number): boolean {
    return this.random() < share
  }

  /** A whole number below `below`. */
  pick(below: number): number {
    return Math.floor(this.random() * below)
  }

  // Nodes

  /** `at`: the name of an earlier node at the same address. `id`: of a node with the same id. */
  addNode(name: string, { at = name, id = name }: { at?: string; id?: string } = {}): void {
    const { queue, ttlMs } = this
    this.history.addNode(name)
    this.#recorders.set(id, this.#recorder)
    const node = new ClusterNode({
      name,
      id,
      zone: this.zone,
      address: addressOf(at),
      queue,
      network: this.#network,
      seed: this.#options.seed * 31 + this.nodes.size,
      ttlMs,
      metrics: this.#recorder.metricsOf(name),
      onDone: () => {
        this.#recorder.observe(name)
      },
      onClash: () => {
        this.#recorder.fault(`${name} detects another node with its id`)
        this.#recorder.observeEnd(name)
      },
      onLoaded: (entries) => {
        for (const entry of entries) {
          this.history.keys.get(`${entry.service.name} ${entry.id}`)?.loads.push(this.nowMs)
        }
      },
    })
    this.nodes.set(name, node)
    this.#recorder.follow(name)
  }

  /** Starts a process of a node. By default, all other nodes are its seeds. */
  start(name: string, withDisk = false, seeds: readonly string[] = this.#seedsOf(name)): void {
    this.#recorder.fault(`${name} starts${withDisk ? ' with its disk' : ''}`)
    const node = this.#node(name)
    if (withDisk) this.#recorder.keepsDisk(name)
    node.start(seeds, withDisk)
    this.#recorder.observe(name)
    this.#recorder.notePaths()
  }

  /** Ends the process of a node at once. Its disk stays. */
  crash(name: string): void {
    const node = this.#node(name)
    if (!node.process || node.process.sim.isDead) return
    this.#recorder.fault(`${name} crashes`)
    node.process.sim.kill()
    this.#recorder.observe(name)
    this.#recorder.observeEnd(name)
  }

  /** Stops a node regularly. */
  leave(name: string): void {
    const { process } = this.#node(name)
    if (!process?.sim.isRunning) return
    this.#recorder.fault(`${name} leaves`)
    process.isStopping = true
    this.#recorder.observe(name)
    const end = () => {
      process.sim.arrive(() => {
        process.stop(() => this.#recorder.observeEnd(name))
      })
    }
    process.replicator.leave(() => {
      this.queue.after(0, end)
    })
    this.queue.after(1_000, end)
  }

  /** Sets the message version of the next process of a node. */
  install(name: string, version: number): void {
    this.#node(name).version = version
  }

  stall(name: string, ms: number): void {
    const process = this.#node(name).process
    if (!process?.sim.isRunning) return
    this.#recorder.fault(`${name} stalls for ${Math.round(ms)} ms`)
    process.sim.stall()
    this.#recorder.observeEnd(name)
    this.queue.after(ms, () => {
      if (process.sim.isDead) return
      this.#recorder.fault(`${name} goes on`)
      process.sim.resume()
      this.#recorder.observe(name)
      this.#recorder.notePaths()
    })
  }

  jumpWall(name: string, ms: number): void {
    this.#recorder.fault(`the clock of ${name} jumps by ${Math.round(ms)} ms`)
    this.#node(name).skewMs += ms
  }

  /** Removes a node with a request to another node. */
  remove(at: string, name: string): void {
    this.#recorder.fault(`an operator removes ${name} at ${at}`)
    const process = this.#node(at).process
    if (process?.sim.isRunning) process.replicator.remove(name)
    this.#recorder.observe(at)
  }

  /** Adds a node with the address and the disk of a node that has ended. */
  rename(from: string, name: string): void {
    const { options, files, skewMs } = this.#node(from)
    this.addNode(name, { at: options.address.split('.')[0] ?? from })
    Object.assign(this.#node(name), { files, skewMs })
    this.#recorder.renamed(from, name)
  }

  /** Fails the run if a condition does not hold at a time. */
  expect(seconds: number, what: string, isSo: () => boolean): void {
    this.at(seconds, () => {
      if (!isSo()) this.history.findings.push({ atMs: this.nowMs, what: `expected that ${what}` })
    })
  }

  isUp(name: string): boolean {
    return this.nodes.get(name)?.process?.sim.isRunning ?? false
  }

  // The network

  /** Breaks the links from one group of nodes to another, by default in both directions. */
  cut(from: readonly string[], to: readonly string[], both = true): void {
    this.#recorder.fault(`${from.join()} ${both ? 'x' : '-x>'} ${to.join()}`)
    this.#eachWay(from, to, (one, other) => {
      this.links.cut(one, other)
      if (both) this.links.cut(other, one)
    })
  }

  heal(from: readonly string[], to: readonly string[]): void {
    this.#recorder.fault(`${from.join()} -- ${to.join()}`)
    this.#eachWay(from, to, (one, other) => {
      this.links.heal(one, other)
      this.links.heal(other, one)
    })
  }

  healAll(): void {
    this.#recorder.fault('all links work')
    this.links.healAll()
    this.#recorder.notePaths()
  }

  slow(from: string, to: string, ms: number): void {
    this.#recorder.fault(`${from} to ${to} takes ${Math.round(ms)} ms more`)
    this.links.slow(from, to, ms)
    this.#recorder.notePaths()
  }

  fill(from: string, to: string): void {
    this.#recorder.fault(`the way from ${from} to ${to} is full`)
    this.links.fill(from, to)
    this.#recorder.notePaths()
  }

  #eachWay(
    from: readonly string[],
    to: readonly string[],
    act: (one: string, other: string) => void,
  ): void {
    for (const one of from) for (const other of to) if (one !== other) act(one, other)
    this.#recorder.notePaths()
  }

  // Clients, operators, watchers

  /** Adds an instance without starting its client. */
  addClient(name: string, habits: Partial<ClientHabits> = {}, version = 'v1'): Client {
    const [service = 'web', id = name] = name.includes(' ') ? name.split(' ') : ['web', name]
    const key = `${service} ${id}`
    const { heartbeatMs, ttlMs } = this
    const whole: ClientHabits = {
      nodes: () => [...this.nodes.keys()],
      isBalanced: false,
      followsHome: false,
      hasSession: true,
      clockErrorMs: () => 0,
      heartbeatMs,
      ttlMs,
      ...habits,
    }
    const history = this.history.addKey(key, whole.hasSession)
    const client: Omit<Client, 'process'> = { key, service, id, habits: whole, history }
    const added = { ...client, process: this.#newProcess(client, version) }
    this.clients.push(added)
    return added
  }

  /** Starts a new process for an instance. The last one may still be running. */
  restartClient(client: Client, version = client.process.version): ClientProcess {
    client.process = this.#newProcess(client, version)
    client.process.start()
    return client.process
  }

  /** Sets or removes the override of an instance at a node. */
  override(client: Client, at: string, value: InstanceStatus | null): void {
    const process = this.#node(at).process
    if (!process?.sim.isRunning) return
    const request: Request = { op: 'override', ref: refOf(client), value }
    process.sim.arrive(() => {
      process.handle(request, {
        accepted: () => {
          const over = this.#recorder.entry(at, client.key)?.record.override?.over.at ?? 0
          client.history.overrides.push({ atMs: this.nowMs, node: at, value, over })
        },
        respond: () => {},
      })
    })
  }

  /** Patches the weight of an instance, which is part of its content. */
  weigh(client: Client, at: string, weight: number): void {
    const process = this.#node(at).process
    if (!process?.sim.isRunning) return
    process.sim.arrive(() => {
      const nothing = { accepted: () => {}, respond: () => {} }
      process.handle({ op: 'weigh', ref: refOf(client), weight }, nothing)
    })
  }

  isServing(name: string): boolean {
    const process = this.nodes.get(name)?.process
    return process?.sim.isRunning === true && process.isReady
  }

  #newProcess(client: Omit<Client, 'process'>, version: string): ClientProcess {
    this.#processes += 1
    const id = this.#processes
    const { key, habits, history } = client
    const { queue, random } = this
    // The clock of the new machine is sometimes behind the clock of the previous one.
    const behindMs = (this.chance(0.1) ? this.pick(60_000) : 0) - habits.clockErrorMs()
    return new ClientProcess(
      id,
      { ref: refOf(client), version },
      {
        habits,
        port: {
          queue,
          random,
          wallMs: () => EPOCH_MS + queue.nowMs - behindMs,
          send: (node, request, answer) => {
            this.#send({ id, key, node, request, history }, answer)
          },
          note: (event) => {
            history.clientEvents.push(event)
          },
        },
      },
    )
  }

  /** Delivers a request to a node, and its answer to the client, like a separate connection. */
  #send({ id, key, node, request, history }: Sending, answer: (answer: Answer) => void): void {
    const { links, queue } = this
    const isLost = (one: string, other: string) =>
      links.isCut(one, other) ||
      links.isCut(one.includes(' ') ? 'clients' : one, other.includes(' ') ? 'clients' : other)
    if (isLost(key, node)) return
    const process = this.#node(node).process
    queue.after(links.delayMs(key, node), () => {
      const back = (value: Answer) => {
        if (isLost(node, key)) return
        queue.after(links.delayMs(node, key), () => {
          answer(value)
        })
      }
      if (!process || process.sim.isDead) {
        back({ status: 'unreachable' })
        return
      }
      process.sim.arrive(() => {
        const accepted = () => {
          const { life, content } = this.#recorder.entry(node, key)?.record ?? EMPTY_RECORD
          const { op } = request
          if (!life || op === 'override' || op === 'weigh') return
          // A request of an older process has no effect.
          if (op === 'cancel' && !life.cancelled) return
          const version = op === 'register' ? request.version : ''
          const fact = { atMs: queue.nowMs, process: id, kind: 'accepted' as const }
          const stamps = {
            lifetime: life.lifetime.at,
            contentVersion: content?.contentVersion.at ?? 0,
          }
          history.clientEvents.push({ ...fact, op, node, ...stamps, version })
        }
        process.handle(request, { accepted, respond: back })
      })
    })
  }

  #node(name: string): ClusterNode {
    const node = this.nodes.get(name)
    if (!node) throw new Error(`there is no node ${name}`)
    return node
  }

  #seedsOf(name: string): string[] {
    const others = [...this.nodes.values()].filter((other) => other.name !== name)
    return [
      ...new Set(others.map(({ options }) => options.address)),
      ...(this.#options.otherSeeds ?? []),
    ]
  }
}

/** Runs zones that share their time to the end, and records their final states. */
export async function finishAll(worlds: readonly ClusterWorld[], endMs: number): Promise<void> {
  for (let atMs = endMs - FINAL_MS; atMs <= endMs; atMs += FINAL_EVERY_MS) {
    await worlds[0]?.runUntil(atMs)
    for (const world of worlds) world.history.finals.push(takeFinal(world))
  }
  for (const { watchers, history } of worlds) {
    watchers.checkAll()
    history.endMs = endMs
  }
}

interface Sending {
  readonly id: number
  readonly key: string
  readonly node: string
  readonly request: Request
  readonly history: KeyHistory
}

function refOf({ service, id }: { readonly service: string; readonly id: string }) {
  return { env: 'default', service, id }
}
