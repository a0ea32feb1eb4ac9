/**
 * Changes of machines from reports. When the hostname or the addresses of a machine change, its agent
 * reports the old and new values until it receives a 200.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import type { Machines, Properties, Resource } from '../../operations/index.ts'
import { isSameMachine, tellsOfChange, type Report } from './report.ts'
import { asMachine } from './rows.ts'

export interface MachineChange {
  readonly report: Report
  /** Whether another machine is present under the new hostname. */
  readonly isNameInUse: boolean
  /** Whether to add a machine that is in no namespace. */
  readonly registers: boolean
}

/** This service reports for the switches that it has read from the catalog, also after their removal. */
const PROXY = 'alarm-adapter'

/**
 * Applies a report with at most one commit, and returns a revision at which the catalog has the
 * machine. Rejects with `resource_not_found` for a change of an unknown machine, and with
 * `already_exists` while another machine uses the new hostname.
 */
export async function changeMachine(
  machines: Machines,
  change: MachineChange,
): Promise<number | undefined> {
  const { oldHostname, newHostname } = change.report
  const written = await (oldHostname === newHostname
    ? update(machines, change)
    : rename(machines, change))
  return written ?? machines.find(newHostname)[0]?.revision
}

async function update(machines: Machines, change: MachineChange): Promise<number | undefined> {
  const { report, isNameInUse, registers } = change
  const { newHostname: hostname, sn, agent } = report
  const rows = machines.find(hostname)
  const isMoved = tellsOfChange(report) && hasNewAddresses(report)
  if (rows.length === 0) {
    if (isMoved) throw machineNotFound(hostname)
    if (!registers || agent['agenttype'] === PROXY) return undefined
    return (await machines.register(hostname, asMachine(factsOf(report)))).revision
  }
  if (isOwn(rows, sn)) return isMoved ? renameOwn(machines, report, false) : undefined
  if (isNameInUse) return undefined
  // A new machine has the name of one that is gone.
  return (await machines.rename(hostname, { hostname, properties: factsOf(report) })).revision
}

async function rename(machines: Machines, change: MachineChange): Promise<number | undefined> {
  const { report, isNameInUse } = change
  const { oldHostname, newHostname, sn } = report
  const rows = machines.find(oldHostname)
  const holders = machines.find(newHostname)
  if (rows.length === 0) {
    if (holders.length === 0) throw machineNotFound(oldHostname)
    // The report may be a retry of a rename that succeeded.
    return update(machines, { ...change, report: { ...report, oldHostname: newHostname } })
  }
  // The old name belongs to another machine now, so there is nothing to change.
  if (!isOwn(rows, sn)) return undefined
  if (holders.length > 0 && isNameInUse) {
    const message = `Another machine is present as "${newHostname}"; remove it, or repeat the report when it is absent.`
    throw new RegistryError('already_exists', message, { details: { hostname: newHostname } })
  }
  return renameOwn(machines, report, holders.length > 0)
}

async function renameOwn(machines: Machines, report: Report, takesOver: boolean): Promise<number> {
  const { oldHostname, newHostname, newIps, sn } = report
  const { revision } = await machines.rename(oldHostname, {
    hostname: newHostname,
    properties: hasNewAddresses(report) ? { ip: newIps.join(',') } : {},
    ...(sn !== '' && { sn }),
    ...(takesOver && { takeOver: factsOf(report) }),
  })
  return revision
}

function isOwn(rows: readonly Resource[], sn: string): boolean {
  return rows.some((row) => isSameMachine(row.properties, sn))
}

function factsOf({ newIps, sn }: Report): Properties {
  return { ...(newIps.length > 0 && { ip: newIps.join(',') }), ...(sn !== '' && { sn }) }
}

/** An empty list means that the agent does not know its addresses. */
function hasNewAddresses({ oldIps, newIps }: Report): boolean {
  return oldIps.length > 0 && newIps.length > 0 && oldIps.join() !== newIps.join()
}

export function machineNotFound(hostname: string): RegistryError {
  const message = `machine not found: no namespace has a machine "${hostname}".`
  return new RegistryError('resource_not_found', message, { details: { hostname } })
}
