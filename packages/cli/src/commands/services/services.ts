/**
 * `rollcall services`: lists services.
 *
 * @module
 */

import type { Command } from 'commander'
import { present, shownName, storedName, type ServiceSummary } from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { allOf } from '../../io/input-file.ts'
import { tableLines } from '../../io/output.ts'
import { PROTECTION_REASONS } from './protection.ts'

interface Flags extends ClientFlags {
  readonly prefix?: string
}

const HEADINGS = ['SERVICE', 'ENV', 'INSTANCES', 'UP', 'ZONES', 'PROTECTED']

export function addServices(program: Command, context: CommandContext): void {
  const command = program
    .command('services')
    .description('list services')
    .option('--prefix <TEXT>', 'only services whose name starts with TEXT', storedName)
  withClientOptions(command).action(async (flags: Flags) => {
    await using connection = await connect(flags, context)
    const services = await allOf(connection.client.everyService(present({ prefix: flags.prefix })))
    connection.print({ services }, () => tableLines(HEADINGS, services.map(serviceRow), context.io))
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
