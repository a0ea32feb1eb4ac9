/**
 * Parts for tests of replication: records of other nodes, scripted neighbours of a plane, and complete
 * nodes on a simulated network.
 *
 * @module
 */

import { seededRandom } from '@rollcall/runtime'
import { ALIASES } from '../../bridges/aliases.ts'
import type { DefinitionStore } from '../../instances/plane-options.ts'
import { Entry, type HomeStanding, ServiceTable } from '../../instances/table/entry.ts'
import { InstancePlane, type InstanceKey } from '../../instances/index.ts'
import { NO_PEERS, type Neighbours, type Reach } from '../../instances/neighbours.ts'
import { contentOf, type InstanceRecord, type Life } from '../../instances/record/record.ts'
import type { BootEnd } from '../../instances/replication/boot.ts'
import { encodeMessage } from '../../instances/replication/wire/message-codec.ts'
import type { PeerMessage } from '../../instances/replication/wire/messages.ts'
import type { PeerTransport } from '../../instances/replication/peer-transport.ts'
import { Replicator } from '../../instances/replication/replicator.ts'
import { stampAt, type Origin, type Stamp } from '../../instances/record/stamp.ts'
import type { ZoneSettings } from '../../instances/zones/zones.ts'
import { createHandles } from '../../telemetry/metrics/all-metrics.ts'
import { DEFAULT_FACTS } from './default-facts.ts'
import { recordingLog } from '../observers/recording-log.ts'
import { EventQueue } from '../simulation/event-queue.ts'
import { CALM, Links } from '../simulation/links.ts'
import { SimNetwork } from '../simulation/sim-network.ts'
import { SimProcess } from '../simulation/sim-process.ts'

/** The start time of the wall clocks in tests, epoch milliseconds. */
export const WALL_MS = 1_700_000_000_000

export function keyOfId(id: string, service = 'web'): InstanceKey {
  return { env: 'default', service, zone: 'z1', id }
}

/** Creates an entry without a plane. */
export function looseEntry(id: string, record: InstanceRecord): Entry {
  const entry = new Entry(new ServiceTable({ env: 'default', service: 'web' }, 0), 'z1', id)
  entry.record = record
  return entry
}

/** The parts of a record that matter to a test. Times are wall times. */
export interface Written {
  readonly home?: Origin
  readonly genMs?: number
  readonly verMs?: number
  /** The writer of the version; by default its home. */
  readonly by?: Origin
  readonly cverMs?: number
  readonly version?: string
  readonly ttlMs?: number
}

export const HOME: Origin = { node: 'n2', inc: 1 }

function stampOf(wallMs: number, by: Origin): Stamp {
  return { at: stampAt(wallMs), by }
}

/** Creates the record of a live instance. */
export function liveRecord(written: Written = {}): InstanceRecord {
  const { home = HOME, genMs = WALL_MS, verMs = genMs, cverMs = genMs, by = home } = written
  const lifetime = stampOf(genMs, HOME)
  const facts = {
    ...DEFAULT_FACTS,
    hostname: 'h',
    addresses: ['http://10.0.0.1:80'],
    version: written.version ?? '1',
    ttlMs: written.ttlMs ?? 90_000,
  }
  const life: Life = {
    lifetime,
    cancelled: false,
    lifeVersion: stampOf(verMs, by),
    evicted: false,
    home,
    tombAtMs: 0,
  }
  const times = { registeredAtMs: genMs, upSinceMs: genMs }
  const contentVersion = stampOf(cverMs, by)
  const content = contentOf(facts, {
    lifetime,
    contentVersion,
    clientVersion: contentVersion,
    unknownFacts: [],
    ...times,
  })
  return { life, content, override: null }
}

/** Creates the tombstone of that instance, including its content. */
export function endedRecord(
  how: 'cancelled' | 'evicted',
  written: Written = {},
  tombAtMs = WALL_MS,
): InstanceRecord {
  const record = liveRecord(written)
  const life = record.life && { ...record.life, [how]: true, tombAtMs }
  return { ...record, life }
}

export interface ScriptedNeighbours extends Neighbours {
  /** By node. Other nodes are trusted. */
  readonly standings: Map<string, Exclude<HomeStanding, 'own'>>
  readonly known: Set<string>
  isolation: Reach
  isCatchingUp: boolean
  /** True when renewals can be forwarded. */
  hasRoute: boolean
  readonly told: { readonly id: string; readonly lifeOnly: boolean }[]
  readonly forwarded: string[]
}

/** Connects a plane to scripted neighbours. */
export function neighboursOf({ core }: InstancePlane): ScriptedNeighbours {
  const it: ScriptedNeighbours = {
    ...NO_PEERS,
    standings: new Map(),
    known: new Set(),
    hasRoute: true,
    told: [],
    forwarded: [],
    standing: ({ node }) => {
      return node === core.options.node ? 'lost' : (it.standings.get(node) ?? 'trusted')
    },
    isKnown: (node) => it.known.has(node),
    wrote: ({ id }, lifeOnly) => void it.told.push({ id, lifeOnly }),
    forward({ id }) {
      if (it.hasRoute) it.forwarded.push(id)
      return it.hasRoute
    },
  }
  core.connect(it)
  return it
}

/** A transport that records its calls, and delivers nothing. */
export interface NotedTransport extends PeerTransport {
  /** Addresses that were passed to `connect` and not to `disconnect`. */
  readonly wanted: Set<string>
  readonly sent: { readonly to: string; readonly message: PeerMessage }[]
  /** Nodes without a channel. */
  readonly shut: Set<string>
}

export function notedTransport(): NotedTransport {
  const it: NotedTransport = {
    wanted: new Set(),
    sent: [],
    shut: new Set(),
    connect: (address) => void it.wanted.add(address),
    disconnect: (address) => void it.wanted.delete(address),
    send(to, message) {
      if (it.shut.has(to)) return false
      it.sent.push({ to, message })
      return true
    },
  }
  return it
}

export interface TestNode {
  readonly plane: InstancePlane
  readonly replicator: Replicator
  readonly process: SimProcess
  /** The results of its boots. */
  readonly boots: BootEnd[]
  /** The addresses of the processes with its id, because of which it would have exited. */
  readonly clashes: readonly string[]
  /** The lines of its log, in the format of `recordingLog`. */
  readonly logged: readonly string[]
  readonly register: (id: string, version?: string) => void
  /** The sorted ids of the visible instances of `web`. */
  readonly ids: () => string[]
}

export interface Machine extends Partial<Omit<ZoneSettings, 'peers'>> {
  readonly definitions?: DefinitionStore
  readonly memoryLimitBytes?: number
  readonly env?: string
  readonly zone?: string
  readonly sites?: InstancePlane['place']['sites']
  readonly statusExpiry?: InstancePlane['core']['options']['statusExpiry']
  /** The version of messages that it can read. */
  readonly version?: number
  readonly skewMs?: number
  /** The name of an earlier node at the same address; by default, each node has its own address. */
  readonly at?: string
}

export interface TestNodes {
  readonly queue: EventQueue
  readonly links: Links
  readonly sent: { readonly from: string; readonly to: string; readonly message: PeerMessage }[]
  readonly run: (ms: number) => void
  /** Limits the bandwidth of one direction. Its messages then wait for each other. */
  readonly throttle: (from: string, to: string, bytesPerMs: number) => void
  /** Starts a node. `seeds` are names of other nodes. */
  readonly start: (name: string, seeds: readonly string[], machine?: Machine) => TestNode
}

/** How long a node still loads its catalog when it has the instances of its peers. */
const SERVES_AFTER_MS = 500

/** Creates complete nodes on a simulated network, which only loses messages on a broken link. */
export function testNodes(): TestNodes {
  const queue = new EventQueue()
  const links = new Links(seededRandom(1), CALM)
  const sent: TestNodes['sent'] = []
  const throttled = new Map<string, { readonly bytesPerMs: number; freeAtMs: number }>()
  const network = new SimNetwork({
    queue,
    links,
    onSent(from, to, message) {
      sent.push({ from, to, message })
      const link = throttled.get(`${from} ${to}`)
      if (!link) return
      const ms = encodeMessage(message).length / link.bytesPerMs
      link.freeAtMs = Math.max(link.freeAtMs, queue.nowMs) + ms
      links.slow(from, to, link.freeAtMs - queue.nowMs)
    },
  })
  return {
    throttle(from, to, bytesPerMs) {
      throttled.set(`${from} ${to}`, { bytesPerMs, freeAtMs: 0 })
    },
    sent,
    queue,
    links,
    run: (ms) => {
      queue.runUntil(queue.nowMs + ms)
    },
    start(name, seeds, { skewMs = 0, at = name, ...machine } = {}) {
      const random = seededRandom(name.length)
      const wallMs = () => WALL_MS + queue.nowMs + skewMs
      const process = new SimProcess({ queue, random, wallMs })
      return startNode({ ...machine, name, address: addressOf(at), seeds, process, network })
    },
  }
}

interface NodeSetUp extends Machine {
  readonly name: string
  readonly address: string
  readonly seeds: readonly string[]
  readonly process: SimProcess
  readonly network: SimNetwork
}

function startNode({
  name,
  address,
  seeds,
  process,
  network,
  env = 'default',
  zone = 'z1',
  sites = 'all',
  definitions,
  memoryLimitBytes,
  ...machine
}: NodeSetUp): TestNode {
  const { clock } = process
  const { log, lines } = recordingLog()
  const plane = new InstancePlane({
    aliases: ALIASES,
    node: name,
    env,
    zone,
    sites,
    statusExpiry: machine.statusExpiry,
    clock,
    random: seededRandom(1),
    log,
    metrics: createHandles(),
    definitions,
    memoryLimitBytes,
    limits: {
      instancesMax: 10_000,
      tombstonesMax: 10_000,
      changeRingSize: 1_000,
      defaultTtlMs: 90_000,
    },
  })
  const boots: BootEnd[] = []
  const clashes: string[] = []
  const replicator = new Replicator({
    core: plane.core,
    transport: (listener) => network.attach({ ...machine, node: name, address, process }, listener),
    seeds: seeds.map(addressOf),
    zones: { zoneServices: [], zoneHideAfterMs: Infinity, ...machine, peers: seeds.map(addressOf) },
    address: () => address,
    metrics: createHandles(),
    log,
    onBooted(end) {
      if (boots.push(end) > 1) return
      clock.after(SERVES_AFTER_MS, () => {
        plane.registerSelf({ addresses: [`http://${address}`] })
      })
    },
    onState() {},
    onClash: (other) => void clashes.push(other),
  })
  plane.core.connect(replicator)
  const tickLater = () => {
    clock.after(250, () => {
      plane.tick()
      tickLater()
    })
  }
  replicator.start()
  tickLater()
  const at = (id: string) => ({ env: 'default', service: 'web', id })
  return {
    plane,
    replicator,
    process,
    boots,
    clashes,
    logged: lines,
    register(id, version = '1') {
      plane.register({ ref: at(id), facts: { addresses: ['http://10.0.0.1:80'], version } })
    },
    ids: () => [...plane.snapshot(at('')).instances].map(({ id }) => id).toSorted(),
  }
}

function addressOf(name: string): string {
  return `${name}.test:7400`
}
