/**
 * `rollcall sentinel rules`: reads and writes the rules of an application, and their history.
 *
 * @module
 */

import { Argument, Option, type Command } from 'commander'
import {
  countText,
  invalidArgument,
  LIMITS,
  present,
  RegistryError,
  SENTINEL_RULE_KINDS,
  shellWord,
  shownName,
  signerText,
  type SentinelRuleKind,
  type SentinelRules,
  type SentinelRulesHistory,
} from '@rollcall/protocol'
import { openCall, setAction, type Call } from '../../action.ts'
import { withClientOptions } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { EXIT } from '../../errors.ts'
import { filePath, readInput } from '../../io/input-file.ts'
import { jsonLine, tableLines, timeText } from '../../io/output.ts'
import { ifRevisionOption, wholeNumber } from '../../options/numbers.ts'
import {
  hasRules,
  machineLines,
  untilCurrent,
  withWait,
  type WaitFlags,
} from './sentinel-delivery.ts'
import { readUnmanaged, warnOfErased } from './sentinel-erased.ts'
import { printHeld, showOwnRules } from './sentinel-held.ts'
import { parseRules } from './sentinel-input.ts'
import { printNotices, warnOfIgnoredFields, warnOfNames } from './sentinel-warnings.ts'

interface Flags extends WaitFlags {
  readonly ifRevision?: number
  readonly revision?: number
  readonly held?: true
  readonly to?: number
  readonly file?: string
  readonly encoding?: string
}

const HEADINGS = ['REVISION', 'TIME', 'PRINCIPAL', 'RULES']
const SEE_LIST = 'For the applications and their kinds of rules, see: rollcall sentinel list'

const HELP = `
Reads standard input unless --file names a file: a list of rules in Sentinel's format, or an
object with that list in "rules", as JSON or YAML. The output of "sentinel rules get" is accepted,
and so are the answers of the original dashboard and of Nacos.

  [{"resource": "checkout", "count": 5}]

The kind "gateway" has the flow rules of a gateway, and "api" its API groups:

  [{"resource": "orders", "resourceMode": 1, "count": 5, "intervalSec": 60}]
  [{"apiName": "orders", "predicateItems": [{"pattern": "/orders/**", "matchStrategy": 1}]}]

The list replaces all rules of this kind on the machines, including rules that the application sets
in its code. An empty list, [], removes them all.`

export function addSentinelRules(sentinel: Command, context: CommandContext): void {
  const rules = sentinel.command('rules').description('read and change the rules of an application')
  const add = (name: string, description: string): Command =>
    rules
      .command(name)
      .description(description)
      .argument('<app>')
      .addArgument(new Argument('<kind>').choices(SENTINEL_RULE_KINDS))

  const get = add('get', 'print the rules of one kind').option(
    '--revision <REVISION>',
    'a version from "sentinel rules history"',
    revisionOf('--revision'),
  )
  const held = 'print the rules that a running machine has, whatever their source'
  setAction(get.addOption(new Option('--held', held).conflicts('revision')), context, getRules)
  const set = add('set', 'replace the rules of one kind, and send them to the machines')
    .option('--file <FILE>', 'read this file instead of standard input')
    .option('--encoding <NAME>', 'the encoding of a file that is not Unicode, such as gbk')
    .addHelpText('after', HELP)
  withClientOptions(withWait(withIfRevision(set)))
  set.action(async (app: string, kind: SentinelRuleKind, flags: Flags) => {
    const { encoding, ifRevision } = flags
    const file = filePath(flags.file)
    const { bytes, name } = await readInput(file, LIMITS.catalogBodyMaxBytes, context)
    const rules = await parseRules(bytes, { name, kind, encoding })
    await using call = await openCall(flags, context)
    const { sentinel } = call.client
    const own = await readUnmanaged(sentinel, { app, kind })
    const written = await sentinel.putRules({ app, kind }, rules, present({ ifRevision }))
    warnOfIgnoredFields({ kind, rules }, call)
    if (own) warnOfErased(written, own, call)
    await report(call, written)
  })
  const remove = add(
    'delete',
    'delete the stored rules of one kind; the machines keep their current rules',
  )
  setAction(withIfRevision(remove), context, deleteRules)
  setAction(add('history', 'list the last versions of the rules'), context, history)
  const back = add('rollback', 'restore an earlier version of the rules, as a new write').option(
    '--to <REVISION>',
    'a version from "sentinel rules history"; default: the one before the last change',
    revisionOf('--to'),
  )
  setAction(withWait(withIfRevision(back)), context, rollback)
}

function withIfRevision(command: Command): Command {
  return command.addOption(
    ifRevisionOption('the rules have this revision; 0: only if none are stored'),
  )
}

function revisionOf(option: string): (text: string) => number {
  return (text) => {
    if (/^0*[1-9]\d*$/.test(text)) return wholeNumber(option)(text)
    throw invalidArgument(
      `${option} must be a revision from "rollcall sentinel rules history APP KIND", not "${text}".`,
    )
  }
}

async function getRules(call: Call<Flags>, app: string, kind: SentinelRuleKind): Promise<void> {
  const { sentinel } = call.client
  const { revision, held } = call.flags
  if (held) return printHeld(call, { app, kind })
  const found =
    revision === undefined
      ? await sentinel.rules({ app, kind })
      : versionIn(await sentinel.history({ app, kind }), revision)
  // Fail instead of printing an empty list. Piped into "set", that list would remove the rules that
  // the application sets in its code.
  if (found.revision === 0) await showOwnRules(call, { app, kind })
  demandStored(found)
  call.print(found, JSON.stringify(found.rules, undefined, 2))
  const state = revision === undefined && (await sentinel.get(app).catch(() => undefined))
  if (state) printNotices(state, call, kind)
}

function versionIn({ app, kind, versions }: SentinelRulesHistory, revision: number): SentinelRules {
  const rules = versions.find((version) => version.revision === revision)?.rules
  if (rules) return { app, kind, revision, rules }
  const see = `rollcall sentinel rules history ${shellWord(shownName(app))} ${kind}`
  throw missing(
    `The history has no ${subjectOf({ app, kind })} at revision ${revision}; see: ${see}`,
  )
}

async function deleteRules(call: Call<Flags>, app: string, kind: SentinelRuleKind): Promise<void> {
  const { sentinel } = call.client
  const { ifRevision } = call.flags
  if (ifRevision === undefined || ifRevision === 0) {
    demandStored(await sentinel.rules({ app, kind }, { consistency: 'linearizable' }))
  }
  const answer = await sentinel.deleteRules({ app, kind }, present({ ifRevision }))
  call.print(answer, deletionOf(answer))
}

async function history(call: Call<Flags>, app: string, kind: SentinelRuleKind): Promise<void> {
  const answer = await call.client.sentinel.history({ app, kind })
  if (answer.versions.length === 0) {
    throw missing(`The ${subjectOf(answer)} have no history. ${SEE_LIST}`)
  }
  const rows = answer.versions.map(({ revision, at, rules, ...signer }) => [
    String(revision),
    timeText(at),
    signerText(signer) ?? '-',
    rules ? String(rules.length) : 'deleted',
  ])
  call.print(answer, () => tableLines(HEADINGS, rows, call.io))
}

async function rollback(call: Call<Flags>, app: string, kind: SentinelRuleKind): Promise<void> {
  const options = present({ to: call.flags.to, ifRevision: call.flags.ifRevision })
  const written = await call.client.sentinel.rollback({ app, kind }, options)
  await report(call, written)
}

/**
 * Prints the result of a write, and handles `--wait`. Text is printed before the wait. JSON is
 * printed after it, and includes the machines.
 */
async function report(call: Call<Flags>, written: SentinelRules): Promise<void> {
  const { app, kind, rules, revision } = written
  const { client, json, io, warn } = call
  const { wait: waitMs } = call.flags
  const stored = `Stored ${countText(rules.length, `${kind} rule`)} of ${shownName(app)} at revision ${revision}.`
  if (!json) io.out(revision === 0 ? deletionOf(written) : stored)
  warnOfNames(written, call)
  if (waitMs === undefined) {
    if (json) io.out(jsonLine(written))
    // The write has succeeded, whatever happens to this read.
    const known = await client.sentinel.get(app).catch(() => undefined)
    if (known) printNotices(known, call, kind)
    if (known?.machines.length === 0) {
      warn(
        `No machine of ${shownName(app)} has reported. Compare the name with: rollcall sentinel list`,
      )
    }
    return
  }
  const { state, problem } = await untilCurrent(client.sentinel, { app, waitMs, written })
  const { machines } = state
  const behind = machines.filter((machine) => !hasRules(machine, written))
  const current = `Current on ${countText(machines.length - behind.length, 'machine')}.`
  const lines = [...(problem === undefined ? [current] : []), ...machineLines(behind, io)]
  for (const line of json ? [jsonLine({ ...written, machines })] : lines) io.out(line)
  printNotices(state, call, kind)
  if (problem === undefined) return
  warn(`${problem} The rules stay stored.`)
  call.exitWith(EXIT.failed)
}

function demandStored(found: SentinelRules): void {
  if (found.revision === 0) throw missing(`No ${subjectOf(found)} are stored. ${SEE_LIST}`)
}

function subjectOf({ app, kind }: Pick<SentinelRules, 'app' | 'kind'>): string {
  return `${kind} rules of ${shownName(app)}`
}

function deletionOf(answer: SentinelRules): string {
  return `Deleted the stored ${subjectOf(answer)}. The machines keep the rules that they have.`
}

function missing(message: string): RegistryError {
  return new RegistryError('key_not_found', message)
}
