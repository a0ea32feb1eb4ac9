/**
 * Changes of machines from reports. When the hostname or the addresses of a machine change, its agent
 * reports the old and new values until it receives a 200.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import type { Machines, Properties } from '../../operations/index.ts'
import { isSameMachine, type Report } from './report.ts'

/** Applies the changes of a report. Rejects with `resource_not_found` for an unknown machine. */
export async function changeMachine(
  machines: Machines,
  { oldHostname, newHostname, oldIps, newIps, sn }: Report,
): Promise<void> {
  const properties: Properties = {
    ...(hasNewAddresses(oldIps, newIps) && { ip: newIps.join(',') }),
  }
  if (oldHostname === newHostname && Object.keys(properties).length === 0) return
  const rows = machines.find(oldHostname)
  if (rows.length === 0) {
    // The report may be a retry of a rename that succeeded.
    if (oldHostname !== newHostname && machines.find(newHostname).length > 0) return
    const message = `machine not found: no namespace has a machine "${oldHostname}".`
    throw new RegistryError('resource_not_found', message, { details: { hostname: oldHostname } })
  }
  // The name belongs to another machine now, so there is nothing to change.
  if (!rows.some((row) => isSameMachine(row.properties, sn))) return
  await machines.rename(oldHostname, {
    hostname: newHostname,
    properties,
    ...(sn !== '' && { sn }),
  })
}

/** An empty list means that the agent does not know its addresses. */
function hasNewAddresses(oldIps: readonly string[], newIps: readonly string[]): boolean {
  return oldIps.length > 0 && newIps.length > 0 && oldIps.join() !== newIps.join()
}
