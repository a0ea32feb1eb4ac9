/**
 * `rollcall services`: lists services.
 *
 * @module
 */

import type { Command } from 'commander'
import { present, shownName, storedName, type ServiceSummary } from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { allOf } from '../../io/input-file.ts'
import { tableLines } from '../../io/output.ts'
import { filtersOf, withFilters, type FilterFlags } from '../../options/filters.ts'
import { PROTECTION_REASONS } from './protection.ts'

interface Flags extends FilterFlags {
  readonly prefix?: string
}

const HEADINGS = ['SERVICE', 'ENV', 'INSTANCES', 'UP', 'ZONES', 'PROTECTED']

const HELP = `
With an instance filter such as --tag, the command lists only the services that have a matching
instance, and counts only the matching instances.`

export function addServices(program: Command, context: CommandContext): void {
  const command = program
    .command('services')
    .description('list services')
    .option('--prefix <TEXT>', 'only services whose name starts with TEXT', storedName)
    .addHelpText('after', HELP)
  setAction(withFilters(command), context, async ({ client, flags, print }: Call<Flags>) => {
    const query = { ...filtersOf(flags), ...present({ prefix: flags.prefix }) }
    const services = await allOf(client.everyService(query))
    print({ services }, () => tableLines(HEADINGS, services.map(serviceRow), context.io))
  })
}

function serviceRow(summary: ServiceSummary): string[] {
  const { service, env, instanceCount, upCount, zones } = summary
  const counts = Object.entries(zones).map(([zone, count]) => `${shownName(zone)}:${count}`)
  const reason = summary.protected ? PROTECTION_REASONS[summary.protected.reason] : '-'
  return [
    shownName(service),
    shownName(env),
    String(instanceCount),
    String(upCount),
    counts.join(',') || '-',
    reason,
  ]
}
