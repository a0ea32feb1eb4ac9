/**
 * `rollcall consumers` and `dependencies`: who uses a service, and what it uses.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  consumersText,
  present,
  shownName,
  storedName,
  withShownNames,
  type Consumer,
  type ServiceConsumers,
  type ServiceDependencies,
} from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext, Io } from '../../context.ts'
import { tableLines, withUsed } from '../../io/output.ts'
import {
  callerRow,
  caveatLines,
  HEADINGS,
  lastText,
  omitted,
  withLimit,
  type LimitFlags,
} from './caller-lines.ts'

const HELP = `
The list covers all nodes and all protocols, including DNS. You need the right to write the service.
Lookups by the dashboard and by rollcall commands are not counted. A script that runs such commands
can set ROLLCALL_CONSUMER to the name of its own service to be counted.`

export function addConsumers(program: Command, context: CommandContext): void {
  const command = program
    .command('consumers')
    .description('list the clients that watch a service, or have looked it up in the last day')
    .argument('<service>', '', storedName)
    .addHelpText('after', HELP)
  setAction(withLimit(command), context, async (call: Call<LimitFlags>, service: string) => {
    const answer = await call.client.consumers(service, present({ limit: call.flags.limit }))
    call.print(answer, () => consumerLines(answer, call.io))
  })
}

export function addDependencies(program: Command, context: CommandContext): void {
  const command = program
    .command('dependencies')
    .description('list the services that a service watches, or has looked up in the last day')
    .argument('<service>', '', storedName)
  setAction(command, context, async ({ client, print }: Call, service: string) => {
    const answer = await client.dependencies(service)
    print(answer, () => dependencyLines(answer, context.io))
  })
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
