/**
 * Reads what a table notes beside the status of a machine: failing services and a silent or missing agent.
 *
 * @module
 */

import { MACHINE_SERVICE, type Resource, type ServiceRoll } from '@rollcall/protocol'
import { useMemo } from 'react'
import { READING_AGENTS } from '../model/agent.ts'
import {
  failuresIn,
  hidesAgent,
  hostKeyOf,
  notesOf,
  silentAgentsIn,
  withNewMachines,
  type MachineNotes,
} from '../model/inventory/machine-rows.ts'
import { MACHINE } from '../model/tree.ts'
import { api } from './connection.ts'
import { identity, useMay } from './identity.ts'
import { roll } from './roll.ts'
import { useRestedRead } from './use-rested-read.ts'

/** Follows the notes of the machines among `rows`. Other changes of services cause no work. */
export function useMachineNotes(rows: readonly Resource[]): MachineNotes {
  const machines = useMemo(() => rows.filter(({ type }) => type === MACHINE), [rows])
  const isWanted = useMemo(() => machines.some(hidesAgent), [machines])
  const mayRead = useMay()(READING_AGENTS)
  const revisions = roll.useOnly(() => isWanted && JSON.stringify(agentServices()))
  const { value: read } = useRestedRead(async () => {
    const found = await readAgents(machines)
    return found && { found, revisions, machines }
  }, [revisions, mayRead])
  const isStale = read?.revisions !== revisions
  const agents = useMemo(
    () => (read && isStale ? withNewMachines(read.found, read.machines, machines) : read?.found),
    [read, isStale, machines],
  )
  const failures = roll.useOnly((all) => JSON.stringify([...failuresIn(all?.values() ?? [])]))
  const silent = roll.useOnly((all) => JSON.stringify(silentAgentsIn(all?.values() ?? [])))
  return useMemo(
    () => notesOf(machines, allServices(), agents),
    [machines, failures, silent, agents],
  )
}

export async function readMachineNotes(rows: readonly Resource[]): Promise<MachineNotes> {
  const machines = rows.filter(({ type }) => type === MACHINE)
  return notesOf(machines, allServices(), await readAgents(machines))
}

function allServices(): ServiceRoll[] {
  return [...(roll.value?.values() ?? [])]
}

function agentServices(): { readonly env: string; readonly revision: unknown }[] {
  return allServices()
    .filter(({ service }) => service === MACHINE_SERVICE)
    .map(({ env, revision }) => ({ env, revision }))
}

/** Reads the hostnames of all agents, but only if some machine has a status such as `online`. */
async function readAgents(machines: readonly Resource[]): Promise<Set<string> | undefined> {
  const mayRead = identity.value?.rights.allows(READING_AGENTS) === true
  if (!mayRead || !roll.value || !machines.some(hidesAgent)) return undefined
  const services = await Promise.all(
    agentServices().map(({ env }) => api().service(MACHINE_SERVICE, { env })),
  )
  const agents = services.flatMap((service) => service?.instances ?? [])
  return new Set(agents.map(({ id, hostname }) => hostKeyOf(hostname || id)))
}
