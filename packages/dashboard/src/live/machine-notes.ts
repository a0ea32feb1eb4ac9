/**
 * Reads what a table notes beside the status of a machine: failing services and a missing agent.
 *
 * @module
 */

import { MACHINE_SERVICE, type Need, type Resource } from '@rollcall/protocol'
import { useMemo } from 'react'
import {
  failuresIn,
  hidesAgent,
  hostKeyOf,
  notesOf,
  type MachineNotes,
} from '../model/inventory/machine-rows.ts'
import { MACHINE } from '../model/tree.ts'
import { api } from './connection.ts'
import { identity, useMay } from './identity.ts'
import { roll } from './roll.ts'
import { useRestedRead } from './use-rested-read.ts'

/** Only a reader of the agents in all envs can know that one is missing. */
const READING_AGENTS: Need = { area: 'services', may: 'read', name: MACHINE_SERVICE, below: 'all' }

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

/** Reads the hostnames of all agents, but only if some machine has a status such as `active`. */
async function readAgents(machines: readonly Resource[]): Promise<Set<string> | undefined> {
  const mayRead = identity.value?.rights.allows(READING_AGENTS) === true
  if (!mayRead || !roll.value || !machines.some(hidesAgent)) return undefined
  const services = await Promise.all(
    agentServices().map(({ env }) => api().service(MACHINE_SERVICE, { env })),
  )
  const agents = services.flatMap((service) => service?.instances ?? [])
  return new Set(agents.map(({ id, hostname }) => hostKeyOf(hostname || id)))
}
