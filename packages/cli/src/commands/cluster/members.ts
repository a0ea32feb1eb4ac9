/**
 * `rollcall members`: lists the nodes of the cluster, and changes which of them store the catalog.
 *
 * @module
 */

import type { Command } from 'commander'
import type { RollcallClient } from '@rollcall/client'
import { byteText, RegistryError, type Member, type ZoneView } from '@rollcall/protocol'
import { pause, systemClock } from '@rollcall/runtime'
import { openCall, setAction, type Call } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext, Io } from '../../context.ts'
import { patientlyUntil } from '../../errors.ts'
import { sectionLines, tableLines } from '../../io/output.ts'
import { formatDuration } from '../../options/durations.ts'
import { confirmRemoval } from './confirm-removal.ts'
import { addDetach } from './members-detach.ts'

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
UNSENT counts the instance changes that are waiting to be sent to the listed node, and DELAY is the
age of the oldest change that it has not acknowledged. IN SYNC says whether that node has the same
instances as the node that answers; a brief "no" is normal under load. CLOCK OFFSET is how far its
clock is ahead. CATALOG is its role in storing keys and namespaces: the leader orders all writes, a
follower has a copy and a vote, and a learner is still catching up.`

const SEPARATE =
  'Each node has its own keys and leases. Start the nodes with --raft and --join to share one catalog.'

export function addMembers(program: Command, context: CommandContext): void {
  const list = program
    .command('members')
    .description('list the nodes of the cluster, as the node that answers sees them')
    .addHelpText('after', COLUMNS)
  setAction(list, context, async ({ client, print, log }: Call) => {
    const { members, zones, sharedCatalog } = await client.members()
    print({ members, zones, sharedCatalog }, () => [
      ...tableLines(...tableOf(members), context.io),
      ...zoneLines(zones ?? [], context.io),
    ])
    if (sharedCatalog === false) log.warn({ reason: SEPARATE }, 'the nodes do not share a catalog')
  })
  const remove = list
    .command('remove')
    .description('remove a node that will not return to the cluster')
    .argument('<id>')
    .option('--yes', 'do not ask on a terminal, even if the node is running')
  setAction(remove, context, async (call: Call<{ readonly yes?: true }>, id: string) => {
    const { client, print } = call
    if (call.flags.yes !== true && !call.json) await confirmRemoval(id, call.flags, context)
    const { planes } = await client.removeMember(id)
    const isLeaving = planes.length > 0
    print(
      { removed: id, leaving: isLeaving },
      isLeaving ? `${id} is alive and was told to leave.` : `Removed ${id}.`,
    )
  })

  const removeZone = list
    .command('remove-zone')
    .description('remove a site that was shut down for good, with its instances')
    .argument('<zone>')
  setAction(removeZone, context, async ({ client, print }: Call, zone: string) => {
    await client.removeZone(zone)
    print({ removed: zone }, `Removed site ${zone}.`)
  })

  const transfer = list
    .command('transfer')
    .description('transfer the leadership of the catalog, for example before maintenance')
    .argument('[id]', 'the new leader; by default any other member')
  setAction(transfer, context, async ({ client, print }: Call, id: string | undefined) => {
    const leader = await client.transferLeadership(id)
    print({ leader }, `${leader} leads the catalog.`)
  })
  addRecover(list, context)
  addDetach(list, context)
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
  return sectionLines(ZONE_HEADINGS, rows, io)
}

/** Builds the table. It has the column CATALOG only if some node runs a catalog member. */
function tableOf(members: readonly Member[]): [readonly string[], readonly (readonly string[])[]] {
  const rows = members.map(memberRow)
  if (members.every(({ planes }) => planes.catalog === null)) return [HEADINGS, rows]
  const withCatalog = rows.map((row, at) => [...row, catalogText(members[at])])
  return [[...HEADINGS, 'CATALOG'], withCatalog]
}

function catalogText(node: Member | undefined): string {
  if (node?.catalogCopy) {
    const { receivedBytes, totalBytes } = node.catalogCopy
    const total = totalBytes === undefined ? '' : ` of ${byteText(totalBytes)}`
    return `copying ${byteText(receivedBytes)}${total}`
  }
  const member = node?.planes.catalog
  if (!member) return '-'
  return member.state === 'failed' ? 'failed' : member.role
}

function memberRow({ id, http, zone, self, stopped, planes }: Member): string[] {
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

/**
 * Formats a clock offset. A plus sign means that the member's clock is ahead of the answering
 * node's clock.
 */
function offsetText(offsetMs: number | null): string {
  if (offsetMs === null) return '-'
  return `${offsetMs < 0 ? '-' : '+'}${formatDuration(Math.abs(offsetMs))}`
}

const CONSEQUENCES = [
  'This makes the node that answers the only member of the catalog. Use it only if you have confirmed that the machines or disks of most members are gone. A node that is only cut off accepts a recovery too, and the cluster then has two catalogs.',
  'Writes that this node has not received are gone, and all locks and leaderships end. Start every node that still has its data first: the command then names the one with the newest writes.',
  'To continue, add --force.',
]
/** How long to wait for a recovery, during which the node copies its whole catalog. */
const RECOVERS_WITHIN_MS = 300_000
const ASK_EVERY_MS = 250

/**
 * Adds `members recover`, which recovers the catalog from one node and waits until it accepts
 * writes.
 */
function addRecover(list: Command, context: CommandContext): void {
  const recover = list
    .command('recover')
    .description('recover the catalog from a single node after a majority of its members is lost')
    .option(
      '--force',
      'carry out the recovery; without this option, the command only prints the consequences',
    )
  withClientOptions(recover).action(async (flags: ClientFlags & { readonly force?: true }) => {
    if (flags.force !== true) throw new RegistryError('invalid_argument', CONSEQUENCES.join('\n'))
    await using call = await openCall(flags, context)
    await call.client.recoverCatalog()
    await untilWritable(call.client)
    const done = 'The catalog accepts writes again. Other nodes join it when they start.'
    call.print({ recovering: true }, done)
  })
}

async function untilWritable(client: Pick<RollcallClient, 'cluster'>): Promise<void> {
  const untilMs = systemClock.monotonicMs() + RECOVERS_WITHIN_MS
  for (;;) {
    const { state, member } = (await patientlyUntil(untilMs, () => client.cluster())).catalog ?? {}
    if (state === 'ok' && (member?.state ?? 'running') === 'running') return
    if (systemClock.monotonicMs() > untilMs) {
      const reason = member?.reason ?? 'See the log of the node.'
      throw new RegistryError('unavailable', `The recovery has not finished yet. ${reason}`)
    }
    await pause(systemClock, ASK_EVERY_MS)
  }
}
