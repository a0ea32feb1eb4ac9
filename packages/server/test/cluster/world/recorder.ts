/**
 * Records the history of a simulated cluster: the visible instances and the state of a process after
 * each of its events, and the homes in its records at intervals.
 *
 * @module
 */

import type { InstanceKey } from '../../../src/instances/record/instance-key.ts'
import { effectiveStatus, isLive } from '../../../src/instances/record/record.ts'
import type { PeerMessage } from '../../../src/instances/replication/wire/messages.ts'
import { isZoneMessage } from '../../../src/instances/zones/messages.ts'
import type { Metrics } from '../../../src/telemetry/index.ts'
import { createHandles } from '../../../src/telemetry/metrics/all-metrics.ts'
import type { EventQueue } from '../../../src/testing/simulation/event-queue.ts'
import type { Links } from '../../../src/testing/simulation/links.ts'
import { History, type Traffic } from './history.ts'
import type { ClusterNode, NodeProcess } from './node.ts'
import { notePaths } from './paths.ts'

const SAMPLE_MS = 500

export class ClusterRecorder {
  readonly history = new History()
  readonly #queue: EventQueue
  readonly #links: Links
  readonly #nodes: ReadonlyMap<string, ClusterNode>
  /** Nodes with visible changes that were not recorded yet. */
  readonly #dirty = new Set<string>()
  /** A cache, since every sample looks up all keys. */
  readonly #keys = new Map<string, InstanceKey>()
  /** The earlier name of each renamed node that has not started yet. */
  readonly #formerNames = new Map<string, string>()

  constructor(queue: EventQueue, links: Links, nodes: ReadonlyMap<string, ClusterNode>) {
    this.#queue = queue
    this.#links = links
    this.#nodes = nodes
  }

  /** The metrics of the process of a node. */
  metricsOf(name: string): Metrics {
    return {
      ...createHandles(),
      changes: { inc: () => void this.#dirty.add(name) },
      claims: { inc: () => void (this.#traffic.claims += 1) },
      hidden: { inc: () => void (this.#traffic.hides += 1) },
      evictions: { inc: () => void (this.#traffic.evictions += 1) },
      peerRenewalsForwarded: { inc: (count = 1) => void (this.#traffic.forwarded += count) },
    }
  }

  /** Starts recording a node. */
  follow(name: string): void {
    this.#noteCondition(name)
    this.#sampleLater(name)
  }

  /** Records the state of a node after an event. */
  observe(name: string): void {
    const condition = this.history.condition(name)
    const wasReady = condition.last?.isReady
    this.#noteCondition(name)
    if (condition.last?.isReady !== wasReady) this.notePaths()
    if (!this.#dirty.delete(name)) return
    for (const [key, { views }] of this.history.keys) {
      const entry = this.entry(name, key)
      const view = entry?.isShown() === true ? entry : undefined
      views.get(name)?.set(
        this.#queue.nowMs,
        view && {
          lifetime: view.record.life.lifetime.at,
          contentVersion: view.record.content.contentVersion.at,
          version: view.record.content.version,
          status: effectiveStatus(view.record),
          held: view.heldSinceMs > 0,
        },
      )
    }
  }

  /** Records a process that has crashed, stalled or started, which has no event of its own. */
  observeEnd(name: string): void {
    const { nowMs } = this.#queue
    this.#noteCondition(name)
    this.notePaths()
    const isDead = this.#process(name)?.sim.isDead ?? true
    if (!isDead) return
    for (const { views } of this.history.keys.values()) views.get(name)?.set(nowMs, undefined)
  }

  renamed(from: string, name: string): void {
    this.fault(`${from} is renamed to ${name}`)
    this.#formerNames.set(name, from)
  }

  /** Call it before a process starts with the disk of the last one. */
  keepsDisk(node: string): void {
    const from = this.#formerNames.get(node) ?? node
    this.#formerNames.delete(node)
    const isAfterStop = this.#process(from)?.hasStopped === true
    this.history.keptDisks.push({ atMs: this.#queue.nowMs, node, from, isAfterStop })
  }

  notePaths(): void {
    notePaths(this.history, this.#links, this.#queue.nowMs)
  }

  /** Counts a sent message. */
  count(message: PeerMessage): void {
    if (isZoneMessage(message)) return
    const inner = message.kind === 'relay' ? message.message : message
    if (inner.kind === 'batch') {
      this.#traffic.batches += 1
      this.#traffic.records += inner.records.length
    } else if (inner.kind !== 'ack' && inner.kind !== 'forward' && inner.kind !== 'forward-ack') {
      this.#traffic.syncMessages += 1
    }
  }

  lost(from: string, to: string, { kind }: PeerMessage): void {
    if (kind !== 'batch' && kind !== 'ack') return
    const way = kind === 'batch' ? `${from} ${to}` : `${to} ${from}`
    this.history.lostBeats.push({ atMs: this.#queue.nowMs, way })
  }

  fault(what: string): void {
    this.history.faults.push({ atMs: this.#queue.nowMs, what })
  }

  /** The entry of a key on a node. */
  entry(node: string, key: string) {
    const core = this.#process(node)?.plane.core
    if (!core) return undefined
    let parsed = this.#keys.get(key)
    if (!parsed) {
      const [service = '', id = ''] = key.split(' ')
      parsed = { env: 'default', service, zone: core.options.zone, id }
      this.#keys.set(key, parsed)
    }
    return core.table.find(parsed)
  }

  get #traffic(): Traffic {
    return this.history.traffic(this.#queue.nowMs)
  }

  #process(name: string): NodeProcess | undefined {
    return this.#nodes.get(name)?.process
  }

  #noteCondition(name: string): void {
    const process = this.#process(name)
    const isUp = process !== undefined && !process.sim.isDead
    this.history.condition(name).set(this.#queue.nowMs, {
      isUp,
      isStalled: isUp && process.sim.isStalled,
      isReady: isUp && process.isReady,
      isIsolated: isUp && process.replicator.isolation.isCutOff,
    })
  }

  #sampleLater(name: string): void {
    this.#queue.after(SAMPLE_MS, () => {
      if (this.#process(name)?.sim.isRunning === true) this.#sample(name)
      this.#sampleLater(name)
    })
  }

  #sample(name: string): void {
    for (const [key, { homes }] of this.history.keys) {
      const record = this.entry(name, key)?.record
      const home = record && isLive(record) ? record.life.home : undefined
      homes.get(name)?.set(this.#queue.nowMs, home && `${home.node}#${home.inc}`)
    }
  }
}
