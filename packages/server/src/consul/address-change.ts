/**
 * Tells a machine with a new address from a replica that deregisters its siblings. Both send the
 * same request, but the machine keeps its own instance, and names only one other address.
 * `docs/adr/0036-consul-ids-and-agents.md` has the reasons.
 *
 * @module
 */

import type { ShownInstance } from '../instances/index.ts'
import { namesOf } from './machine-names.ts'
import type { Agent, Registration } from './registration.ts'

/** What a node knows some seconds after it has ignored a deregistration. */
export interface ChangeEvidence {
  readonly caller: Agent
  /** When the caller registered its newest instance of the service, which it still has. */
  readonly callerSinceMs: number
  /** Whether all deregistrations that were ignored together belong to one Consul node. */
  readonly isOnlyNode: boolean
  readonly target: Pick<Registration, 'node' | 'checks'>
  readonly targetSinceMs: number
  /**
   * The instances of the machine to which the target's Consul node is tied; empty while that
   * machine is absent. Undefined if the Consul node is tied to no machine.
   */
  readonly machine: readonly ShownInstance[] | undefined
}

/**
 * Whether the target may be the caller's own instance at an address that the caller has lost. A clone,
 * or a replica whose calls reach different nodes, looks the same.
 */
export function mayBeAddressChange(evidence: ChangeEvidence): boolean {
  const { caller, target, machine } = evidence
  if (machine) {
    const has = (name: string): boolean => machine.some((shown) => namesOf(shown).has(name))
    return has(caller.name) && !has(target.node)
  }
  // If the target has a check, that check stops the traffic to a lost address. An application, such
  // as one that uses Stork, may be killed while it stops, before it deregisters its own instance.
  if ((target.checks ?? []).length > 0 || caller.isApplication === true) return false
  return evidence.isOnlyNode && evidence.callerSinceMs >= evidence.targetSinceMs
}
