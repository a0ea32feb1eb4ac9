/**
 * Finds the machines whose entry in the inventory contradicts their agent, or that are listed twice.
 * Either may be intended, as with the outer address of a NAT, so these are notes and not risks.
 *
 * @module
 */

import { inSlices, type Clock } from '@rollcall/runtime'
import { normalIp, withoutPrefixLength } from '@rollcall/runtime/normal-ip'
import type { MachinePresence } from '../../bridges/index.ts'
import { HOSTNAME, type Catalog, type Resource } from '../../catalog/index.ts'

export interface InventoryParts {
  readonly catalog: Pick<Catalog, 'machines' | 'readNow'>
  readonly presence: Pick<MachinePresence, 'agents'>
  readonly clock: Clock
}

const NOTES_MAX = 20

export async function inventoryNotes(parts: InventoryParts): Promise<string[]> {
  const { catalog, clock } = parts
  if (catalog.readNow() === undefined) return []
  const notes = new Set<string>()
  await inSlices(clock, catalog.machines.all(), (row) => {
    for (const note of [namesakeNote(row, parts), addressNote(row, parts)]) {
      if (note !== undefined) notes.add(note)
    }
  })
  const more = notes.size - NOTES_MAX
  if (more <= 1) return [...notes]
  return [...[...notes].slice(0, NOTES_MAX), `The inventory has ${more} more such cases.`]
}

function namesakeNote({ properties }: Resource, { catalog }: InventoryParts): string | undefined {
  const hostname = properties[HOSTNAME] ?? ''
  const others = catalog.machines.namesakesOf(hostname)
  if (others.length === 0) return undefined
  const names = [hostname, ...others].sort().map((name) => JSON.stringify(name))
  return `The inventory has the machines ${names.join(' and ')}, whose names differ only in letter case; if they are one machine, delete all but one of them, and otherwise rename one.`
}

/** An `ip` that has at least one of the agent's addresses is a selection, and no contradiction. */
function addressNote(row: Resource, { catalog, presence }: InventoryParts): string | undefined {
  const { [HOSTNAME]: hostname = '', ip = '' } = row.properties
  const report = presence.agents.reportOf(hostname)
  if (!report?.isReachable || report.ip === ip) return undefined
  const listed = ip.split(/[\s,]+/).flatMap((one) => normalIp(withoutPrefixLength(one)) ?? [])
  const reported = report.ip.split(',')
  if (listed.length === 0 || listed.some((one) => reported.includes(one))) return undefined
  const remedy = catalog.machines.isFromAgent(row)
    ? 'the node has not written the new value, and its log or the setting machines.presence tells why'
    : `if the agent is right, run "rollcall resource set machine ${row.id} ip=${report.ip}"`
  return `The machine ${JSON.stringify(hostname)} in "${row.ns}" has the ip ${listed.join()}, but its agent reports ${report.ip}; ${remedy}.`
}
