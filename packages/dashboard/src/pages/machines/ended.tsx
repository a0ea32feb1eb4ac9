/**
 * What a machine has lost: its agent, its instances, and the services that had no other instance.
 *
 * @module
 */

import { originalName, type EndedInstance, type MachineView } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { serviceKey } from '../../live/hub.ts'
import { useMay } from '../../live/identity.ts'
import { roll } from '../../live/roll.ts'
import { agentStateOf, READING_AGENTS, type AgentState } from '../../model/agent.ts'
import { keyOfInstance } from '../../model/drain.ts'
import { upCountOf } from '../../model/health.ts'
import { byRank } from '../../model/order.ts'
import { to, toInstance } from '../../parts/route.ts'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago, number } from '../../parts/text.tsx'
import { Affected } from '../consumers/affected.tsx'
import { NAMES_MAX } from '../services/drain.tsx'
import { GONE_REASONS } from '../services/losses.tsx'

const TITLE = 'Instances that ran here'

interface Row extends EndedInstance {
  /** The number of the service's instances that are up now. Undefined until it is known. */
  readonly up: number | undefined
}

const COLUMNS: readonly Column<Row>[] = [
  {
    title: 'Service',
    cell: (row) => <a href={toInstance(row)}>{originalName(row.service)}</a>,
    note: ({ id, env }) => (
      <>
        <bdi>{originalName(id)}</bdi> in {originalName(env)}
      </>
    ),
  },
  { title: 'Gone', cell: ({ at }) => <Ago at={at} />, note: ({ reason }) => GONE_REASONS[reason] },
  {
    title: 'Service now',
    cell: ({ up }) =>
      up === 0 ? <span className="reason">no instance up</span> : up && `${number(up)} up`,
    note: ({ env, service }) => (
      <a href={to('service', { env, service, tab: 'consumers' })}>Consumers</a>
    ),
  },
]

export function useAgentState(machine: MachineView | undefined): AgentState {
  const seesAllAgents = useMay()(READING_AGENTS)
  const agents = roll.use()?.get(machine?.agent ? serviceKey(machine.agent) : '')
  return machine ? agentStateOf(machine, agents, seesAllAgents) : { kind: 'unknown' }
}

/** Says that the agent is silent or has stopped, and since when. */
export function AgentNotice({ machine }: { readonly machine: MachineView }): ReactNode {
  const { kind, at } = useAgentState(machine)
  if (kind !== 'silent' && kind !== 'stopped') return undefined
  return (
    <p className="notice">
      <span>
        <b>{kind === 'silent' ? 'The agent is silent.' : 'The agent has stopped.'}</b>{' '}
        {at !== undefined && (
          <>
            {machine.agent ? 'Its last heartbeat arrived' : 'Its registration ended'}{' '}
            <Ago at={at} />.{' '}
          </>
        )}
        {kind === 'silent' && 'The machine may be down or cut off, or only its agent has failed.'}
      </span>
    </p>
  )
}

/** Lists first the instances whose service has no instance up, and names its consumers. */
export function Ended({ instances }: { readonly instances: readonly EndedInstance[] }): ReactNode {
  const services = roll.use()
  if (instances.length === 0) return undefined
  const rows = instances.map((one) => ({
    ...one,
    up: services && upCountOf(services.get(serviceKey(one)) ?? { groups: [] }),
  }))
  const emptied = new Map(rows.filter(({ up }) => up === 0).map((row) => [serviceKey(row), row]))
  return (
    <>
      <h2>{TITLE}</h2>
      {[...emptied].slice(0, NAMES_MAX).map(([key, { env, service }]) => (
        <Affected key={key} env={env} service={service} />
      ))}
      <Table
        label={TITLE}
        rows={{ value: byRank(rows, ({ up }) => Number(up !== 0)) }}
        columns={COLUMNS}
        keyOf={keyOfInstance}
      />
    </>
  )
}
