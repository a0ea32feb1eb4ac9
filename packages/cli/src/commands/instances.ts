/**
 * `rollcall instances`: lists the instances of a service.
 *
 * @module
 */

import type { Command } from 'commander'
import { shownName, storedName, type Instance } from '@rollcall/protocol'
import { invariant } from '@rollcall/runtime'
import { checkLines, checksCell } from '../check-lines.ts'
import {
  connect,
  registrySettings,
  withClientOptions,
  type ClientFlags,
} from '../client-options.ts'
import type { CommandContext, Io } from '../context.ts'
import { filtersOf, withFilters, type FilterFlags } from '../filters.ts'
import { jsonLine, tableLines, timeText, withUsed } from '../output.ts'
import { protectedText } from '../protected-text.ts'
import { withSuggestion } from '../similar-names.ts'

type Flags = ClientFlags & FilterFlags & { readonly near?: string }

const HEADINGS = ['ID', 'ENV', 'ZONE', 'STATUS', 'ADDRESSES', 'VERSION', 'WEIGHT', 'TAGS', 'HELD']

export function addInstances(program: Command, context: CommandContext): void {
  const command = program
    .command('instances')
    .description('list the instances of a service')
    .argument('<service>', '', storedName)
    .option('--near <ZONE>', 'list the instances of ZONE first', storedName)
  withClientOptions(withFilters(command)).action(async (service: string, flags: Flags) => {
    await using connection = await connect(flags, context)
    const { near } = flags
    if (near !== undefined && registrySettings(flags, context.env).zone !== undefined) {
      context.warn('--near has no effect, since --zone or ROLLCALL_ZONE selects only one zone.')
    }
    const view = await connection.client
      .service(service, {
        ...filtersOf(flags),
        ...(near !== undefined && { near }),
      })
      .catch(withSuggestion(connection, { service }))
    invariant(view !== undefined, 'a read that does not wait for a change returns a view')
    const { out } = context.io
    if (connection.json) {
      out(jsonLine(view))
      return
    }
    for (const line of linesOf(view.instances, context.io)) out(line)
    const protection = protectedText(view.protected)
    if (protection !== undefined) out(protection)
  })
}

/** A script gets one line for each instance. A terminal would have no room for the last column. */
function linesOf(instances: readonly Instance[], io: Io): string[] {
  const rows = instances.map((one) => [...rowOf(one), io.isTerminal ? '-' : checksCell(one)])
  const table = tableLines(...withUsed(HEADINGS, ['PROTOCOL', 'ALIASES', 'CHECKS'], rows), io)
  return io.isTerminal ? [...table, ...checkLines(instances, io)] : table
}

function rowOf(instance: Instance): string[] {
  const { id, env, zone, status, addresses, version, weight, tags } = instance
  return [
    ...[id, env, zone].map(shownName),
    status,
    addresses.join(',') || '-',
    version || '-',
    String(weight),
    tags.join(',') || '-',
    heldText(instance),
    instance.protocol ?? '-',
    instance.aliases?.map(shownName).join(',') ?? '-',
  ]
}

function heldText({ heldSince, unreachableSince }: Instance): string {
  if (unreachableSince !== undefined) return `zone unreachable since ${timeText(unreachableSince)}`
  return heldSince === undefined ? '-' : `since ${timeText(heldSince)}`
}
