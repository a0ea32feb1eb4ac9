import { expect, test } from 'vitest'
import { agentStateOf, type AgentState } from './agent.ts'
import { instance, service } from './testing/rows.ts'

const late = { zone: 'east', id: 'late', lastRenewedAt: 5, expiresAt: 9 }
const AGENTS = service('infra.machine', [], { overdue: { count: 1, instances: [late] } })
const ended = { env: 'prod', service: 'infra.machine', zone: 'east', id: 'a', at: 7 }

test.for<[Partial<Parameters<typeof agentStateOf>[0]>, AgentState]>([
  [{ agent: instance('a') }, { kind: 'registered' }],
  [{ agent: instance('late') }, { kind: 'silent', at: 5 }],
  [{ agent: instance('a', { heldSince: 1 }) }, { kind: 'silent' }],
  [{ endedAgent: { ...ended, reason: 'evicted' } }, { kind: 'silent', at: 7 }],
  [{ endedAgent: { ...ended, reason: 'cancelled' } }, { kind: 'stopped', at: 7 }],
  [{}, { kind: 'none' }],
  [{ gaps: ['catalog'] }, { kind: 'none' }],
  [{ gaps: ['node'] }, { kind: 'unknown' }],
  [{ gaps: ['site'] }, { kind: 'unknown' }],
])('judges the agent of a machine, case %#', ([machine, state]) => {
  expect(agentStateOf({ gaps: [], ...machine }, AGENTS, true)).toEqual(state)
})

test('a reader who may not see all agents does not learn that a machine has none', () => {
  expect(agentStateOf({ gaps: [] }, undefined, false)).toEqual({ kind: 'unknown' })
})
