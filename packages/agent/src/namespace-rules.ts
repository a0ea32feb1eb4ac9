/**
 * The rules in the namespaces of this machine. The last ones stay while they cannot be read.
 *
 * @module
 */

import { mayPass, type RollcallClient } from '@rollcall/client'
import {
  RegistryError,
  type AgentRuleList,
  type ErrorCode,
  type Resource,
} from '@rollcall/protocol'
import { parseRuleResource, type AgentRule } from '@rollcall/protocol/agent-rules'
import { compareText, Pauses, type Actor, type Reloads, type Surroundings } from '@rollcall/runtime'
import { oneLine } from './plain-text.ts'

const ASK_EVERY_MS = 10_000
const JITTER_RATIO = 0.2
/** For a node that refuses the request or does not know it, and writes a line each time. */
const ASK_REFUSED_EVERY_MS = 300_000
/** Service discovery must work without the catalog, so a starting agent waits only this long. */
const FIRST_WAIT_MS = 30_000
const ASK_FIRST_EVERY_MS = 1_000

const REFUSALS: ReadonlySet<ErrorCode> = new Set(['route_not_found', 'forbidden'])

/** Holds back the listeners that a rule of the registry might name or ignore. */
const WAIT: AgentRule = { place: 'waiting', isRemote: true, match: {}, ignore: true }

type OrderedRule = ReturnType<typeof parseRuleResource>

export interface NamespaceRulesOptions extends Surroundings {
  readonly resources: Pick<RollcallClient['resources'], 'agentRules'>
  /** Returns the id of this machine. */
  readonly hostname: () => string
  /** True if the caller neither waits for the rules nor wants failures in the log. */
  readonly isDry?: boolean | undefined
  readonly reloads?: Reloads | undefined
}

export class NamespaceRules implements Actor {
  /** Why the last request has failed. */
  problem: RegistryError | undefined
  namespaces: readonly string[] = []
  readonly #options: NamespaceRulesOptions
  readonly #waitUntilMs: number
  readonly #reported = new Set<string>()
  #rules: readonly OrderedRule[] | undefined
  /** The revision of each wrong resource that was reported. */
  #wrong = new Map<string, number>()
  #token: string | undefined

  constructor(options: NamespaceRulesOptions) {
    this.#options = options
    if (options.isDry === true) this.#rules = []
    this.#waitUntilMs = options.clock.monotonicMs() + FIRST_WAIT_MS
  }

  /** Until the first answer, this is one rule that ignores every listener. */
  get current(): readonly AgentRule[] {
    return this.#rules ?? [WAIT]
  }

  /** Whether the registry has rules that this agent has not received yet, or may have. */
  get isIncomplete(): boolean {
    return (
      this.#token === undefined && this.problem !== undefined && !REFUSALS.has(this.problem.code)
    )
  }

  /** Repeats `ask`, which the caller has called once. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, random, reloads } = this.#options
    const pauses = new Pauses(clock, reloads)
    while (await pauses.sleep(this.#pauseMs() * (1 + JITTER_RATIO * (2 * random() - 1)), signal)) {
      await this.ask(signal)
    }
  }

  /** Reads the rules once. A failure is in `problem`. */
  async ask(signal: AbortSignal): Promise<void> {
    const { resources, hostname } = this.#options
    try {
      const list = await resources.agentRules(hostname(), { after: this.#token, signal })
      this.problem = undefined
      if (list) this.#take(list)
    } catch (error) {
      if (signal.aborted) return
      if (!(error instanceof RegistryError)) throw error
      this.#failed(error)
    }
  }

  #pauseMs(): number {
    if (!this.#rules) return ASK_FIRST_EVERY_MS
    return this.problem && REFUSALS.has(this.problem.code) ? ASK_REFUSED_EVERY_MS : ASK_EVERY_MS
  }

  #failed(error: RegistryError): void {
    const { clock, log, isDry = false } = this.#options
    this.problem = error
    const mayWait = this.#rules !== undefined || clock.monotonicMs() < this.#waitUntilMs
    // Listeners are held back meanwhile, which a broken answer does not justify.
    const isOutage = mayPass(error) && error.code !== 'internal'
    if (isDry || (isOutage && mayWait)) return
    this.#rules ??= []
    if (this.#reported.has(error.code)) return
    this.#reported.add(error.code)
    log.warn({ reason: unreadReason(error) }, 'cannot read the rules of the namespaces')
  }

  #take({ namespaces, guests = [], rules, token }: AgentRuleList): void {
    const reported = this.#wrong
    this.#wrong = new Map()
    this.namespaces = namespaces
    this.#token = token
    // The rules of a guest must not take a listener from the team that has the machine.
    const isGuest = ({ ns }: Resource): boolean => guests.includes(ns)
    this.#rules = [rules.filter((rule) => !isGuest(rule)), rules.filter(isGuest)].flatMap((part) =>
      part.flatMap((rule) => this.#read(rule, reported) ?? []).sort(byOrder),
    )
  }

  /** Does not rely on the registry to have checked a rule. A wrong one stays as it was before. */
  #read(resource: Resource, reported: ReadonlyMap<string, number>): OrderedRule | undefined {
    const { ns, id, properties, revision } = resource
    const place = oneLine(`${ns}/${id}`)
    try {
      return parseRuleResource(place, properties)
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      if (reported.get(place) !== revision) {
        const reason = oneLine(`${place}: ${error.message}`)
        this.#options.log.warn({ reason }, 'cannot use a rule of the registry')
      }
      this.#wrong.set(place, revision)
      return this.#rules?.find((rule) => rule.place === place)
    }
  }
}

/** Returns why the rules cannot be read, as a sentence. */
export function unreadReason(error: RegistryError): string {
  return error.code === 'route_not_found'
    ? 'The registry does not offer them; it needs version 0.3.0 or later.'
    : error.message
}

/** The copies of a template have different ids in each namespace, so the name comes before. */
function byOrder(left: OrderedRule, right: OrderedRule): number {
  return left.order - right.order || compareText(sortKeyOf(left), sortKeyOf(right))
}

/** No name contains `~`, which sorts last. */
function sortKeyOf({ name = '~', place }: OrderedRule): string {
  return `${name} ${place}`
}
