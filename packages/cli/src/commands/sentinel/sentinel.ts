/**
 * `rollcall sentinel`: the applications of Alibaba Sentinel and their machines.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  countText,
  invalidArgument,
  present,
  SENTINEL_RULE_KINDS,
  shownName,
  type SentinelApp,
  type SentinelAppList,
  type SentinelRuleKind,
} from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import { inCommandTerms } from '../../command-terms.ts'
import type { CommandContext } from '../../context.ts'
import { EXIT } from '../../errors.ts'
import { allOf } from '../../io/input-file.ts'
import { tableLines } from '../../io/output.ts'
import { addSentinelActivity } from './sentinel-activity.ts'
import {
  demandKnown,
  machineLines,
  untilCurrent,
  withWait,
  type WaitFlags,
} from './sentinel-delivery.ts'
import { addSentinelFetch } from './sentinel-fetch.ts'
import { addSentinelMetrics } from './sentinel-metrics.ts'
import { addSentinelRemove } from './sentinel-remove.ts'
import { addSentinelRules } from './sentinel-rules.ts'
import { printNotices, warnOfNames } from './sentinel-warnings.ts'

type Listed = SentinelAppList['apps'][number]

const HEADINGS = ['APPLICATION', 'MACHINES', 'HEALTHY', 'RULES', 'MATCHES']
const ADOPTED_SOURCE =
  'If these rules come from a data source, such as a key of Nacos, remove it from the application: the nodes now undo its changes.'

export function addSentinel(program: Command, context: CommandContext): void {
  const sentinel = program
    .command('sentinel')
    .description('manage Alibaba Sentinel applications: their machines, rules and metrics')
  addList(sentinel, context)
  addGet(sentinel, context)
  addSentinelRemove(sentinel, context)
  addSentinelRules(sentinel, context)
  addSentinelAdopt(sentinel, context)
  addSentinelMetrics(sentinel, context)
  addSentinelActivity(sentinel, context)
  addSentinelFetch(sentinel, context)
}

function addList(sentinel: Command, context: CommandContext): void {
  const command = sentinel
    .command('list')
    .description('list the applications')
    .option(
      '--search <TEXT>',
      'only applications with these words in their name, or in the address or hostname of a machine',
    )
  setAction(command, context, async (call: Call<{ readonly search?: string }>) => {
    const { search } = call.flags
    const apps = await allOf(call.client.sentinel.every(present({ search })))
    const columns = HEADINGS.length - (search === undefined ? 1 : 0)
    const rows = apps.map((app) => appRow(app).slice(0, columns))
    call.print({ apps }, () => tableLines(HEADINGS.slice(0, columns), rows, call.io))
  })
}

function appRow({ app, machines, healthy, kinds, matches = [] }: Listed): string[] {
  const found = matches.map(({ id }) => id).join(',')
  return [shownName(app), String(machines), String(healthy), kinds.join(',') || '-', found || '-']
}

function addGet(sentinel: Command, context: CommandContext): void {
  const command = sentinel
    .command('get')
    .description('show the machines of an application, and whether each has its rules')
    .argument('<app>')
  setAction(withWait(command), context, async (call: Call<WaitFlags>, app: string) => {
    const awaited = { app, waitMs: call.flags.wait ?? 0 }
    const { state, problem } = await untilCurrent(call.client.sentinel, awaited)
    demandKnown(state)
    const lines = [...summaryOf(state), ...machineLines(state.machines, call.io)]
    call.print(state, () => lines)
    printNotices(state, call)
    if (call.flags.wait === undefined || problem === undefined) return
    call.warn(problem)
    call.exitWith(EXIT.failed)
  })
}

function summaryOf({ app, rules, machines }: SentinelApp): string[] {
  const healthy = machines.filter((machine) => machine.healthy).length
  const stored = rules.map(({ kind, count, revision }) => `${count} ${kind} (revision ${revision})`)
  return [
    `${shownName(app)}: ${countText(machines.length, 'machine')}, ${healthy} healthy.`,
    `Rules: ${stored.join(', ') || 'none are stored; the machines keep their own'}.`,
  ]
}

interface AdoptFlags {
  readonly machine?: string
  readonly kinds?: SentinelRuleKind[]
  readonly replace?: true
}

function addSentinelAdopt(sentinel: Command, context: CommandContext): void {
  const command = sentinel
    .command('adopt')
    .description(
      'read the rules from a running machine, and store them for all machines of its application',
    )
    .argument('<app>')
    .option(
      '--machine <IP:PORT>',
      'the machine to read the rules from; default: any healthy machine',
    )
    .option(
      '--kinds <KIND,…>',
      'the kinds of rules to adopt; default: all kinds for which the machine has rules',
      kindsOf,
    )
    .option('--replace', 'also overwrite the kinds of rules that are already stored')
  setAction(command, context, async ({ client, flags, print }: Call<AdoptFlags>, app: string) => {
    const { machine, kinds, replace } = flags
    const answer = await client.sentinel.adopt(app, present({ machine, kinds, replace }))
    const adopted = answer.adopted.map(
      ({ kind, rules, revision }) =>
        `Adopted ${countText(rules.length, `${kind} rule`)} of ${answer.machine} at revision ${revision}.`,
    )
    const lines = [
      ...(adopted.length === 0 ? [`Adopted no rules of ${answer.machine}.`] : adopted),
      ...answer.skipped.map(({ kind, reason }) => `Skipped ${kind}: ${inCommandTerms(reason)}`),
    ]
    print(answer, () => lines)
    for (const rules of answer.adopted) warnOfNames(rules, context)
    if (adopted.length > 0) context.warn(ADOPTED_SOURCE)
    // A script must not go on to replace rules that it believes are stored.
    if (answer.skipped.some(({ failed }) => failed)) context.exitWith(EXIT.failed)
  })
}

function kindsOf(text: string): SentinelRuleKind[] {
  return text.split(',').map((typed) => {
    const kind = SENTINEL_RULE_KINDS.find((one) => one === typed.trim())
    if (kind !== undefined) return kind
    throw invalidArgument(`--kinds takes ${SENTINEL_RULE_KINDS.join(', ')}; not "${typed}".`)
  })
}
