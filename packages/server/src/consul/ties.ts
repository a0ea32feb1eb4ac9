/**
 * A tie is something that a session ends with. The catalog stores ties as plain texts, and indexes them.
 *
 * ```
 * node NAME                          the node is deregistered
 * alive NAME                         the machine of the node is gone
 * check ENV SERVICE ZONE ID CHECK    the check is critical, or is removed
 * ```
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import {
  checkStatusOf,
  type CheckState,
  type InstanceKey,
  type InstanceRecord,
} from '../instances/index.ts'
import { NODE_CHECKS } from './maintenance.ts'
import type { IndexedRegistration, RegistrationIndex } from './registration-index.ts'
import { PROXY, type Agent } from './registration.ts'
import type { Resolver } from './resolver.ts'

export type Tie =
  | { readonly kind: 'node' | 'alive'; readonly node: string }
  | { readonly kind: 'check'; readonly key: InstanceKey; readonly check: string }

export interface WantedTies {
  readonly agent: Agent
  /** The node that the session names. Default: that of the agent. */
  readonly node: string | undefined
  /** The ids of checks of that node and of its services. */
  readonly checks: readonly string[]
}

export function nodeTie(name: string): string {
  return `node ${name.toLowerCase()}`
}

export function aliveTie(name: string): string {
  return `alive ${name.toLowerCase()}`
}

/**
 * Parses a stored tie. Returns undefined for an unknown kind, which a later release may have
 * written.
 */
export function parseTie(text: string): Tie | undefined {
  const [kind, ...words] = text.split(' ')
  if (kind === 'node' || kind === 'alive') return { kind, node: words.join(' ') }
  const [env = '', service = '', zone = '', id = '', ...check] = words
  return kind === 'check'
    ? { kind, key: { env, service, zone, id }, check: check.join(' ') }
    : undefined
}

/** The ties of a new session. Throws `invalid_argument` for a check that is unknown or critical. */
export function tiesFor(
  { index, resolver }: { readonly index: RegistrationIndex; readonly resolver: Resolver },
  { agent, node = agent.name, checks }: WantedTies,
): string[] {
  const ties = [...new Set(checks)].flatMap((id) => {
    const isAlive = id === NODE_CHECKS.alive
    const own = resolver.withCheck(node, id)
    const found = own ?? (isAlive ? undefined : resolver.find({ agent, by: 'check', id }))
    if (found) {
      demandPassing(found, id)
      const { env, service, zone, id: stored } = found.key
      return `check ${env} ${service} ${zone} ${stored} ${id}`
    }
    if (!isAlive) throw invalidArgument(`Missing check '${id}' registration; register it first.`)
    const stored = index.nodeNamed(node)
    if (stored) demandPassing(stored, id)
    return node === PROXY ? [] : aliveTie(node)
  })
  return node === PROXY ? ties : [nodeTie(node), ...ties]
}

/**
 * Returns the state of one of the instance's own checks, ignoring the checks copied from its node.
 */
export function stateIn({ content }: InstanceRecord, key: string): CheckState | undefined {
  return content?.persistence?.checks?.find((state) => state.key === key && !state.ofNode)
}

function demandPassing({ instance }: IndexedRegistration, id: string): void {
  const state = stateIn(instance.record, id)
  if (!state || checkStatusOf(state) !== 'critical') return
  const why = state.output === '' ? '' : ` (${state.output})`
  throw invalidArgument(`Check '${id}' is in critical state${why}; wait until it passes.`)
}
