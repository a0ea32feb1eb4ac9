/**
 * The state of a machine in a table: its status, failing services, a missing agent, and drains.
 *
 * @module
 */

import { MACHINE_SERVICE, type Need, type Resource, type RollState } from '@rollcall/protocol'
import { useMemo, type ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { identity, useMay } from '../../live/identity.ts'
import { roll } from '../../live/roll.ts'
import { STATUS } from '../../model/inventory/columns.ts'
import { UNKNOWN } from '../../model/inventory/conditions.ts'
import { propertyOf } from '../../model/inventory/rows.ts'
import {
  failuresIn,
  hidesAgent,
  hostKeyOf,
  NO_AGENT,
  notesOf,
  type MachineNotes,
} from '../../model/inventory/machine-rows.ts'
import { nameOf } from '../../model/names.ts'
import { MACHINE } from '../../model/tree.ts'
import { State } from '../../parts/squares.tsx'
import { some } from '../../parts/text.tsx'
import { MachineDrains, useRestedRead, type InstanceCounts } from './instance-counts.tsx'

const STATES = new Map<string | undefined, RollState>([
  ['online', 'up'],
  ['dead', 'gone'],
])
/** Only a reader of the agents in all envs can know that one is missing. */
const READING_AGENTS: Need = { area: 'services', may: 'read', name: MACHINE_SERVICE, below: 'all' }

export function MachineState({ status }: { readonly status: string | undefined }): ReactNode {
  if (!status) return <span className="soft">{UNKNOWN}</span>
  return <State state={STATES.get(status) ?? 'out_of_service'}>{status}</State>
}

export function StateCell(props: {
  readonly row: Resource
  readonly notes: MachineNotes | undefined
  readonly counts: InstanceCounts | undefined
}): ReactNode {
  const { row, notes, counts } = props
  const failing = notes?.failingOn(row) ?? []
  return (
    <>
      <MachineState status={propertyOf(row, STATUS)} />
      {notes?.lacksAgent(row) && <small className="reason">{NO_AGENT}</small>}
      {failing.length > 0 && <small className="reason">failing: {some(failing)}</small>}
      <MachineDrains counts={counts} hostname={nameOf(row)} />
    </>
  )
}

/** Follows the notes of the machines among `rows`. Other changes of services cause no work. */
export function useMachineNotes(rows: readonly Resource[]): MachineNotes {
  const machines = useMemo(() => rows.filter(({ type }) => type === MACHINE), [rows])
  const isWanted = useMemo(() => machines.some(hidesAgent), [machines])
  const mayRead = useMay()(READING_AGENTS)
  const revisions = roll.useOnly(() => isWanted && JSON.stringify(agentServices()))
  const { value: agents } = useRestedRead(() => readAgents(machines), [revisions, mayRead])
  const failures = roll.useOnly((all) => JSON.stringify([...failuresIn(all?.values() ?? [])]))
  return useMemo(
    () => notesOf(machines, roll.value?.values() ?? [], agents),
    [machines, failures, agents],
  )
}

export async function readMachineNotes(rows: readonly Resource[]): Promise<MachineNotes> {
  const machines = rows.filter(({ type }) => type === MACHINE)
  return notesOf(machines, roll.value?.values() ?? [], await readAgents(machines))
}

function agentServices(): { readonly env: string; readonly revision: unknown }[] {
  return [...(roll.value?.values() ?? [])]
    .filter(({ service }) => service === MACHINE_SERVICE)
    .map(({ env, revision }) => ({ env, revision }))
}

/** Reads the hostnames of all agents, but only if the status of some machine does not tell. */
async function readAgents(machines: readonly Resource[]): Promise<Set<string> | undefined> {
  const mayRead = identity.value?.rights.allows(READING_AGENTS) === true
  if (!mayRead || !roll.value || !machines.some(hidesAgent)) return undefined
  const services = await Promise.all(
    agentServices().map(({ env }) => api().service(MACHINE_SERVICE, { env })),
  )
  const agents = services.flatMap((service) => service?.instances ?? [])
  return new Set(agents.map(({ id, hostname }) => hostKeyOf(hostname || id)))
}
