/**
 * `rollcall members`: lists the nodes of the cluster, and changes which of them store the catalog.
 *
 * @module
 */

import type { Command } from 'commander'
import type { Member, ZoneView } from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../client-options.ts'
import type { CommandContext, Io } from '../context.ts'
import { formatDuration } from '../durations.ts'
import { tableLines } from '../output.ts'
import { addRecover } from './members-recover.ts'

const HEADINGS = [
  'ID',
  'ADDRESS',
  'ZONE',
  'STATE',
  'LAST HEARD',
  'UNSENT',
  'DELAY',
  'IN SYNC',
  'CLOCK OFFSET',
]

const ZONE_HEADINGS = ['ZONE', 'STATE', 'DELAY', 'INSTANCES', 'SERVICES', 'VIA', 'NODES']

const COLUMNS = `
UNSENT counts the changes of instances that wait to be sent to a node, and DELAY is
the age of the oldest. IN SYNC says whether it has the same instances as this node;
a short "no" is normal under load. CLOCK OFFSET is how far its clock is ahead.
CATALOG is its role in storing keys and namespaces: the leader orders all writes, a
follower has a copy and a vote, and a learner still catches up.`

const SEPARATE =
  'Each node has its own keys and leases. Start the nodes with --raft and --join to share one catalog.'

export function addMembers(program: Command, context: CommandContext): void {
  const list = program
    .command('members')
    .description('list the nodes of the cluster, as the node that answers sees them')
    .addHelpText('after', COLUMNS)
  withClientOptions(list).action(async (flags: ClientFlags) => {
    await using connection = await connect(flags, context)
    const { members, zones, sharedCatalog } = await connection.client.members()
    connection.print({ members, zones, sharedCatalog }, () => [
      ...tableLines(...tableOf(members), context.io),
      ...zoneLines(zones ?? [], context.io),
    ])
    if (sharedCatalog === false)
      connection.log.warn({ reason: SEPARATE }, 'the nodes do not share a catalog')
  })
  const remove = list
    .command('remove')
    .description('remove a node that will not return to the cluster')
    .argument('<id>')
  withClientOptions(remove).action(async (id: string, flags: ClientFlags) => {
    await using connection = await connect(flags, context)
    const { planes } = await connection.client.removeMember(id)
    const isLeaving = planes.length > 0
    connection.print(
      { removed: id, leaving: isLeaving },
      isLeaving ? `${id} is alive and was told to leave.` : `Removed ${id}.`,
    )
  })
  addRemoveZone(list, context)
  addTransfer(list, context)
  addRecover(list, context)
}

function addRemoveZone(list: Command, context: CommandContext): void {
  const remove = list
    .command('remove-zone')
    .description('remove a zone that was shut down for good, with its instances')
    .argument('<zone>')
  withClientOptions(remove).action(async (zone: string, flags: ClientFlags) => {
    await using connection = await connect(flags, context)
    await connection.client.removeZone(zone)
    connection.print({ removed: zone }, `Removed zone ${zone}.`)
  })
}

function addTransfer(list: Command, context: CommandContext): void {
  const transfer = list
    .command('transfer')
    .description('transfer the leadership of the catalog, for example before maintenance')
    .argument('[id]', 'the new leader; by default any other member')
  withClientOptions(transfer).action(async (id: string | undefined, flags: ClientFlags) => {
    await using connection = await connect(flags, context)
    const leader = await connection.client.transferLeadership(id)
    connection.print({ leader }, `${leader} leads the catalog.`)
  })
}

function zoneLines(zones: readonly ZoneView[], io: Io): string[] {
  const rows = zones.map(({ zone, state, lagMs, instances, services, via, nodes }) => [
    zone,
    state,
    lagMs === null ? '-' : formatDuration(lagMs),
    String(instances),
    services.join(',') || '-',
    via ?? '-',
    nodes.map(({ http }) => http.replace('http://', '')).join(',') || '-',
  ])
  return rows.length > 0 ? ['', ...tableLines(ZONE_HEADINGS, rows, io)] : []
}

/** Only nodes with members of the catalog have a value in the last column. */
function tableOf(members: readonly Member[]): [readonly string[], readonly (readonly string[])[]] {
  const rows = members.map(rowOf)
  if (members.every(({ planes }) => planes.catalog === null)) return [HEADINGS, rows]
  const withCatalog = rows.map((row, at) => [...row, catalogText(members[at]?.planes.catalog)])
  return [[...HEADINGS, 'CATALOG'], withCatalog]
}

function catalogText(member: Member['planes']['catalog'] | undefined): string {
  if (!member) return '-'
  return member.state === 'failed' ? 'failed' : member.role
}

function rowOf({ id, http, zone, self, stopped, planes }: Member): string[] {
  const { state, replacedBy, outbox, lag, digestEqual, clockOffsetMs } = planes.instances
  const shownState = replacedBy === undefined ? state : 'replaced'
  const address = http.replace('http://', '') || '-'
  if (stopped) return [id, address, zone, 'stopped', '-', '-', '-', '-', '-']
  const place = [id, address, zone, shownState]
  // These values describe peers; the node that answers has none for itself.
  if (self) return [...place, 'this node', '-', '-', '-', '-']
  return [
    ...place,
    heardText(planes.instances),
    String(outbox),
    formatDuration(lag),
    digestText(digestEqual),
    offsetText(clockOffsetMs),
  ]
}

function heardText({ state, lastHeardMs }: Member['planes']['instances']): string {
  if (lastHeardMs !== null) return `${formatDuration(lastHeardMs)} ago`
  // Nodes ignore a removed member.
  return state === 'removed' ? '-' : 'never'
}

function digestText(isEqual: boolean | null): string {
  if (isEqual === null) return '-'
  return isEqual ? 'yes' : 'no'
}

/** A plus means that the clock is ahead of that of the node that answers. */
function offsetText(offsetMs: number | null): string {
  if (offsetMs === null) return '-'
  return `${offsetMs < 0 ? '-' : '+'}${formatDuration(Math.abs(offsetMs))}`
}
