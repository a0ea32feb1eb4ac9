/**
 * `rollcall sentinel activity`: shows the current rates of an application's resources.
 *
 * @module
 */

import { Option, type Command } from 'commander'
import {
  present,
  SENTINEL_SORT_FIELDS,
  type SentinelActivity,
  type SentinelFigures,
  type SentinelSortField,
} from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext, Io } from '../../context.ts'
import { ifOlder } from '../../errors.ts'
import { jsonLine, tableLines } from '../../io/output.ts'
import { demandKnown } from './sentinel-delivery.ts'
import { asListing, isEmpty, NO_SUCH_RESOURCE, printListing } from './sentinel-listing.ts'

interface Flags {
  readonly search?: string
  readonly limit?: number
  readonly resource?: string
  readonly machine?: string
  readonly sort?: SentinelSortField
  readonly tree?: true
}

const COLUMNS: readonly (readonly [heading: string, figure: keyof SentinelFigures])[] = [
  ['PASSED/S', 'passedQps'],
  ['BLOCKED/S', 'blockedQps'],
  ['FAILED/S', 'failedQps'],
  ['THREADS', 'threads'],
  ['RESPONSE MS', 'responseMs'],
  ['PASSED/MIN', 'minutePassed'],
  ['BLOCKED/MIN', 'minuteBlocked'],
]
const INDENTED_LEVELS_MAX = 16
const explainOlderNode = ifOlder(
  'precondition_failed',
  'This node runs a release before 0.7.0. Use "rollcall sentinel metrics", upgrade the node, or name a newer one in --server.',
)

export function addSentinelActivity(sentinel: Command, context: CommandContext): void {
  const sorting = new Option('--sort <FIELD>', 'the column to sort by; default: minutePassed')
  const command = asListing(sentinel.command('activity'))
    .description('show the current rates, threads and response time of each resource')
    .option('--machine <IP:PORT>', 'only this machine; default: the sum over all machines')
    .option('--resource <NAME>', 'only this resource; without --tree, a row for each machine')
    .option('--tree', 'show the call tree')
    .addOption(sorting.choices(SENTINEL_SORT_FIELDS))
  setAction(command, context, async (call: Call<Flags>, app: string) => {
    const { search, limit, resource, machine, sort, tree } = call.flags
    const view = tree && ('tree' as const)
    const query = present({ search, limit, resource, machine, sort, view })
    const answer = await call.client.sentinel.activity(app, query).catch(explainOlderNode)
    if (answer.total === 0) demandKnown(await call.client.sentinel.get(app))
    if (call.json) return call.io.out(jsonLine(answer))
    printListing(answer, linesOf(answer, call.io), call)
    if (isEmpty(answer)) call.warn(NO_SUCH_RESOURCE)
  })
}

function linesOf({ resources, byMachine }: SentinelActivity, io: Io): string[] {
  const headings = COLUMNS.map(([heading]) => heading)
  const cellsOf = (row: SentinelFigures): string[] => COLUMNS.map(([, name]) => String(row[name]))
  if (byMachine) {
    const rows = byMachine.map((row) => [row.machine, ...cellsOf(row)])
    return tableLines(['MACHINE', ...headings], rows, io)
  }
  const rows = resources.map((row) => [nameOf(row), ...cellsOf(row)])
  return tableLines(['RESOURCE', ...headings], rows, io)
}

function nameOf({ resource, depth }: SentinelActivity['resources'][number]): string {
  if (depth === 0) return `${resource} (entrance)`
  return '  '.repeat(Math.min(depth ?? 0, INDENTED_LEVELS_MAX)) + resource
}
