/**
 * A node of the simulated cluster: a machine with a clock and a disk, and its successive processes. A
 * process runs the production code of the plane, of replication and of the warm start, with simulated
 * time, network and files.
 *
 * @module
 */

import { hasCode } from '@rollcall/protocol/errors'
import { seededRandom, silentLog, sleepOn, untilAborted, type Clock } from '@rollcall/runtime'
import { ALIASES } from '../../../src/bridges/aliases.ts'
import { HORIZON_MS, TICK_MS } from '../../../src/instances/constants.ts'
import type { Entry } from '../../../src/instances/table/entry.ts'
import { InstancePlane, WarmStart } from '../../../src/instances/index.ts'
import { find } from '../../../src/instances/table/find.ts'
import {
  FIRST_PEER_VERSION,
  PEER_VERSION,
} from '../../../src/instances/replication/wire/peer-version.ts'
import { Replicator } from '../../../src/instances/replication/replicator.ts'
import type { Metrics } from '../../../src/telemetry/index.ts'
import type { SimNetwork } from '../../../src/testing/simulation/sim-network.ts'
import { SimProcess } from '../../../src/testing/simulation/sim-process.ts'
import type { EventQueue } from '../../../src/testing/simulation/event-queue.ts'
import type { Answer, Request } from './client.ts'
import { FOLDER, SimDisk, type Files } from './disk.ts'

export const EPOCH_MS = 1_700_000_000_000
const CANCEL_WAIT_MS = 200

export interface NodeOptions {
  readonly name: string
  /** Its `--id`, which another node may have too. */
  readonly id: string
  readonly zone: string
  /** `host:port` */
  readonly address: string
  readonly queue: EventQueue
  readonly network: SimNetwork
  readonly seed: number
  readonly ttlMs: number
  readonly tombstonesMax?: number
  readonly metrics: Metrics
  /** Called after each event in its process. */
  readonly onDone: () => void
  /** Called with the visible entries whose life only its disk had. */
  readonly onLoaded: (entries: readonly Entry[]) => void
  /** Called when another node with its id runs. Its process has ended. */
  readonly onClash: () => void
}

export function addressOf(name: string): string {
  return `${name.toLowerCase()}.test:7400`
}

export class ClusterNode {
  readonly name: string
  readonly options: NodeOptions
  /** The error of its wall clock. */
  skewMs = 0
  /** The version of messages that its next process can read. */
  version = PEER_VERSION
  files: Files = new Map()
  /** False saves the time of writing a large table, in a scenario without restarts. */
  writesFiles = true
  process: NodeProcess | undefined
  readonly #processes: NodeProcess[] = []

  constructor(options: NodeOptions) {
    this.options = options
    this.name = options.name
  }

  /** Starts a process. `seeds` are addresses of other nodes. */
  start(seeds: readonly string[], withDisk: boolean): void {
    const seed = this.options.seed * 1_000 + this.#processes.length + 1
    this.process?.sim.kill()
    if (!withDisk) this.files = new Map()
    this.process = new NodeProcess(this, { seeds, seed })
    this.#processes.push(this.process)
    this.process.start()
  }

  /** Ends the promises of all its processes. Node keeps a combined signal, and with it the whole run, until it aborts. */
  close(): void {
    for (const process of this.#processes) {
      process.sim.kill()
      process.stop(() => {})
    }
  }

  wallMs(): number {
    return EPOCH_MS + this.options.queue.nowMs + this.skewMs
  }
}

/** Callbacks for a request. */
export interface Reactions {
  /** The request was accepted. The answer may follow later. */
  readonly accepted: () => void
  readonly respond: (answer: Answer) => void
}

interface ProcessOptions {
  readonly seeds: readonly string[]
  readonly seed: number
}

export class NodeProcess {
  readonly sim: SimProcess
  readonly plane: InstancePlane
  readonly replicator: Replicator
  readonly version: number
  readonly #node: ClusterNode
  readonly #warmStart: WarmStart
  readonly #stopping = new AbortController()
  /** True while it stops and rejects requests. */
  isStopping = false
  /** True when it has stopped regularly, with its last write. */
  hasStopped = false
  #booted = (): void => {}
  #onStopped = (): void => {}

  constructor(node: ClusterNode, { seeds, seed }: ProcessOptions) {
    const { queue, network, metrics, onDone, ttlMs, tombstonesMax = 10_000 } = node.options
    const random = seededRandom(seed)
    this.#node = node
    this.version = node.version
    this.sim = new SimProcess({ queue, random, wallMs: () => node.wallMs(), onDone })
    this.plane = new InstancePlane({
      sites: 'all',
      aliases: ALIASES,
      node: node.options.id,
      env: 'default',
      zone: node.options.zone,
      clock: this.sim.clock,
      random,
      log: silentLog,
      metrics,
      limits: {
        instancesMax: 1_000_000,
        tombstonesMax,
        changeRingSize: 200,
        defaultTtlMs: ttlMs,
      },
    })
    this.#warmStart = this.#createWarmStart(seed)
    const { id, address } = node.options
    this.replicator = new Replicator({
      core: this.plane.core,
      transport: (listener) => {
        const { sim, version } = this
        return network.attach({ node: id, address, version, process: sim }, listener)
      },
      seeds,
      zones: { peers: seeds, zoneServices: [], zoneHideAfterMs: HORIZON_MS },
      address: () => address,
      metrics,
      log: silentLog,
      onBooted: () => {
        this.#booted()
        this.#settle()
      },
      onState: () => {},
      onClash: () => {
        this.sim.kill()
        node.options.onClash()
      },
    })
    this.plane.core.connect(this.replicator)
  }

  start(): void {
    this.#tickLater()
    // A rejection is a bug, and fails the test as an unhandled one.
    void this.#run(this.#stopping.signal)
    this.#settle()
  }

  /** True while it answers requests. */
  get isReady(): boolean {
    return !this.isStopping && this.plane.core.isServing && this.replicator.state.ready
  }

  /** Writes its files a last time, then ends and calls `done`. */
  stop(done: () => void): void {
    this.#onStopped = done
    this.#stopping.abort()
    this.#booted()
    this.#settle()
  }

  /** Handles a request like the HTTP API of a node. */
  handle(request: Request, { accepted, respond }: Reactions): void {
    if (!this.isReady) {
      respond({ status: 'unavailable' })
      return
    }
    try {
      respondTo(this, request, { accepted, respond })
    } catch (error) {
      if (hasCode(error, 'instance_not_found')) {
        // With a session, the node keeps a tombstone although the instance is unknown.
        if (request.op === 'cancel' && request.session !== undefined) accepted()
        respond({ status: 'not_found' })
      } else if (hasCode(error, 'invalid_argument')) respond({ status: 'invalid' })
      else if (hasCode(error, 'superseded')) {
        const { session } = error.details
        respond({ status: 'superseded', session: Number(session) })
      } else throw error
    }
  }

  /** Answers a cancel when a peer has acknowledged it, or after a timeout. */
  answerLater(request: Request, respond: () => void): void {
    let isAnswered = false
    const answer = () => {
      if (isAnswered) return
      isAnswered = true
      forget()
      stop()
      respond()
    }
    const stop = this.sim.clock.after(CANCEL_WAIT_MS, answer)
    let forget = () => {}
    const entry = find(this.plane.core, request.ref)
    if (entry) forget = this.replicator.whenShipped(entry, answer)
    else answer()
  }

  /** The order of a real node: read the files, copy the peers, merge the files, serve. */
  async #run(signal: AbortSignal): Promise<void> {
    const { address, onLoaded } = this.#node.options
    const { table } = this.plane.core
    await this.#warmStart.read(signal)
    const keeping = this.#node.writesFiles ? this.#warmStart.run(signal) : untilAborted(signal)
    await new Promise<void>((resolve) => {
      this.#booted = resolve
      if (signal.aborted) resolve()
      else this.replicator.start()
    })
    if (this.sim.isDead) return
    const lives = new Set(Array.from(table.entries(), ({ record }) => record.life))
    if (!signal.aborted) await this.#warmStart.fill(signal)
    onLoaded([...table.entries()].filter((one) => one.isShown() && !lives.has(one.record.life)))
    if (!signal.aborted) this.plane.registerSelf({ addresses: [`http://${address}`] })
    await keeping
    if (this.sim.isDead) return
    this.hasStopped = true
    this.sim.kill()
    this.#onStopped()
  }

  #createWarmStart(seed: number): WarmStart {
    const random = seededRandom(seed + 1)
    const clock: Clock = {
      ...this.sim.clock,
      sleep: (ms, signal) => sleepOn(clock, ms, signal),
      after: (ms, act) =>
        this.sim.clock.after(ms, () => {
          act()
          this.#settle()
        }),
    }
    const disk = new SimDisk(this.#node.files, clock, random)
    const parts = { plane: this.plane, clock, random, log: silentLog, onWrite: () => {} }
    return new WarmStart({ ...parts, folder: FOLDER, disk })
  }

  /** Lets the promises of the warm start continue before the next event. */
  #settle(): void {
    const { queue, onDone } = this.#node.options
    queue.afterPromises(onDone)
  }

  #tickLater(): void {
    this.sim.clock.after(TICK_MS, () => {
      this.plane.tick()
      this.#tickLater()
    })
  }
}

/** Adds a fact that nodes of the first release do not know. */
function addLaterFact({ plane: { core }, version }: NodeProcess, ref: Request['ref']): void {
  const entry = find(core, ref)
  const content = entry?.record.content
  if (!content || version === FIRST_PEER_VERSION) return
  if (content.contentVersion.by !== core.stamps.origin || content.unknownFacts.length > 0) return
  core.write(entry, { content: { ...content, unknownFacts: ['later'] } }, { event: 'content_set' })
}

function respondTo(process: NodeProcess, request: Request, { accepted, respond }: Reactions): void {
  const { plane } = process
  const { ref, session } = request
  switch (request.op) {
    case 'register': {
      const { version, ttlMs } = request
      const facts = { addresses: ['http://10.0.0.1:80'], version, ttlMs }
      const { instance } = plane.register({ ref, facts, session })
      addLaterFact(process, ref)
      const { life, content } = instance.record
      accepted()
      respond({ status: 'ok', home: life.home.node, content: content.contentVersion.at })
      break
    }
    case 'renew': {
      const { home } = plane.renew(ref, { session, content: request.content })
      accepted()
      respond({ status: 'ok', home })
      break
    }
    case 'cancel':
      plane.cancel(ref, session)
      accepted()
      process.answerLater(request, () => {
        respond({ status: 'ok' })
      })
      break
    case 'weigh':
      plane.set(ref, { weight: request.weight })
      respond({ status: 'ok' })
      break
    case 'override':
      plane.set(ref, { statusOverride: request.value })
      accepted()
      respond({ status: 'ok' })
      break
  }
}
