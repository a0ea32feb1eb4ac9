/**
 * The options and warnings that all commands that list Sentinel resources share.
 *
 * @module
 */

import type { Command } from 'commander'
import { countText, type SentinelResources } from '@rollcall/protocol'
import type { CommandContext } from '../../context.ts'
import { numberOption } from '../../options/numbers.ts'

type Listing = Omit<SentinelResources, 'resources'> & { readonly resources: readonly unknown[] }

const MISSING_SHOWN = 10
export const NO_SUCH_RESOURCE =
  'No healthy machine has such a resource. A machine knows a resource after its first call.'

export function asListing(command: Command): Command {
  return command
    .argument('<app>')
    .option('--search <TEXT>', 'only resources with TEXT in their name')
    .addOption(numberOption('--limit <COUNT>', 'how many resources to show'))
}

export function isEmpty({ total, missing }: Listing): boolean {
  return total === 0 && missing.length === 0
}

/** Prints the table, and warns about the resources and machines that it omits. */
export function printListing(
  { resources, total, missing }: Listing,
  table: readonly string[],
  { io, warn }: CommandContext,
): void {
  for (const line of table) io.out(line)
  if (total > resources.length) {
    warn(
      `Shows ${resources.length} of ${countText(total, 'resource')}. Use --search, or a greater --limit.`,
    )
  }
  warnOfMissing(missing, warn)
}

export function warnOfMissing(missing: Listing['missing'], warn: CommandContext['warn']): void {
  for (const { machine, reason, sharedLog } of missing.slice(0, MISSING_SHOWN)) {
    warn(sharedLog ? `${machine}: ${reason}` : `${machine} is missing: ${reason}`)
  }
  if (missing.length > MISSING_SHOWN) {
    warn(`${countText(missing.length, 'machine')} are missing or inexact; --json lists all.`)
  }
}
