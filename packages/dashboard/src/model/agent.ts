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
  /** The last heartbeat of a listed agent, or the end of another, in epoch milliseconds. */
  readonly at?: number | undefined
}

/** Only a reader of the agents in all envs can know that one is missing. */
export const READING_AGENTS: Need = {
  area: 'services',
  may: 'read',
  name: MACHINE_SERVICE,
  below: 'all',
}

/** `roll` is the service of the machine's listed agent. */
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
