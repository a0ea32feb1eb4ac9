/**
 * Shows which rule takes which listener. Registers nothing, and runs no check.
 *
 * @module
 */

import { checksText, inBrackets } from '@rollcall/protocol'
import { unreadReason, type NamespaceRules } from './namespace-rules.ts'
import { oneLine } from './plain-text.ts'
import { take, type Naming, type Survey, type Taken } from './registrations.ts'
import { leftOut, type FormatTable } from './report.ts'

const HEADINGS = ['LISTENER', 'PID', 'PROGRAM', 'USER', 'UNIT', 'RULE', 'SERVICE', 'CHECKS']
const SHORT_ID_LENGTH = 12

export interface DryRun {
  readonly survey: Survey
  readonly naming: Naming
  readonly remote: Pick<NamespaceRules, 'problem' | 'namespaces'>
  readonly table: FormatTable
}

export function dryRunLines({ survey, naming, remote, table }: DryRun): string[] {
  const taken = survey.scan.sockets.map((socket) => take(socket, naming))
  const used = new Set(taken.map(({ rule }) => rule))
  const idle = naming.rules.filter((rule) => !used.has(rule)).map(({ place }) => place)
  const rows = taken.map((one) => takenRow(one))
  return [
    ...table(HEADINGS, rows),
    ...leftOut(survey.scan),
    '',
    ...(idle.length > 0 ? [`Rules that take no listener: ${idle.join(', ')}`] : []),
    remote.problem
      ? `The rules of the namespaces are not included: ${unreadReason(remote.problem)}`
      : `Namespaces of this machine: ${oneLine(remote.namespaces.join(', '))}`,
    'Nothing was registered, and no check has run.',
  ]
}

function takenRow({ socket, rule, service }: Taken): string[] {
  const { address, port, process } = socket
  const { pid, executable, name, application, user = '', unit = '', container } = process
  const inside =
    container && `container ${container.name ?? container.id.slice(0, SHORT_ID_LENGTH)}`
  return [
    `${inBrackets(address)}:${port}`,
    String(pid),
    [...new Set([executable ?? name, name, application])].join(','),
    user,
    inside ?? unit,
    rule?.place ?? '',
    service ?? '(ignored)',
    checksText(rule?.checks ?? []),
  ].map((cell) => oneLine(cell) || '-')
}
