/**
 * What the page of a machine knows of its agent. The status in the inventory stays `online` for
 * minutes after a crash, so only the agent shows it at once.
 *
 * @module
 */

import { MACHINE_SERVICE, type MachineView, type Need, type ServiceRoll } from '@rollcall/protocol'
import { withOverdue } from './health.ts'

export interface AgentState {
  /** `stopped`: it was cancelled. `unknown`: the machine may have an agent that the page cannot see. */
  readonly kind: 'registered' | 'silent' | 'stopped' | 'none' | 'unknown'
  /** The agent's last heartbeat or, if it has disappeared, the time of that. Epoch milliseconds. */
  readonly at?: number | undefined
}

/**
 * The right to read the agents in all envs. Without it, the page cannot tell that a machine has no
 * agent.
 */
export const READING_AGENTS: Need = {
  area: 'services',
  may: 'read',
  name: MACHINE_SERVICE,
  below: 'all',
}

/** For a reader without that right. */
export const STATUS_LAG =
  'A crashed machine stays "online" for some minutes, and you may not read all agents.'

/** Returns the state of a machine's agent. `roll` has the instances of the agent's service. */
export function agentStateOf(
  { agent, endedAgent, gaps }: Pick<MachineView, 'agent' | 'endedAgent' | 'gaps'>,
  roll: ServiceRoll | undefined,
  seesAllAgents: boolean,
): AgentState {
  if (agent) {
    const { overdue } = withOverdue(agent, roll)
    const isSilent = overdue !== undefined || agent.heldSince !== undefined
    return { kind: isSilent ? 'silent' : 'registered', at: overdue?.lastRenewedAt }
  }
  if (endedAgent)
    return { kind: endedAgent.reason === 'cancelled' ? 'stopped' : 'silent', at: endedAgent.at }
  const isKnown = seesAllAgents && !gaps.includes('node') && !gaps.includes('site')
  return { kind: isKnown ? 'none' : 'unknown' }
}
