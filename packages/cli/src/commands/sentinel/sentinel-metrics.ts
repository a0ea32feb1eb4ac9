/**
 * `rollcall sentinel resources` and `metrics`: show the resources that Sentinel protects in an
 * application, and their call counts.
 *
 * @module
 */

import type { Command } from 'commander'
import type { Sentinel } from '@rollcall/client'
import {
  countText,
  present,
  RegistryError,
  SENTINEL_OTHER_RESOURCES as OTHER_RESOURCES,
  sentinelTotals,
  shellWord,
  type SentinelHistory,
  type SentinelMetrics,
  type SentinelPoint,
} from '@rollcall/protocol'
import { pause, systemClock } from '@rollcall/runtime'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext, Io } from '../../context.ts'
import { ifOlder, patientlyUntil } from '../../errors.ts'
import { jsonLine, sectionLines, tableLines, timeText } from '../../io/output.ts'
import { durationOption } from '../../options/durations.ts'
import { demandKnown } from './sentinel-delivery.ts'
import {
  asListing,
  isEmpty,
  NO_SUCH_RESOURCE,
  printListing,
  warnOfMissing,
} from './sentinel-listing.ts'

interface Flags {
  readonly search?: string
  readonly limit?: number
  readonly resource?: string
  readonly since?: number
}

type Query = Parameters<Sentinel['metricsHistory']>[1]

const CALLS = ['PASSED', 'BLOCKED', 'FAILED', 'RESPONSE MS']
/** How long to wait for complete sums. It is enough for a node to read a full metrics folder. */
const WAIT_MS = 300_000
/**
 * The pause between requests. It is short, because the node itself holds each request for some
 * seconds.
 */
const POLL_MS = 100
const NAMES_SHOWN = 5
const explainNoHistory = ifOlder(
  'precondition_failed',
  'This node runs a release before 0.5.0, which has only the last five minutes. Omit --since, upgrade the node, or name a newer one in --server.',
)

export function addSentinelMetrics(sentinel: Command, context: CommandContext): void {
  const { io } = context
  const resources = asListing(sentinel.command('resources')).description(
    'list the resources of an application',
  )
  setAction(resources, context, async ({ client, flags, json }: Call<Flags>, app: string) => {
    const { search, limit } = flags
    const answer = await client.sentinel.resources(app, present({ search, limit }))
    if (answer.total === 0) demandKnown(await client.sentinel.get(app))
    const rows = answer.resources.map(({ resource, machines }) => [resource, String(machines)])
    if (json) io.out(jsonLine(answer))
    else printListing(answer, tableLines(['RESOURCE', 'MACHINES'], rows, io), context)
    if (!json && isEmpty(answer)) {
      context.warn(NO_SUCH_RESOURCE)
    }
  })
  const metrics = asListing(sentinel.command('metrics'))
    .description('show the calls of the last five minutes or of --since, summed over the machines')
    .option(
      '--resource <NAME>',
      'show only this resource, with a row for each second, or with --since for each time step',
    )
    .addOption(
      durationOption(
        '--since',
        'show the metrics that fetchers have stored for this period: 1h, 1d or 1w',
      ),
    )
  setAction(metrics, context, async (call: Call<Flags>, app: string) => {
    if (call.flags.since !== undefined) return showHistory(call, app)
    const { search, limit, resource } = call.flags
    const query = present({ search, limit, resource })
    const answer = await call.client.sentinel.metrics(app, query)
    if (answer.total === 0) demandKnown(await call.client.sentinel.get(app))
    const [first, rows] =
      resource === undefined ? ['RESOURCE', sumsOf(answer)] : ['TIME', secondsOf(answer)]
    if (call.json) io.out(jsonLine(answer))
    else printListing(answer, tableLines([first, ...CALLS], rows, io), context)
    if (!call.json && answer.stopped) call.warn(stoppedText(answer.stopped))
    if (!call.json && isEmpty(answer)) {
      call.warn(
        `No such calls in the last five minutes. For the names, see: rollcall sentinel resources ${shellWord(app)}`,
      )
    }
  })
}

function stoppedText(machines: readonly string[]): string {
  const more = machines.length > NAMES_SHOWN ? ` and ${machines.length - NAMES_SHOWN} more` : ''
  return `The sums lack the calls of stopped machines: ${machines.slice(0, NAMES_SHOWN).join(', ')}${more}. If fetchers run, --since 5m includes them.`
}

async function showHistory(call: Call<Flags>, app: string): Promise<void> {
  const { io, warn } = call
  const { since: sinceMs, search, limit, resource } = call.flags
  const { sentinel } = call.client
  const query = present({ sinceMs, search, limit, resource })
  const answer = await wholeHistory(call, app, query)
  const isWithoutCalls = answer.total === 0 && answer.incomplete === undefined
  if (isWithoutCalls) demandKnown(await sentinel.get(app))
  if (call.json) return io.out(jsonLine(answer))
  const lines = resource === undefined ? resourceLines(answer, io) : stepLines(answer, io)
  printListing({ ...answer, missing: [] }, lines, call)
  if (isWithoutCalls) {
    const advice = await adviceWithoutCalls(call, answer)
    warn(`No such calls are stored since ${timeText(answer.from)}. ${advice}`)
  }
  // The fetchers have read the same logs. If this request fails, only the warning is missing.
  const current = await sentinel.activity(app, { limit: 1 }).catch(() => undefined)
  warnOfMissing(current?.missing.filter(({ sharedLog }) => sharedLog) ?? [], warn)
  if (answer.lostSeconds > 0) {
    const lost = countText(answer.lostSeconds, 'second')
    warn(`The sums omit ${lost} of machine data; the fetchers' log has the reasons.`)
  }
}

/**
 * Finds out why a history is empty: the fetchers' resource limit was reached, the filter matches
 * nothing, or no fetcher runs.
 */
async function adviceWithoutCalls(
  call: Call<Flags>,
  { app, source }: SentinelHistory,
): Promise<string> {
  const { since: sinceMs, search, resource } = call.flags
  const hasCalls = async (filter: Pick<Flags, 'resource'>): Promise<boolean> => {
    const { total } = await wholeHistory(call, app, present({ sinceMs, limit: 1, ...filter }))
    return total > 0
  }
  const isFiltered = search !== undefined || resource !== undefined
  // Only a remote store has a resource limit. A folder stores every resource under its own name.
  if (isFiltered && source === 'query' && (await hasCalls({ resource: OTHER_RESOURCES }))) {
    return `A machine has more resources than a fetcher keeps series for, so rarely used resources count as ${OTHER_RESOURCES}. See them with --resource ${OTHER_RESOURCES}, and remove ids from the names of resources in the application.`
  }
  if (isFiltered && (await hasCalls({}))) {
    return 'Other resources have calls in that time. Omit --resource and --search to see their names.'
  }
  return 'Check that "rollcall sentinel fetch" runs, and writes to where the node reads.'
}

/**
 * Repeats the query until the sums are complete. Sets the exit code to 1 if they are still
 * incomplete after `WAIT_MS`.
 */
async function wholeHistory(
  { client, warn, exitWith }: Call,
  app: string,
  query: Query,
): Promise<SentinelHistory> {
  const ask = (): Promise<SentinelHistory> =>
    client.sentinel.metricsHistory(app, query).catch(explainNoHistory)
  const endsAtMs = systemClock.monotonicMs() + WAIT_MS
  let answer = await ask()
  if (answer.source === 'none') {
    const message =
      'The node has no source for --since. Run "rollcall sentinel fetch --store DIR" and start the node with --sentinel-store DIR, or use "rollcall sentinel fetch --remote-write URL" and --sentinel-query URL.'
    throw new RegistryError('precondition_failed', message)
  }
  if (answer.incomplete !== undefined) warn(`${answer.incomplete} Waiting for the complete sums.`)
  while (answer.incomplete !== undefined && systemClock.monotonicMs() < endsAtMs) {
    await pause(systemClock, POLL_MS)
    answer = await patientlyUntil(endsAtMs, ask)
  }
  if (answer.incomplete !== undefined) {
    warn(`The sums are incomplete. ${answer.incomplete} Run the command again.`)
    exitWith(1)
  }
  return answer
}

function changeText(change: SentinelHistory['changes'][number]): string {
  const { kind, revision, principal, resources } = change
  const more = resources.length > NAMES_SHOWN ? ` and ${resources.length - NAMES_SHOWN} more` : ''
  const names = resources.length === 0 ? '' : ` of ${resources.slice(0, NAMES_SHOWN).join(', ')}`
  const by = principal === undefined ? '' : ` by ${principal}`
  return `${kind} rules${names}${more}, revision ${revision}${by}`
}

function resourceLines(answer: SentinelHistory, io: Io): string[] {
  const sums = tableLines(['RESOURCE', ...CALLS], sumsOf(answer), io)
  const changes = answer.changes.map((change) => [timeText(change.at), changeText(change)])
  return [...sums, ...sectionLines(['TIME', 'CHANGE'], changes, io)]
}

/**
 * Formats one row for each time step. A rule change gets its own row, after the step in which it
 * was made.
 */
function stepLines({ points, changes }: SentinelHistory, io: Io): string[] {
  const rows = [
    ...points.map((point) => ({ at: point.at, cells: cellsOf([point]) })),
    ...changes.map((one) => ({ at: one.at, cells: [...CALLS.map(() => ''), changeText(one)] })),
  ].sort((a, b) => a.at - b.at)
  const head = ['TIME', ...CALLS, ...(changes.length === 0 ? [] : ['CHANGE'])]
  const cells = rows.map((row) => [timeText(row.at), ...row.cells])
  return tableLines(head, cells, io)
}

function sumsOf({ resources }: SentinelMetrics | SentinelHistory): string[][] {
  return resources.map(({ resource, points }) => [resource, ...cellsOf(points)])
}

function secondsOf({ resources }: SentinelMetrics): string[][] {
  return resources.flatMap(({ points }) =>
    points.map((one) => [timeText(one.at), ...cellsOf([one])]),
  )
}

function cellsOf(points: readonly SentinelPoint[]): string[] {
  const { passed, blocked, failed, responseMs } = sentinelTotals(points)
  return [...[passed, blocked, failed].map(String), responseMs?.toFixed(1) ?? '-']
}
