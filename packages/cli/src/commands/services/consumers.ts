/**
 * `rollcall consumers`, `dependencies` and `kv watchers`: who uses a service, what it uses, and who
 * watches a key.
 *
 * @module
 */

import type { Command } from 'commander'
import { arrivalText, consumersText, countText, present } from '@rollcall/protocol'
import { shownName, storedName, withShownNames } from '@rollcall/protocol'
import type { Consumer, Coverage, KeyWatchers, ServiceConsumers } from '@rollcall/protocol'
import type { ServiceDependencies } from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext, Io } from '../../context.ts'
import { tableLines, timeText, withUsed } from '../../io/output.ts'
import { numberOption } from '../../options/numbers.ts'

type Flags = { readonly limit?: number }
type WatchersFlags = Flags & { readonly all?: true }

const HEADINGS = ['SERVICE', 'KNOWN BY', 'ADDRESS', 'PRINCIPAL', 'PROTOCOL', 'LAST']

const HELP = `
It lists the clients of all protocols and of DNS, at all nodes, and needs the right to write the
service. The dashboard and commands do not count, unless ROLLCALL_CONSUMER names the service of
the script that runs a command.`

export function addConsumers(program: Command, context: CommandContext): void {
  const command = program
    .command('consumers')
    .description('list who watches a service, or has looked it up in the last day')
    .argument('<service>', '', storedName)
    .addHelpText('after', HELP)
  setAction(withLimit(command), context, async (call: Call<Flags>, service: string) => {
    const answer = await call.client.consumers(service, present({ limit: call.flags.limit }))
    call.print(answer, () => consumerLines(answer, call.io))
  })
}

export function addDependencies(program: Command, context: CommandContext): void {
  const command = program
    .command('dependencies')
    .description('list what a service watches, or has looked up in the last day')
    .argument('<service>', '', storedName)
  setAction(command, context, async ({ client, print }: Call, service: string) => {
    const answer = await client.dependencies(service)
    print(answer, () => dependencyLines(answer, context.io))
  })
}

export function addKvWatchers(kv: Command, context: CommandContext): void {
  const command = kv
    .command('watchers')
    .description('show whether the last change of a key has reached the clients that watch it')
    .argument('<key>')
    .option('--all', 'also list the clients that have stopped watching in the last day')
  setAction(withLimit(command), context, async (call: Call<WatchersFlags>, key: string) => {
    const answer = await call.client.kv.watchers(key, present({ limit: call.flags.limit }))
    call.print(answer, () => watcherLines(answer, call))
  })
}

function withLimit(command: Command): Command {
  const description = 'list at most N callers, up to 1000 (default: 100)'
  return command.addOption(numberOption('--limit <N>', description))
}

function* consumerLines(answer: ServiceConsumers, io: Io): Iterable<string> {
  const { env, service, consumers, total, readAll, readAllTotal } = answer
  const tableOf = (callers: readonly Consumer[], count: number): string[] => [
    ...tableLines(
      HEADINGS,
      callers.map((one) => callerRow(one, env)),
      io,
    ),
    ...omitted(count - callers.length),
  ]
  if (total === 0) yield withShownNames(`No caller of ${service} in env ${env} is known.`)
  else
    yield* [
      withShownNames(`${service} is used by ${consumersText(answer)}.`),
      '',
      ...tableOf(consumers, total),
    ]
  if (readAllTotal > 0)
    yield* ['', 'These fetch all services, and may use it:', ...tableOf(readAll, readAllTotal)]
  yield* caveatLines(answer)
}

function* dependencyLines(answer: ServiceDependencies, io: Io): Iterable<string> {
  const rows = answer.dependencies.map((one) => [
    shownName(one.service),
    shownName(one.env),
    one.up > 0 ? `${one.up} of ${one.total}` : one.total > 0 ? `NONE of ${one.total}` : 'MISSING',
    one.by,
    String(one.callers),
    lastText(one),
    Object.entries(one.notUp ?? {})
      .map((pair) => pair.join(':'))
      .join(',') || '-',
  ])
  const headings = ['SERVICE', 'ENV', 'UP', 'KNOWN BY', 'CALLERS', 'LAST']
  if (rows.length > 0) yield* tableLines(...withUsed(headings, ['NOT UP'], rows), io)
  else yield withShownNames(`No dependency of ${answer.service} in env ${answer.env} is known.`)
  yield* caveatLines(answer)
}

function* watcherLines(answer: KeyWatchers, { flags, io }: Call<WatchersFlags>): Iterable<string> {
  const { watchers, total, arrival } = answer
  const hiddenCount = flags.all ? 0 : total - (arrival?.running ?? total)
  const shown = watchers.filter(({ running }) => flags.all ?? running !== false)
  const rows = shown.map(({ prefix, current, running, ...one }) => [
    ...callerRow(one, undefined),
    prefix === undefined ? 'this key' : `prefix ${JSON.stringify(prefix)}`,
    current === undefined ? '-' : current ? 'current' : 'EARLIER',
    running === false ? 'stopped' : '-',
  ])
  yield total === 0 ? 'No watcher of this key is known.' : arrivalText(answer)
  if (rows.length > 0) {
    const table = withUsed([...HEADINGS, 'WATCHES', 'SENT'], ['STATE'], rows)
    yield* ['', ...tableLines(...table, io), ...omitted(total - hiddenCount - rows.length)]
  }
  if (hiddenCount > 0) {
    const clients = countText(hiddenCount, 'client')
    yield* ['', `Not counted: ${clients} that stopped watching in the last day; see --all.`]
  }
  yield* caveatLines(answer)
}

/** A service of another env than `ownEnv` is shown with its env. */
function callerRow(one: Consumer, ownEnv: string | undefined): string[] {
  const { services, by = '-', address = '-', principal, protocol } = one
  const names = services.map(({ env, service }) =>
    (env === ownEnv ? [service] : [service, env]).map(shownName).join('@'),
  )
  return [names.join(',') || '-', by, address, principal, protocol, lastText(one)]
}

function lastText({ watching, lastAt }: Pick<Consumer, 'watching' | 'lastAt'>): string {
  return watching ? 'watching' : timeText(lastAt)
}

function omitted(count: number): string[] {
  return count > 0 ? [`${count} more are not listed; --limit shows up to 1000.`] : []
}

function caveatLines({ caveats }: Coverage): string[] {
  return ['', ...caveats.map((sentence) => `Note: ${sentence}`)]
}
