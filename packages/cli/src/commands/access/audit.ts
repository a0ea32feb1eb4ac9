/**
 * `rollcall audit`: prints recent lines of the audit logs of all nodes.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  AUDIT_LINES_MAX,
  invalidArgument,
  shownName,
  withShownNames,
  type AuditLine,
} from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { printerOf, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { tableLines, timeText } from '../../io/output.ts'
import { parseTime } from '../../options/times.ts'
import { readAuditLines } from './audit-lines.ts'

interface Flags extends ClientFlags {
  readonly person?: string
  readonly principal?: string
  readonly name?: string
  readonly since?: string
  readonly until?: string
  readonly refused?: true
  readonly limit?: number
}

const DEFAULT_LIMIT = 100
const HEADINGS = ['TIME', 'NODE', 'PRINCIPAL', 'ADDRESS', 'OPERATION', 'NAME', 'DETAILS', 'RESULT']
const DETAILS = [
  ...(['user', 'subject', 'token'] as const),
  ...(['env', 'type', 'key', 'id', 'to', 'action', 'needs', 'origin', 'via'] as const),
]

const HELP = `
The node that answers merges the audit logs of its cluster. To include several sites, name one node
of each site in --server.`

export function addAudit(program: Command, context: CommandContext): void {
  const command = program
    .command('audit')
    .description('list recent changes and refusals on all nodes, oldest first')
    .option('--person <TEXT>', 'only lines with TEXT in the principal, user, subject or token name')
    .option('--principal <NAME>', 'only lines of this principal')
    .option('--name <TEXT>', 'only services, keys and other names that start with TEXT')
    .option('--since <TIME>', 'only lines from this time on, such as 14:03 or 2h (ago)')
    .option('--until <TIME>', 'only lines up to this time')
    .option('--refused', 'only refused requests')
    .option('--limit <N>', `number of lines (default: ${DEFAULT_LIMIT})`, parseLimit)
    .addHelpText('after', HELP)
  withClientOptions(command).action(async (flags: Flags) => {
    const { person, principal, name, refused, limit = DEFAULT_LIMIT } = flags
    const [since, until] = (['since', 'until'] as const).map((end) => {
      const text = flags[end]
      return text === undefined
        ? undefined
        : Math.max(0, parseTime(text, `--${end}`, systemClock.wallMs()))
    })
    const wanted = { person, principal, name, since, until, refused, limit }
    const { lines, missing } = await readAuditLines(wanted, flags, context)
    printerOf(flags, context)({ lines }, () =>
      tableLines(HEADINGS, lines.map(auditRow), context.io),
    )
    for (const reason of missing) context.warn(`Lines may be missing. ${reason}`)
  })
}

function parseLimit(text: string): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= AUDIT_LINES_MAX) return Number(text)
  throw invalidArgument(`--limit must be a number from 1 to ${AUDIT_LINES_MAX}, not "${text}".`)
}

function auditRow(line: AuditLine): string[] {
  const { time, node, principal, address = '', operation, name = '', result, repeated } = line
  const details = DETAILS.flatMap((field) => (line[field] ? `${field}=${line[field]}` : []))
  const outcome = repeated === undefined ? result : `${result} (${repeated} more)`
  const when = timeText(Date.parse(time))
  const shown = line.env === undefined ? name : shownName(name)
  return [
    when,
    node,
    principal,
    address,
    operation,
    shown,
    withShownNames(details.join(' ')),
    outcome,
  ]
}
