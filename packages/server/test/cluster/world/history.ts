/**
 * The complete history of a run. The checkers read nothing else.
 *
 * @module
 */

import { Timeline } from './timeline.ts'

/** The visible state of a key on a node; undefined while the node does not show it. */
export interface View {
  /** The stamp numbers of the lifetime and of the content. */
  readonly lifetime: number
  readonly contentVersion: number
  readonly version: string
  /** The effective status. */
  readonly status: string
  readonly held: boolean
}

/** The state of the process of a node. */
export interface Condition {
  readonly isUp: boolean
  readonly isStalled: boolean
  /** True while it serves reads. */
  readonly isReady: boolean
  /** True while it hides nothing, because it hears fewer than half of the members. */
  readonly isIsolated: boolean
}

/** The path between two nodes in both directions: direct, through a third node, or none. */
export type Path = 'direct' | 'third' | 'none'

export type OpName = 'register' | 'renew' | 'cancel'

/** An event of a client process. */
export type ClientEvent = { readonly atMs: number; readonly process: number } & (
  | { readonly kind: 'started' }
  /** It ended without a cancel. */
  | { readonly kind: 'crashed' }
  /** It learned that a newer process owns its instance. */
  | { readonly kind: 'superseded' }
  /** It has sent its cancel, and stopped renewing. */
  | { readonly kind: 'leaving' }
  /** Its cancel was acknowledged, or it gave up. */
  | { readonly kind: 'left'; readonly acknowledged: boolean }
  /** A node accepted a request. `lifetime` and `contentVersion` are from the record after it. */
  | {
      readonly kind: 'accepted'
      readonly op: OpName
      readonly node: string
      readonly lifetime: number
      readonly contentVersion: number
      readonly version: string
    }
  /** It received the answer of a node. */
  | { readonly kind: 'answered'; readonly op: OpName; readonly node: string }
)

/** An override of an operator that a node accepted. */
interface OverrideEvent {
  readonly atMs: number
  readonly node: string
  readonly value: string | null
  /** Its stamp. The latest one wins. */
  readonly over: number
}

export interface KeyHistory {
  readonly key: string
  readonly hasSession: boolean
  readonly clientEvents: ClientEvent[]
  readonly overrides: OverrideEvent[]
  readonly views: Map<string, Timeline<View | undefined>>
  /** The home in the record of each node, `node#inc`, recorded at intervals. */
  readonly homes: Map<string, Timeline<string | undefined>>
  /** The times at which nodes that started alone loaded it from disk. */
  readonly loads: number[]
}

/** An event of the cluster, not of a client. */
export interface Fault {
  readonly atMs: number
  readonly what: string
}

/** The start of a process with the disk of an earlier one. Any other start has an empty disk. */
export interface KeptDisk {
  readonly atMs: number
  readonly node: string
  /** The name of the earlier process. */
  readonly from: string
  /** False when the earlier process was killed. */
  readonly isAfterStop: boolean
}

/** The counters of all nodes in one second of the run. */
export interface Traffic {
  batches: number
  records: number
  forwarded: number
  syncMessages: number
  claims: number
  hides: number
  evictions: number
}

export interface Final {
  /** The records and visible instances of each ready node, as text by key. */
  readonly records: ReadonlyMap<string, ReadonlyMap<string, string>>
  readonly shown: ReadonlyMap<string, ReadonlyMap<string, string>>
  /** The number of records of each node, and its digest. */
  readonly sizes: ReadonlyMap<string, number>
  readonly roots: ReadonlyMap<string, string>
  /** The size of the outbox for each open channel, by `sender receiver`. */
  readonly outbox: ReadonlyMap<string, number>
}

export class History {
  readonly nodes: string[] = []
  readonly conditions = new Map<string, Timeline<Condition>>()
  readonly paths = new Map<string, Timeline<Path>>()
  readonly keys = new Map<string, KeyHistory>()
  readonly faults: Fault[] = []
  readonly keptDisks: KeptDisk[] = []
  /** Expectations of the scenario that did not hold. */
  readonly findings: Fault[] = []
  readonly #lags = new Map<string, Timeline<number>>()
  /** Batches that stayed without an acknowledgement by chance, with their sender and receiver. */
  readonly lostBeats: { readonly atMs: number; readonly way: string }[] = []
  readonly seconds: Traffic[] = []
  readonly watcherFaults: { readonly atMs: number; readonly what: string }[] = []
  /** The states in the last seconds. The cluster must agree in one of them. */
  readonly finals: Final[] = []
  endMs = 0

  addNode(node: string): void {
    if (this.conditions.has(node)) return
    for (const other of this.nodes) this.paths.set(pairOf(node, other), new Timeline<Path>())
    this.nodes.push(node)
    this.conditions.set(node, new Timeline(sameCondition))
    for (const { views, homes } of this.keys.values()) {
      views.set(node, new Timeline(sameView))
      homes.set(node, new Timeline())
    }
  }

  addKey(key: string, hasSession: boolean): KeyHistory {
    const views = new Map(this.nodes.map((node) => [node, new Timeline(sameView)]))
    const homes = new Map(this.nodes.map((node) => [node, new Timeline<string | undefined>()]))
    const history: KeyHistory = {
      key,
      hasSession,
      clientEvents: [],
      overrides: [],
      views,
      homes,
      loads: [],
    }
    this.keys.set(key, history)
    return history
  }

  condition(node: string): Timeline<Condition> {
    return take(this.conditions, node)
  }

  /** The paths between two nodes. The path of a node to itself shows whether it is running. */
  path(one: string, other: string): Timeline<Path> {
    return take(this.paths, pairOf(one, other))
  }

  /** The extra delay of the link from one node to another; infinite while it is cut. A slow link is no path, but delivers. */
  lag(from: string, to: string): Timeline<number> {
    const way = `${from} ${to}`
    const lag = this.#lags.get(way) ?? new Timeline<number>()
    this.#lags.set(way, lag)
    return lag
  }

  traffic(atMs: number): Traffic {
    const second = Math.floor(atMs / 1_000)
    while (this.seconds.length <= second) this.seconds.push(noTraffic())
    return this.seconds[second] ?? noTraffic()
  }
}

function pairOf(one: string, other: string): string {
  return one < other ? `${one} ${other}` : `${other} ${one}`
}

export function isServing(condition: Condition | undefined): boolean {
  return condition !== undefined && condition.isUp && condition.isReady && !condition.isStalled
}

export function isRunning(condition: Condition | undefined): boolean {
  return condition !== undefined && condition.isUp && !condition.isStalled
}

export function noTraffic(): Traffic {
  return {
    batches: 0,
    records: 0,
    forwarded: 0,
    syncMessages: 0,
    claims: 0,
    hides: 0,
    evictions: 0,
  }
}

function take<T>(map: ReadonlyMap<string, T>, key: string): T {
  const found = map.get(key)
  if (found === undefined) throw new Error(`nothing is known of ${key}`)
  return found
}

function sameCondition(left: Condition, right: Condition): boolean {
  return (
    left.isUp === right.isUp &&
    left.isStalled === right.isStalled &&
    left.isReady === right.isReady &&
    left.isIsolated === right.isIsolated
  )
}

function sameView(left: View | undefined, right: View | undefined): boolean {
  if (!left || !right) return left === right
  return (
    left.lifetime === right.lifetime &&
    left.contentVersion === right.contentVersion &&
    left.version === right.version &&
    left.status === right.status &&
    left.held === right.held
  )
}
