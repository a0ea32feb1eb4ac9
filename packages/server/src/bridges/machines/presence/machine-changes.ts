/**
 * Applies the machine changes that agents report. When the hostname or the addresses of a machine
 * change, its agent reports the old and new values until a report succeeds.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import type { HostClaimOptions, Machines, Properties, Resource } from '../../../catalog/index.ts'
import { STATUS } from './judgement.ts'

export interface MachineChange extends HostClaimOptions {
  readonly machines: Pick<Machines, 'nameOf' | 'findExact' | 'register' | 'rename'>
  readonly report: AgentReport
  /** Whether another machine is present under the new hostname. */
  readonly isNameInUse: boolean
  /** Whether to add a machine that is in no namespace. */
  readonly registers: boolean
}

/** What a report has done to its machine. */
export type Effect = 'appear' | 'rename' | 'address'

export interface ChangedMachine {
  /** A revision at which the catalog has the machine. */
  readonly revision: number
  readonly effect: Effect | undefined
}

/**
 * Applies a report with at most one commit. Resolves to undefined if no commit is needed. Rejects
 * with `resource_not_found` for a change of an unknown machine, and with `already_exists` while
 * another machine uses the new hostname.
 */
export function changeMachine(change: MachineChange): Promise<ChangedMachine | undefined> {
  const { oldHostname, newHostname } = change.report
  return oldHostname === newHostname ? update(change) : rename(change)
}

async function update(change: MachineChange): Promise<ChangedMachine | undefined> {
  const { machines, report, isNameInUse, registers, hosts } = change
  const { newHostname: hostname, sn } = report
  const rows = machines.findExact(hostname)
  const isMoved = report.isUpdate && hasNewAddresses(report)
  if (rows.length === 0) {
    if (isMoved) throw machineNotFound(hostname)
    if (!registers || report.isProxy) return undefined
    const properties = { ...factsOf(report), [STATUS]: 'online' }
    const { revision, created } = await machines.register(hostname, properties)
    return { revision, effect: created ? 'appear' : undefined }
  }
  const own = ownOf(rows, sn)
  if (own.length > 0) {
    const isDue = isMoved && own.some(({ properties }) => properties['ip'] !== report.newIps.join())
    return isDue ? { revision: await renameOwn(change, false), effect: 'address' } : undefined
  }
  if (isNameInUse) return undefined
  // A new machine has taken the name of a machine that is gone.
  const to = { hostname, properties: factsOf(report) }
  return { revision: (await machines.rename(hostname, to, { hosts })).revision, effect: 'appear' }
}

async function rename(change: MachineChange): Promise<ChangedMachine | undefined> {
  const { machines, report, isNameInUse } = change
  const { oldHostname, newHostname, sn } = report
  const rows = machines.findExact(oldHostname)
  const holders = machines.findExact(newHostname)
  if (rows.length === 0) {
    if (holders.length === 0) throw machineNotFound(oldHostname)
    // The report may be a retry of a rename that succeeded.
    return update({ ...change, report: { ...report, oldHostname: newHostname } })
  }
  // The old name belongs to another machine now, so there is nothing to change.
  if (ownOf(rows, sn).length === 0) return undefined
  if (holders.length > 0 && isNameInUse) {
    const message = `Another machine is present as "${newHostname}"; remove it, or repeat the report when it is absent.`
    throw new RegistryError('already_exists', message, { details: { hostname: newHostname } })
  }
  return { revision: await renameOwn(change, holders.length > 0), effect: 'rename' }
}

async function renameOwn(
  { machines, report, hosts }: MachineChange,
  takesOver: boolean,
): Promise<number> {
  const { oldHostname, newHostname, newIps, sn } = report
  const to = {
    hostname: newHostname,
    properties: hasNewAddresses(report) ? { ip: newIps.join(',') } : {},
    ...(sn !== '' && { sn }),
    ...(takesOver && { takeOver: factsOf(report) }),
  }
  return (await machines.rename(oldHostname, to, { hosts })).revision
}

function ownOf(rows: readonly Resource[], sn: string): readonly Resource[] {
  return rows.filter((row) => isSameMachine(row.properties, sn))
}

function factsOf({ newIps, sn }: AgentReport): Properties {
  return { ...(newIps.length > 0 && { ip: newIps.join(',') }), ...(sn !== '' && { sn }) }
}

/** An empty list means that the agent does not know its addresses. */
function hasNewAddresses({ oldIps, newIps }: AgentReport): boolean {
  return oldIps.length > 0 && newIps.length > 0 && oldIps.join() !== newIps.join()
}

export function machineNotFound(hostname: string): RegistryError {
  const message = `machine not found: no namespace has a machine "${hostname}".`
  return new RegistryError('resource_not_found', message, { details: { hostname } })
}

/** What an agent that cannot register itself, such as lodastack's, reports about its machine. */
export interface AgentReport {
  readonly oldHostname: string
  readonly newHostname: string
  readonly oldIps: readonly string[]
  readonly newIps: readonly string[]
  readonly sn: string
  /** Whether the agent marks the report as a change of hostname or addresses. */
  readonly isUpdate: boolean
  /**
   * Whether the sender reports on behalf of a machine that it has read from the catalog. Such a
   * sender may go on reporting after the machine was removed.
   */
  readonly isProxy: boolean
  /** Fields about the agent itself, which become metadata of the instance. */
  readonly agent: Readonly<Record<string, string>>
}

/** Whether the properties of a machine are compatible with a serial number. */
export function isSameMachine(
  { sn: known = '' }: Readonly<Record<string, string>>,
  sn: string,
): boolean {
  return known === '' || sn === '' || known === sn
}
