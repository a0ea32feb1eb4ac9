/**
 * `rollcall audit`: prints recent lines of the audit logs of nodes.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  AUDIT_LINES_MAX,
  invalidArgument,
  shownName,
  storedName,
  withShownNames,
  type AuditLine,
} from '@rollcall/protocol'
import {
  connect,
  printerOf,
  registrySettings,
  withClientOptions,
  type ClientFlags,
} from '../client-options.ts'
import type { CommandContext } from '../context.ts'
import { tableLines, timeText } from '../output.ts'

interface Flags extends ClientFlags {
  readonly principal?: string
  readonly name?: string
  readonly limit?: number
}

const DEFAULT_LIMIT = 100
const HEADINGS = ['TIME', 'NODE', 'PRINCIPAL', 'ADDRESS', 'OPERATION', 'NAME', 'DETAILS', 'RESULT']
const DETAILS = ['env', 'type', 'id', 'to', 'action', 'needs', 'origin', 'via'] as const

const HELP = `
Each node logs the requests that it received. Name all nodes in --server to see all requests.`

export function addAudit(program: Command, context: CommandContext): void {
  const command = program
    .command('audit')
    .description('list recent changes and refusals on the nodes of --server, oldest first')
    .option('--principal <NAME>', 'only lines of this principal')
    .option('--name <TEXT>', 'only services, keys and other names that start with TEXT')
    .option('--limit <N>', `number of lines (default: ${DEFAULT_LIMIT})`, parseLimit)
    .addHelpText('after', HELP)
  withClientOptions(command).action(async (flags: Flags) => {
    const { principal, name, limit = DEFAULT_LIMIT } = flags
    const ofNodes = await Promise.all(
      registrySettings(flags, context.env).servers.map(async (server) => {
        await using connection = await connect({ ...flags, server }, context)
        // Services have escaped names, and keys do not.
        const names = new Set([name, name && storedName(name)])
        const { client } = connection
        return await Promise.all(
          [...names].map((one) => client.audit({ principal, name: one, limit })),
        )
      }),
    )
    const lines = ofNodes
      .flat(2)
      .sort((left, right) => Date.parse(left.time) - Date.parse(right.time))
      .slice(-limit)
    printerOf(flags, context)({ lines }, () => tableLines(HEADINGS, lines.map(rowOf), context.io))
  })
}

function parseLimit(text: string): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= AUDIT_LINES_MAX) return Number(text)
  throw invalidArgument(`--limit must be a number from 1 to ${AUDIT_LINES_MAX}, not "${text}".`)
}

function rowOf(line: AuditLine): string[] {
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
