/**
 * `rollcall changes`: lists what has changed, oldest first.
 *
 * @module
 */

import { Option, type Command } from 'commander'
import {
  CHANGE_KINDS,
  changeSentence,
  changeSubject,
  envSuffix,
  hasDuration,
  hasCode,
  invalidArgument,
  RegistryError,
  storedName,
  type ChangeFilter,
  type ChangeList,
  type ChangeQuery,
  type ChangeRow,
} from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { tableLines } from '../../io/output.ts'
import { localTime, parseTime, withLocalTimes } from '../../options/times.ts'

interface Flags extends ClientFlags, Omit<ChangeFilter, 'since' | 'until' | 'env'> {
  readonly since?: string
  readonly until?: string
  readonly limit?: number
}

const DEFAULT_LIMIT = 100
const LIMIT_MAX = 10_000

export function addChanges(program: Command, context: CommandContext): void {
  const command = program
    .command('changes')
    .description('list what has changed: deployments, failures, drains, keys and resources')
    .option('--since <TIME>', 'start of the period, such as 14:03 or 15m (ago) (default: 1h)')
    .option('--until <TIME>', 'end of the period')
    .addOption(new Option('--kind <KIND>', 'only changes of this kind').choices(CHANGE_KINDS))
    .option('--person <TEXT>', 'only changes with TEXT in the principal, user or subject')
    .option('--service <NAME>', 'only this service, its machines and what it uses', storedName)
    .option('--machine <HOST>', 'only this machine and its instances')
    .option('--key <KEY>', 'only this key')
    .option('--prefix <TEXT>', 'only keys that start with TEXT')
    .option('--limit <N>', `number of rows (default: ${DEFAULT_LIMIT})`, parseLimit)
  withClientOptions(command).action(async (flags: Flags) => {
    const { kind, person, service, machine, key, prefix, limit = DEFAULT_LIMIT } = flags
    const [since, until] = (['since', 'until'] as const).map((end) => {
      const text = flags[end]
      if (text === undefined) return undefined
      return Math.max(0, Math.floor(parseTime(text, `--${end}`, systemClock.wallMs())))
    })
    const filter = { since, until, kind, person, service, machine, key, prefix }
    await using connection = await connect(flags, context)
    const read = (page: ChangeQuery): Promise<ChangeList> =>
      connection.client.changes({ ...filter, ...page })
    const { next, ...list } = await readRows(read, limit).catch(explainEarlierRelease)
    connection.print({ ...list, hasMore: next !== null }, () =>
      list.changes.length === 0
        ? [`No change is recorded for the period since ${localTime(list.since)}.`]
        : tableLines(
            ['TIME', 'SUBJECT', 'CHANGE'],
            list.changes.map((row) => cellsOf(row, list.env)),
            context.io,
          ),
    )
    if (connection.json) return
    if (next !== null) context.warn('Older changes are omitted; raise --limit, or add a filter.')
    for (const gap of list.gaps) context.warn(withLocalTimes(gap))
  })
}

/** Reads pages until it has the newest `limit` rows, and returns them with the oldest first. */
export async function readRows(
  read: (page: ChangeQuery) => Promise<ChangeList>,
  limit: number,
): Promise<ChangeList> {
  const changes: ChangeRow[] = []
  const gaps = new Set<string>()
  for (let cursor: string | undefined; ;) {
    const page = await read({ limit: Math.min(limit - changes.length, DEFAULT_LIMIT), cursor })
    changes.push(...page.changes)
    for (const gap of page.gaps) gaps.add(gap)
    if (page.next === null || changes.length >= limit)
      return { ...page, changes: changes.reverse(), gaps: [...gaps] }
    cursor = page.next
  }
}

export function cellsOf(row: ChangeRow, defaultEnv: string): string[] {
  const { at, firstAt, resources, repeats } = row
  const start = hasDuration(row) ? ` (first event at ${localTime(firstAt).slice(11)})` : ''
  const id = resources && repeats === undefined ? ` (change ${resources.id})` : ''
  return [
    localTime(at),
    changeSubject(row) + envSuffix(row.env, defaultEnv),
    changeSentence(row, defaultEnv) + start + id,
  ]
}

function explainEarlierRelease(error: unknown): never {
  if (!hasCode(error, 'route_not_found')) throw error
  const message =
    'The node runs a release without the list of changes; upgrade it, or use "rollcall audit".'
  throw new RegistryError('route_not_found', message)
}

function parseLimit(text: string): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= LIMIT_MAX) return Number(text)
  throw invalidArgument(`--limit must be a number from 1 to ${LIMIT_MAX}, not "${text}".`)
}
