/**
 * Answers questions about the machines of an application, on any node. It asks the nodes that call
 * those machines.
 *
 * @module
 */

import {
  invalidArgument,
  isGatewayKind,
  RegistryError,
  SENTINEL_RULE_KINDS,
  type SentinelApp,
  type SentinelMachine,
  type SentinelRuleKind,
} from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import { GARBLES, isGarbled, type CallFailure } from '@rollcall/sentinel'
import type { Catalog } from '../../catalog/index.ts'
import type { NodeShares, Topic } from '../calls/node-shares.ts'
import type { CalledMachine, SentinelCallers } from './callers.ts'
import type { RuleDelivery } from './delivery.ts'
import type { SentinelDirectory } from './directory.ts'
import { sentinelIdOf, reportsGateway } from './machine.ts'
import { noticesOf } from './notices.ts'
import { SENDING, type DeliveryState, type Observations } from './recipient.ts'
import { getCommand, rulesIn, type RuleList } from './rule-formats.ts'
import { NO_RULES, kindRefusal, failureText, type CalledPort } from './shipment.ts'

export interface AppMachinesOptions {
  readonly catalog: Pick<Catalog, 'sentinelRules'>
  readonly directory: Pick<SentinelDirectory, 'find' | 'isReplaced' | 'unhealthyAfterMs'>
  readonly clock: Pick<Clock, 'wallMs'>
  readonly callers: Pick<SentinelCallers, 'all'>
  readonly delivery: Pick<RuleDelivery, 'stateOf' | 'observationsOf'>
  readonly shares: Pick<NodeShares, 'topic'>
  readonly port: CalledPort
  /** The id of this node. */
  readonly node: string
}

export interface HeldQuery {
  readonly app: string
  /** Default: the first healthy machine that answers. */
  readonly machine?: string | undefined
  readonly kinds: readonly SentinelRuleKind[]
}

/** The rules of a machine, or why they cannot be used. */
export type HeldKind = { readonly kind: SentinelRuleKind } & (
  | { readonly rules: RuleList }
  | {
      readonly reason: string
      /** True if nothing indicates that the machine supports rules of this kind. */
      readonly lacksModule?: boolean
      /** The machine was not asked, or did not answer. */
      readonly isUnread?: boolean
    }
)

interface StatesQuestion {
  readonly app: string
  /** The newest revision of the application's rules that the asking node knows. */
  readonly revision: number
}

/** A node before 0.9.0 sends no observations, and ignores them. */
type MachineState = [id: string, state: DeliveryState, observations?: Observations]

const STATES_WITHIN_MS = 2_000
const HELD_WITHIN_MS = 5_000
/**
 * The size limit for a machine's answer about one kind of rules. Five such answers fit into the
 * answer of a node.
 */
const HELD_MAX_BYTES = 1_536 * 1_024
const MACHINES_TRIED = 3
const UNHEALTHY: DeliveryState = { delivery: 'unhealthy', reason: 'no heartbeats arrive from it' }
const REPLACED: DeliveryState = {
  delivery: 'unhealthy',
  reason: 'no heartbeats arrive from it, and another application has taken its address',
}
const UNHEARD: DeliveryState = { delivery: 'pending', reason: 'the nodes await its next heartbeat' }

interface Topics {
  readonly states: Topic<StatesQuestion, MachineState[]>
  readonly held: Topic<HeldQuery, HeldKind[]>
}

export class AppMachines {
  readonly #options: AppMachinesOptions
  readonly #common: Topics
  /**
   * Separate topics for questions that involve the gateway kinds of rules. A node of 0.3.0 skips
   * those kinds, and would report its machines as current. It does not know these topics, so it
   * replies that it cannot answer.
   */
  readonly #ofGateways: Topics

  constructor(options: AppMachinesOptions) {
    const { shares } = options
    const topics = (prefix: string): Topics => ({
      states: shares.topic(`${prefix}-states`, STATES_WITHIN_MS, (question: StatesQuestion) =>
        this.#ownStates(question),
      ),
      held: shares.topic(`${prefix}-held`, HELD_WITHIN_MS, (query: HeldQuery) => this.#read(query)),
    })
    this.#options = options
    this.#common = topics('sentinel')
    this.#ofGateways = topics('sentinel-gateway')
  }

  /**
   * Returns the rules and machines of an application. Both are empty for an unknown application.
   */
  async show(app: string): Promise<SentinelApp> {
    const { catalog, callers, directory } = this.#options
    const rules = SENTINEL_RULE_KINDS.flatMap((kind) => {
      const stored = catalog.sentinelRules.get(app, kind)
      return stored ? [{ kind, revision: stored.revision, count: stored.rules.length }] : []
    })
    const listed = directory.find(app)?.machines ?? []
    const called = new Map(callers.all(app).map((machine) => [machine.id, machine]))
    const nodes = Array.from(called.values(), ({ node }) => node)
    const question = { app, revision: this.#revisionOf(app) }
    const topics = rules.some(({ kind }) => isGatewayKind(kind)) ? this.#ofGateways : this.#common
    const { answers, failures } = await topics.states.askAll(question, nodes)
    const states = new Map([...answers.values()].flat().map(([id, ...rest]) => [id, rest]))
    const machines = listed.map((machine): SentinelMachine => {
      const { hostname, version, isHealthy: healthy, lastHeartbeatMs: lastHeartbeatAt } = machine
      const id = sentinelIdOf(machine)
      const { node, origin } = called.get(id) ?? {}
      const gateway = reportsGateway(machine) && { gateway: true }
      const facts = { id, hostname, version, ...gateway, healthy, lastHeartbeatAt }
      if (node === undefined) {
        if (healthy) return { ...facts, ...UNHEARD }
        const isReplaced = directory.isReplaced({ app, id }, lastHeartbeatAt)
        return { ...facts, ...(isReplaced ? REPLACED : UNHEALTHY) }
      }
      const [state] = states.get(id) ?? []
      const reason = failures.get(node) ?? 'another node is taking it over'
      if (!state) return { ...facts, node, delivery: 'pending', reason }
      // An origin names a machine only if no other machine may call the address.
      const callable = state.delivery !== 'not_called' && { callableFrom: origin?.machine ?? '*' }
      return { ...facts, node, ...callable, ...state }
    })
    const notices = noticesOf({
      app,
      rulesOf: (kind) => catalog.sentinelRules.get(app, kind)?.rules,
      machines: Array.from(called.values(), (one) => ({ ...one, ...states.get(one.id)?.[1] })),
    })
    return { app, rules, machines, ...(notices.length > 0 && { notices }) }
  }

  /**
   * Reads the rules that a machine has. Rejects with `instance_not_found`, with `invalid_argument`
   * if the nodes do not call the machine, and with `unavailable` if it does not answer.
   */
  async held(query: HeldQuery): Promise<{ machine: string; kinds: readonly HeldKind[] }> {
    const { app, machine: chosen } = query
    const { machines } = await this.show(app)
    const rank = ({ delivery }: SentinelMachine): number =>
      ['failed', 'not_called'].indexOf(delivery)
    const candidates = machines
      .filter(({ id, node }) => node !== undefined && id === (chosen ?? id))
      .sort((a, b) => rank(a) - rank(b))
    let failure: RegistryError | undefined
    for (const machine of candidates.slice(0, MACHINES_TRIED)) {
      try {
        return { machine: machine.id, kinds: await this.#heldBy(machine, query) }
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error
        failure ??= error
      }
    }
    throw failure ?? noMachine(query)
  }

  async #heldBy(machine: SentinelMachine, { app, kinds }: HeldQuery): Promise<HeldKind[]> {
    const { id, node = '', gateway = false } = machine
    const ask = async ({ held }: Topics, some: readonly SentinelRuleKind[]): Promise<HeldKind[]> =>
      some.length === 0 ? [] : held.ask(node, { app, machine: id, kinds: some })
    const ofGateways = kinds.filter(isGatewayKind)
    const common = await ask(
      this.#common,
      kinds.filter((kind) => !isGatewayKind(kind)),
    )
    try {
      return [...common, ...(await ask(this.#ofGateways, ofGateways))]
    } catch (error) {
      if (!(error instanceof RegistryError) || common.length === 0) throw error
      const unread = { reason: error.message, lacksModule: !gateway, isUnread: true }
      return [...common, ...ofGateways.map((kind) => ({ kind, ...unread }))]
    }
  }

  #revisionOf(app: string): number {
    const stored = [...this.#options.catalog.sentinelRules.of(app).values()]
    return Math.max(0, ...stored.map(({ revision }) => revision))
  }

  #ownStates({ app, revision }: StatesQuestion): MachineState[] {
    const { callers, delivery, node } = this.#options
    const isBehind = this.#revisionOf(app) < revision
    const own = callers.all(app).filter((machine) => machine.node === node)
    return own.map((machine) => {
      const state = delivery.stateOf(machine)
      const shown = isBehind && state.delivery === 'current' ? SENDING : state
      return [machine.id, shown, delivery.observationsOf(machine)]
    })
  }

  #read(query: HeldQuery): Promise<HeldKind[]> {
    const { callers, directory, clock } = this.#options
    const machine = callers.all(query.app).find(({ id }) => id === query.machine)
    if (!machine) throw noMachine(query)
    const heardAfterMs = clock.wallMs() - directory.unhealthyAfterMs
    if (directory.isReplaced(machine, Math.max(machine.registeredAtMs, heardAfterMs))) {
      const message = `The rules of ${machine.id} cannot be read: another application has just reported this address. Try again later, or name another machine.`
      throw new RegistryError('unavailable', message)
    }
    return Promise.all(query.kinds.map((kind) => this.#readKind(machine, kind)))
  }

  async #readKind(machine: CalledMachine, kind: SentinelRuleKind): Promise<HeldKind> {
    const obstacle = kindRefusal(kind, machine)
    if (obstacle) return { kind, reason: obstacle.reason, lacksModule: true }
    const result = await this.#options.port.call(machine, getCommand(kind, HELD_MAX_BYTES))
    if (result.outcome === 'answered') {
      const rules = rulesIn(result.text)
      if (!rules)
        return { kind, reason: NO_RULES.reason, lacksModule: lacks(machine, kind, NO_RULES) }
      return isGarbled(JSON.stringify(rules)) ? { kind, reason: GARBLES } : { kind, rules }
    }
    if (result.outcome === 'rejected' || result.isTooLarge === true) {
      return { kind, reason: failureText(kind, result), lacksModule: lacks(machine, kind, result) }
    }
    const message = `The rules of ${machine.id} cannot be read: ${result.reason}.`
    if (result.outcome === 'not_called') throw invalidArgument(message)
    throw new RegistryError('unavailable', `${message} Try again, or name another machine.`)
  }
}

/**
 * Whether a failure means that the machine lacks the module for this kind of rules. With
 * `spring-mvc`, each application answers unknown commands in its own way.
 */
function lacks(machine: CalledMachine, kind: SentinelRuleKind, failure: CallFailure): boolean {
  if (isGatewayKind(kind)) return failure.outcome === 'rejected' && !machine.reportsGateway
  return kind === 'param' && failure.isUnknownCommand === true
}

function noMachine({ app, machine }: HeldQuery): RegistryError {
  const which = machine === undefined ? '' : ` ${JSON.stringify(machine)}. Name one as IP:PORT`
  const message = `The application "${app}" has no healthy machine${which}; "rollcall sentinel get ${app}" lists its machines.`
  return new RegistryError('instance_not_found', message, { details: { app } })
}
