/**
 * `rollcall sentinel resources` and `metrics`: what the machines of an application protect.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  countText,
  present,
  shellWord,
  type SentinelMetrics,
  type SentinelPoint,
  type SentinelResources,
} from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { jsonLine, tableLines, timeText } from '../../io/output.ts'
import { numberOption } from '../../options/numbers.ts'
import { demandKnown } from './sentinel-delivery.ts'

interface Flags extends ClientFlags {
  readonly search?: string
  readonly limit?: number
  readonly resource?: string
}

const CALLS = ['PASSED', 'BLOCKED', 'FAILED', 'RESPONSE MS']
const MISSING_SHOWN = 10

export function addSentinelMetrics(sentinel: Command, context: CommandContext): void {
  const { io } = context
  const resources = listing(sentinel, 'resources').description(
    'list the resources of an application',
  )
  withClientOptions(resources).action(async (app: string, flags: Flags) => {
    await using connection = await connect(flags, context)
    const { search, limit } = flags
    const answer = await connection.client.sentinel.resources(app, present({ search, limit }))
    if (answer.total === 0) demandKnown(await connection.client.sentinel.get(app))
    const rows = answer.resources.map(({ resource, machines }) => [resource, String(machines)])
    if (connection.json) io.out(jsonLine(answer))
    else print(answer, tableLines(['RESOURCE', 'MACHINES'], rows, io), context)
    if (!connection.json && isEmpty(answer)) {
      context.warn(
        'No healthy machine has such a resource. A machine knows a resource after its first call.',
      )
    }
  })
  const metrics = listing(sentinel, 'metrics')
    .description('show the calls of the last five minutes, summed over the machines')
    .option('--resource <NAME>', 'only this resource, second by second')
  withClientOptions(metrics).action(async (app: string, flags: Flags) => {
    await using connection = await connect(flags, context)
    const { search, limit, resource } = flags
    const query = present({ search, limit, resource })
    const answer = await connection.client.sentinel.metrics(app, query)
    if (answer.total === 0) demandKnown(await connection.client.sentinel.get(app))
    const [first, rows] =
      resource === undefined ? ['RESOURCE', sumsOf(answer)] : ['TIME', secondsOf(answer)]
    if (connection.json) io.out(jsonLine(answer))
    else print(answer, tableLines([first, ...CALLS], rows, io), context)
    if (!connection.json && isEmpty(answer)) {
      context.warn(
        `No such calls in the last five minutes. For the names, see: rollcall sentinel resources ${shellWord(app)}`,
      )
    }
  })
}

function listing(sentinel: Command, name: string): Command {
  return sentinel
    .command(name)
    .argument('<app>')
    .option('--search <TEXT>', 'only resources with TEXT in their name')
    .addOption(numberOption('--limit <COUNT>', 'how many resources to show'))
}

function isEmpty({ total, missing }: SentinelResources | SentinelMetrics): boolean {
  return total === 0 && missing.length === 0
}

/** Says on stderr what the table lacks. */
function print(
  { resources, total, missing }: SentinelResources | SentinelMetrics,
  table: readonly string[],
  { io, warn }: CommandContext,
): void {
  for (const line of table) io.out(line)
  if (total > resources.length) {
    warn(`Shows ${resources.length} of ${total} resources. Use --search, or a greater --limit.`)
  }
  for (const { machine, reason } of missing.slice(0, MISSING_SHOWN)) {
    warn(`${machine} is missing: ${reason}`)
  }
  if (missing.length > MISSING_SHOWN) {
    warn(`${countText(missing.length, 'machine')} are missing; --json lists all.`)
  }
}

function sumsOf({ resources }: SentinelMetrics): string[][] {
  return resources.map(({ resource, points }) => [resource, ...cellsOf(points)])
}

function secondsOf({ resources }: SentinelMetrics): string[][] {
  return resources.flatMap(({ points }) =>
    points.map((one) => [timeText(one.at), ...cellsOf([one])]),
  )
}

function cellsOf(points: readonly SentinelPoint[]): string[] {
  const sum = (valueOf: (point: SentinelPoint) => number): number =>
    points.reduce((total, point) => total + valueOf(point), 0)
  const passed = sum((point) => point.passed)
  // A slow call may end in a second in which none has passed.
  const weightOf = (point: SentinelPoint): number => point.passed || Math.sign(point.responseMs)
  const weight = sum(weightOf)
  const meanMs = sum((point) => point.responseMs * weightOf(point)) / weight
  const counts = [passed, sum((point) => point.blocked), sum((point) => point.failed)]
  return [...counts.map(String), weight === 0 ? '-' : meanMs.toFixed(1)]
}
