/**
 * Sends the stored rules to the machines that this node calls. It tracks only the applications that
 * have rules. `docs/adr/0032-rules-reach-machines-by-comparison.md` has the reasons.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import {
  appendTo,
  getOrAdd,
  untilAborted,
  withoutRepeats,
  type Actor,
  type ClockAndLog,
} from '@rollcall/runtime'
import type { Catalog, StoredRules } from '../../catalog/index.ts'
import type { InstancePlane } from '../../instances/index.ts'
import type { CallingNodes } from '../calls/calling-nodes.ts'
import type { NodeShares, Topic } from '../calls/node-shares.ts'
import type { CalledMachine, SentinelCallers } from './callers.ts'
import type { SentinelDirectory } from './directory.ts'
import { SENTINEL_ENV } from './machine.ts'
import {
  Recipient,
  SENDING,
  type DeliveryState,
  type Observations,
  type RecipientParts,
} from './recipient.ts'
import { Shipment, type CalledPort } from './shipment.ts'

export interface DeliveryOptions extends ClockAndLog {
  /** The id of this node. */
  readonly node: string
  readonly instances: Pick<InstancePlane, 'revisionOf'>
  readonly catalog: Pick<Catalog, 'sentinelRules' | 'readNow' | 'readable'>
  readonly directory: Pick<SentinelDirectory, 'beats'> & RecipientParts['directory']
  readonly nodes: Pick<CallingNodes, 'live' | 'isCutOff'>
  readonly callers: Pick<SentinelCallers, 'all'>
  readonly shares: Pick<NodeShares, 'topic'>
  readonly port: CalledPort
  /** Called when a machine that had lost or changed its rules has received them again. */
  readonly onRestored: () => void
}

interface App {
  /** The node that calls each healthy machine, by machine id. */
  nodes: ReadonlyMap<string, string>
  readonly recipients: Map<string, Recipient>
  /** The machines whose heartbeats this node has accepted, and not passed on yet. */
  readonly heard: Set<string>
  /**
   * The version of the instances and of the calling nodes when the machines were last divided among
   * the nodes.
   */
  version: string
  dividedAtMs: number
}

type Heard = (readonly [app: string, id: string])[]

const TICK_MS = 200
/**
 * The machines are also divided periodically, because the health of a machine can change without a
 * change of its instance.
 */
const DIVIDE_EVERY_MS = 5_000
const VISITS_PER_TURN = 50
/**
 * Heartbeats are forwarded in batches at this interval, because each message to a node costs a
 * handshake.
 */
const TELL_EVERY_MS = 600
const TELL_WITHIN_MS = 2_000
/** Rules and machines that appear so soon after the start probably existed before it. */
const STARTING_MS = 15_000

export class RuleDelivery implements Actor {
  readonly #options: DeliveryOptions
  readonly #parts: RecipientParts
  readonly #heard: Topic<Heard, null>
  readonly #apps = new Map<string, App>()
  readonly #shipments = new WeakMap<StoredRules, Shipment>()
  readonly #due = new Set<Recipient>()
  readonly #afterDue: (() => void)[] = []
  #catchingUp: Promise<boolean> | undefined
  #toldAtMs = -Infinity
  #startedAtMs = 0
  #cancelTick: (() => void) | undefined
  #cancelTurn: (() => void) | undefined
  /** Makes `run` reject after a bug. */
  #fail: (error: unknown) => void = () => {}

  constructor(options: DeliveryOptions) {
    this.#options = options
    this.#parts = {
      ...options,
      rules: options.catalog.sentinelRules,
      log: withoutRepeats(options.log, options.clock),
      isCutOff: () => options.nodes.isCutOff,
      afterOthers: () =>
        new Promise((resolve) => {
          if (this.#due.size === 0) resolve()
          else this.#afterDue.push(resolve)
        }),
      catchUp: () => (this.#catchingUp ??= this.#catchUp()),
      shipmentOf: (kind, stored) =>
        getOrAdd(this.#shipments, stored, () => new Shipment(kind, stored.rules)),
    }
    options.directory.beats.add((app, id) => this.#apps.get(app)?.heard.add(id))
    this.#heard = options.shares.topic('sentinel-heard', TELL_WITHIN_MS, (heard: Heard) => {
      for (const [app, id] of heard) this.#apps.get(app)?.recipients.get(id)?.heard()
      return null
    })
  }

  /** What this node has seen at a machine that it calls. */
  observationsOf({ app, id }: CalledMachine): Observations {
    return this.#apps.get(app)?.recipients.get(id)?.observations ?? {}
  }

  /** The state of a machine that this node calls. */
  stateOf(machine: CalledMachine): DeliveryState {
    const reason = this.#options.port.refusal(machine)
    if (reason !== undefined) return { delivery: 'not_called', reason }
    if (this.#parts.rules.of(machine.app).size === 0) return { delivery: 'current' }
    return this.#apps.get(machine.app)?.recipients.get(machine.id)?.state ?? SENDING
  }

  /**
   * Counts the machines with stored rules that this node calls (`kept`), and how many of them are
   * not current (`behind`).
   */
  counts(): { readonly kept: number; readonly behind: number } {
    const all = [...this.#apps.values()].flatMap(({ recipients }) => [...recipients.values()])
    const behind = all.filter(({ state }) => state.delivery !== 'current')
    return { kept: all.length, behind: behind.length }
  }

  async run(signal: AbortSignal): Promise<void> {
    const rules = this.#options.catalog.sentinelRules
    this.#startedAtMs = this.#options.clock.monotonicMs()
    const unfollow = rules.onChange((app) => this.#changed(app))
    try {
      for (const app of rules.apps()) this.#changed(app)
      await new Promise((resolve, reject) => {
        this.#fail = reject
        void untilAborted(signal).then(resolve)
      })
    } finally {
      unfollow()
      for (const app of this.#apps.keys()) this.#forget(app)
      this.#cancelTick?.()
      this.#cancelTurn?.()
    }
  }

  #changed(name: string): void {
    if (this.#parts.rules.of(name).size === 0) return this.#forget(name)
    const app = getOrAdd(this.#apps, name, newApp)
    for (const recipient of app.recipients.values()) recipient.dueAtMs = 0
    this.#tickAfter(0)
  }

  #forget(name: string): void {
    for (const recipient of this.#apps.get(name)?.recipients.values() ?? []) {
      recipient.isDropped = true
    }
    this.#apps.delete(name)
  }

  #tickAfter(ms: number): void {
    this.#cancelTick?.()
    this.#cancelTick = this.#options.clock.after(ms, () => this.#tick())
  }

  #tick(): void {
    const { clock, instances, nodes } = this.#options
    const nowMs = clock.monotonicMs()
    const live = JSON.stringify(nodes.live)
    for (const [name, app] of this.#apps) {
      const revision = instances.revisionOf({ env: SENTINEL_ENV, service: name })
      if (revision === undefined && app.nodes.size === 0) continue
      const version = `${revision} ${live}`
      if (version !== app.version || nowMs - app.dividedAtMs >= DIVIDE_EVERY_MS) {
        Object.assign(app, { version, dividedAtMs: nowMs })
        this.#divide(name, app)
      }
    }
    if (nowMs - this.#toldAtMs >= TELL_EVERY_MS) this.#tell(nowMs)
    for (const { recipients } of this.#apps.values()) {
      for (const one of recipients.values()) {
        if (!one.isBusy && one.dueAtMs <= nowMs) this.#due.add(one)
      }
    }
    if (!this.#cancelTurn) this.#turn()
    if (this.#apps.size > 0) this.#tickAfter(TICK_MS)
  }

  /**
   * Forwards each heartbeat to the node that calls its machine. That node needs it to send
   * the rules again.
   */
  #tell(nowMs: number): void {
    const heard = new Map<string, Heard>()
    for (const [name, app] of this.#apps) {
      for (const id of app.heard) {
        const node = app.nodes.get(id)
        if (node !== undefined) appendTo(heard, node, [name, id] as const)
      }
      app.heard.clear()
    }
    if (heard.size > 0) this.#toldAtMs = nowMs
    for (const [node, some] of heard) this.#heard.askAll(some, [node]).catch(this.#fail)
  }

  #divide(name: string, app: App): void {
    const { callers, clock, node: self } = this.#options
    const machines = callers.all(name)
    const before = app.nodes
    const hasJustStarted = clock.monotonicMs() - this.#startedAtMs < STARTING_MS
    app.nodes = new Map(machines.map(({ id, node }) => [id, node]))
    for (const [id, recipient] of app.recipients) {
      recipient.isDropped = app.nodes.get(id) !== self
      if (recipient.isDropped) app.recipients.delete(id)
    }
    for (const machine of machines) {
      if (machine.node !== self) continue
      const isTakenOver = hasJustStarted || before.has(machine.id)
      const recipient =
        app.recipients.get(machine.id) ?? new Recipient(machine, this.#parts, isTakenOver)
      recipient.machine = machine
      app.recipients.set(machine.id, recipient)
    }
  }

  /** Starts some of the due visits, and yields to the event loop before starting the rest. */
  #turn(): void {
    let count = 0
    for (const recipient of this.#due) {
      if ((count += 1) > VISITS_PER_TURN) break
      this.#due.delete(recipient)
      this.#visit(recipient).catch(this.#fail)
    }
    if (this.#due.size === 0) for (const go of this.#afterDue.splice(0, VISITS_PER_TURN)) go()
    const hasMore = this.#due.size + this.#afterDue.length > 0
    this.#cancelTurn = hasMore ? this.#options.clock.after(0, () => this.#turn()) : undefined
  }

  async #visit(recipient: Recipient): Promise<void> {
    recipient.isBusy = true
    await recipient.visit()
    recipient.isBusy = false
  }

  /**
   * Brings the catalog view up to date with a linearizable read. All visits that ask at the same
   * time share one read.
   */
  async #catchUp(): Promise<boolean> {
    const { catalog } = this.#options
    try {
      await Promise.resolve()
      if (catalog.readNow()?.staleMs !== undefined) return false
      await catalog.readable({ consistency: 'linearizable' })
      return true
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      return false
    } finally {
      this.#catchingUp = undefined
    }
  }
}

function newApp(): App {
  return { nodes: new Map(), recipients: new Map(), heard: new Set(), version: '', dividedAtMs: 0 }
}
