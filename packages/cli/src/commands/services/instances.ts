/**
 * `rollcall instances`: lists the instances of a service.
 *
 * @module
 */

import type { Command } from 'commander'
import type { RollcallClient } from '@rollcall/client'
import {
  countText,
  hasCode,
  hasUnequalWeights,
  present,
  shellWord,
  shownName,
  storedName,
  shareText,
  sharesOf,
  zoneAndIdOf,
  type Instance,
  type OverdueInstance,
  type OverdueList,
  type ServiceView,
} from '@rollcall/protocol'
import { invariant } from '@rollcall/runtime'
import { setAction, type Call } from '../../action.ts'
import { registrySettings } from '../../client-options.ts'
import type { CommandContext, Io } from '../../context.ts'
import { jsonLine, sectionLines, tableLines, timeText, withUsed } from '../../io/output.ts'
import { filtersOf, withFilters, type FilterFlags } from '../../options/filters.ts'
import { checkLines, checksCell } from './check-lines.ts'
import { protectedText } from './protection.ts'
import { withSuggestion } from './similar-names.ts'
import { warnIfIgnored } from './weight.ts'

type Flags = FilterFlags & { readonly near?: string }

const HEADINGS = [
  'ID',
  'ENV',
  'ZONE',
  'STATUS',
  'ADDRESSES',
  'VERSION',
  'WEIGHT',
  'TAGS',
  'HEARTBEAT',
]

const HELP = `
HEARTBEAT is "-" while heartbeats arrive or none are needed. "overdue" means that the registry has
accepted none lately: the instance is removed when its ttl expires, and clients use it until then.
If the weights differ, the table also shows each instance's share by weight among the listed
instances. Clients that ignore weights divide their calls differently.`

export function addInstances(program: Command, context: CommandContext): void {
  const command = program
    .command('instances')
    .description('list the instances of a service')
    .argument('<service>', '', storedName)
    .option('--near <ZONE>', 'list the instances of ZONE first', storedName)
    .addHelpText('after', HELP)
  setAction(withFilters(command), context, async (call: Call<Flags>, service: string) => {
    const { near } = call.flags
    if (near !== undefined && registrySettings(call.flags, context.env).zone !== undefined) {
      call.warn('--near has no effect, since --zone or ROLLCALL_ZONE selects only one zone.')
    }
    const view = await call.client
      .service(service, { ...filtersOf(call.flags), ...present({ near }) })
      .catch(withSuggestion(call, { service }))
    invariant(view !== undefined, 'a read that does not wait for a change returns a view')
    const { out } = call.io
    if (call.json) return out(jsonLine(view))
    const overdue = await overdueIn(view, call.client)
    for (const line of instanceLines(view, overdue.instances, call.io)) out(line)
    for (const warning of warningsOf(overdue, service)) call.warn(warning)
    if (hasUnequalWeights(view.instances)) await warnIfIgnored(call, { env: view.env, service })
    const protection = protectedText(view.protected)
    if (protection !== undefined) out(protection)
  })
}

/** Returns the overdue instances among those of the view. A node before 0.4.0 lacks the route. */
async function overdueIn(view: ServiceView, client: RollcallClient): Promise<OverdueList> {
  const none = { count: 0, instances: [], unanswered: [] }
  const own = new Set(view.instances.filter(({ homeZone }) => !homeZone).map(zoneAndIdOf))
  if (own.size === 0) return none
  try {
    const { count, instances, unanswered } = await client.overdue(view.service, { env: view.env })
    const selected = instances.filter((one) => own.has(zoneAndIdOf(one)))
    return { count: count - instances.length + selected.length, instances: selected, unanswered }
  } catch (error) {
    if (!hasCode(error, 'route_not_found')) throw error
    return none
  }
}

/** Warns of overdue heartbeats too, since a narrow terminal omits the column HEARTBEAT. */
function warningsOf({ count, unanswered }: OverdueList, service: string): string[] {
  const subject = countText(count, 'instance')
  const advice = `"rollcall explain ${shellWord(shownName(service))}" says more`
  return [
    ...(count > 0 ? [`The heartbeats of ${subject} are overdue; ${advice}.`] : []),
    ...unanswered.map((node) => `Node ${node} did not say whether heartbeats are overdue there.`),
  ]
}

/**
 * Formats the instances. Piped output has everything in the columns of one table. A terminal is too
 * narrow for that, so checks and operator overrides get separate tables.
 */
function instanceLines(
  { instances, sites }: ServiceView,
  overdue: readonly OverdueInstance[],
  io: Io,
): string[] {
  const late = new Map(overdue.map((one) => [zoneAndIdOf(one), one]))
  const shares = sharesOf(instances, sites)
  const isEven = !hasUnequalWeights(instances)
  const rows = instances.map((one, at) => {
    const share = isEven ? '-' : shareText(shares[at] ?? 0)
    const row = instanceRow(one, one.homeZone ? undefined : late.get(zoneAndIdOf(one)))
    if (!io.isTerminal) return [...row, checksCell(one), share, clientCell(one) || '-']
    if (!isEven) row[HEADINGS.indexOf('WEIGHT')] += ` (${share})`
    return [...row, '-', '-', '-']
  })
  const optional = ['PROTOCOL', 'ALIASES', 'CHECKS', 'SHARE', 'CLIENT']
  const table = tableLines(...withUsed(HEADINGS, optional, rows), io)
  if (!io.isTerminal) return table
  const edited = instances
    .map((one) => [shownName(one.id), clientCell(one)])
    .filter(([, cell]) => cell)
  const edits = sectionLines(['SET BY AN OPERATOR', 'ITS CLIENT HAS'], edited, io)
  return [...table, ...edits, ...checkLines(instances, io)]
}

/** Formats the values that the client registered for the fields that an operator has overridden. */
function clientCell({ clientValues: { metadata = {}, ...fields } = {} }: Instance): string {
  const pairs = Object.entries(metadata).map(([key, value]) => [`metadata.${key}`, value ?? ''])
  return [...Object.entries(fields), ...pairs].map((pair) => pair.join('=')).join(',')
}

function instanceRow(instance: Instance, overdue: OverdueInstance | undefined): string[] {
  const { id, env, zone, status, addresses, version, weight, tags } = instance
  return [
    ...[id, env, zone].map(shownName),
    status,
    addresses.join(',') || '-',
    version || '-',
    String(instance.exactWeight ?? weight),
    tags.join(',') || '-',
    heartbeatText(instance, overdue),
    instance.protocol ?? '-',
    instance.aliases?.map(shownName).join(',') ?? '-',
  ]
}

function heartbeatText(
  { heldSince, unreachableSince }: Instance,
  overdue: OverdueInstance | undefined,
): string {
  if (unreachableSince !== undefined) return `site unreachable since ${timeText(unreachableSince)}`
  if (heldSince !== undefined) return `stopped: kept by protection since ${timeText(heldSince)}`
  if (overdue?.lastRenewedAt === undefined) return overdue ? 'overdue' : '-'
  return `overdue: none since ${timeText(overdue.lastRenewedAt)}`
}
