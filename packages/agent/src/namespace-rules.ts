/**
 * Polls the registry for the agent rules in this machine's namespaces. While the rules cannot be
 * read, the last known rules stay in effect.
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
/**
 * The polling interval after a node has refused the request or does not know the route. Such a node
 * logs a line for each request.
 */
const ASK_REFUSED_EVERY_MS = 300_000
/**
 * How long a starting agent waits for the rules. The wait is limited, because service discovery
 * must work without the catalog.
 */
const FIRST_WAIT_MS = 30_000
const ASK_FIRST_EVERY_MS = 1_000

const REFUSALS: ReadonlySet<ErrorCode> = new Set(['route_not_found', 'forbidden'])

/**
 * A placeholder rule that ignores all listeners until the registry's rules arrive, because those
 * rules might name or ignore a listener.
 */
const WAIT: AgentRule = { place: 'waiting', isRemote: true, match: {}, ignore: true }

type OrderedRule = ReturnType<typeof parseRuleResource>

export interface NamespaceRulesOptions extends Surroundings {
  readonly resources: Pick<RollcallClient['resources'], 'agentRules'>
  /** Returns the id of this machine. */
  readonly hostname: () => string
  /**
   * True for a dry run, which does not wait for the rules and does not log failures to read them.
   */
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
  /**
   * The revision of each invalid rule resource that has been reported, so that it is logged only
   * once.
   */
  #wrong = new Map<string, number>()
  #token: string | undefined

  constructor(options: NamespaceRulesOptions) {
    this.#options = options
    if (options.isDry === true) this.#rules = []
    this.#waitUntilMs = options.clock.monotonicMs() + FIRST_WAIT_MS
  }

  /**
   * The rules in effect. Until the first response, this is one rule that ignores every listener.
   */
  get current(): readonly AgentRule[] {
    return this.#rules ?? [WAIT]
  }

  /** True if the registry may have rules that this agent has not received yet. */
  get isIncomplete(): boolean {
    return (
      this.#token === undefined && this.problem !== undefined && !REFUSALS.has(this.problem.code)
    )
  }

  /** Calls `ask` periodically. The caller makes the first call to `ask` itself. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, random, reloads } = this.#options
    const pauses = new Pauses(clock, reloads)
    while (await pauses.sleep(this.#pauseMs() * (1 + JITTER_RATIO * (2 * random() - 1)), signal)) {
      await this.ask(signal)
    }
  }

  /** Reads the rules once. A failure is stored in `problem`. */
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
    // Listeners are held back while the agent waits. An outage justifies that wait, but a malformed
    // response does not.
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
    // Rules of guest namespaces come last, so that they cannot take a listener from the team that
    // owns the machine.
    const isGuest = ({ ns }: Resource): boolean => guests.includes(ns)
    this.#rules = [rules.filter((rule) => !isGuest(rule)), rules.filter(isGuest)].flatMap((part) =>
      part.flatMap((rule) => this.#read(rule, reported) ?? []).sort(byOrder),
    )
  }

  /**
   * Parses a rule, without relying on the registry to have validated it. If the rule is invalid,
   * its previous version stays in effect.
   */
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

/**
 * Sorts rules by `order`, then by name, then by place. The name precedes the place because the
 * copies of a template have a different id in each namespace.
 */
function byOrder(left: OrderedRule, right: OrderedRule): number {
  return left.order - right.order || compareText(sortKeyOf(left), sortKeyOf(right))
}

/** Rules without a name sort last: `~` sorts after every character that a name can contain. */
function sortKeyOf({ name = '~', place }: OrderedRule): string {
  return `${name} ${place}`
}
