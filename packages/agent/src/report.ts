/**
 * The tables that the agent prints: the registered services, and the result of a dry run.
 *
 * @module
 */

import type { Registration } from '@rollcall/client'
import { checksText, inBrackets, isLoopback } from '@rollcall/protocol'
import { getOrAdd } from '@rollcall/runtime'
import { unreadReason, type NamespaceRules } from './namespace-rules.ts'
import { hostsOf, machineOffer } from './offered-addresses.ts'
import { oneLine } from './plain-text.ts'
import { take, type NamingOptions, type Survey, type MatchedListener } from './registrations.ts'

const HEADINGS = ['SERVICE', 'INSTANCE', 'BIND', 'PID', 'USER', 'COMMAND']
const ROWS_MAX = 25
const BYTES_PER_GIB = 2 ** 30
const UNMATCHED =
  '--networks (ROLLCALL_AGENT_NETWORKS) matches no address that this machine can offer, so it has no effect.'

/** Formats rows under headings, as lines that fit the output. */
export type FormatTable = (
  headings: readonly string[],
  rows: readonly (readonly string[])[],
) => readonly string[]

/** Returns the facts of the machine, then a line for each service. */
export function reportLines(
  survey: Survey,
  registrations: readonly Registration[],
  table: FormatTable,
): string[] {
  const { machine, scan } = survey
  const [, ...services] = registrations
  const memory = (machine.memoryBytes / BYTES_PER_GIB).toFixed(1)
  return [
    `${machine.hostname}: ${machine.cores} cores, ${memory} GiB memory, ${machine.os}, ` +
      `kernel ${machine.kernel} ${machine.arch}`,
    `Addresses: ${machine.addresses.join(', ')}`,
    ...offerLines(machine),
    '',
    ...table(HEADINGS, services.slice(0, ROWS_MAX).map(serviceRow)),
    ...(services.length > ROWS_MAX ? [`… and ${services.length - ROWS_MAX} more`] : []),
    ...leftOut(scan),
  ]
}

/** Says which addresses callers get, if `--networks` is set or the agent omits an address. */
export function offerLines(machine: Survey['machine']): string[] {
  const { offered, unoffered, isUnmatched } = machineOffer(machine)
  if (!machine.chosen && unoffered.length === 0) return []
  const omitted = unoffered.length > 0 ? ` (not ${unoffered.join(', ')})` : ''
  return [
    ...(isUnmatched ? [UNMATCHED] : []),
    `Offered to callers: ${offered.join(', ')}${omitted}`,
  ]
}

/** Returns the addresses at which a registry node shows the registrations. */
export function lookAtLines(server: string): string[] {
  const base = server.replace(/\/+$/, '')
  return [
    'Look at:',
    ...['/ui/', '/registry/v1/services', '/docs', '/metrics'].map((path) => `  ${base}${path}`),
  ]
}

/** Returns lines that describe what a scan could not see. */
function leftOut({ readable, withoutProcess }: Survey['scan']): string[] {
  if (!readable)
    return ['This system has no /proc/net/tcp, so the agent cannot find listening sockets.']
  if (withoutProcess === 0) return []
  const sockets = withoutProcess === 1 ? 'socket' : 'sockets'
  return [`Omitted ${withoutProcess} listening ${sockets} whose processes the agent cannot see.`]
}

function serviceRow({ service, id, body }: Registration): string[] {
  const { bind = '', pid = '', user = '', command = '' } = body.metadata ?? {}
  return [service, id, bind, pid, user, command]
}

const DRY_RUN_HEADINGS = ['LISTENER', 'PID', 'PROGRAM', 'USER', 'UNIT', 'RULE', 'SERVICE', 'CHECKS']
const SHORT_ID_LENGTH = 12

interface DryRun {
  readonly survey: Survey
  readonly naming: NamingOptions
  readonly remote: Pick<NamespaceRules, 'problem' | 'namespaces'>
  readonly table: FormatTable
}

/** Returns the output of a dry run, which shows the rule that matches each listener. */
export function dryRunLines({ survey, naming, remote, table }: DryRun): string[] {
  const taken = survey.scan.sockets.map((socket) => take(socket, naming))
  const used = new Set(taken.map(({ rule }) => rule))
  const idle = naming.rules.filter((rule) => !used.has(rule)).map(({ place }) => place)
  const rows = taken.map((one) => takenRow(one))
  return [
    ...table(DRY_RUN_HEADINGS, rows),
    ...leftOut(survey.scan),
    '',
    ...offerLines(survey.machine),
    ...outsideLines(survey.machine, taken),
    ...(idle.length > 0 ? [`Rules that match no listener: ${idle.join(', ')}`] : []),
    remote.problem
      ? `The namespace rules are not included: ${unreadReason(remote.problem)}`
      : `Namespaces of this machine: ${oneLine(remote.namespaces.join(', '))}`,
    'Nothing was registered, and no check has run.',
  ]
}

/** Names the listeners that keep their addresses, because `--networks` chooses none of them. */
function outsideLines(machine: Survey['machine'], taken: readonly MatchedListener[]): string[] {
  const { chosen } = machine
  if (!chosen || machineOffer(machine).isUnmatched) return []
  const bound = new Map<string, string[]>()
  for (const { socket, service } of taken) {
    if (service === undefined) continue
    getOrAdd(bound, `${service} at port ${socket.port}`, () => []).push(socket.address)
  }
  return [...bound].flatMap(([listener, addresses]) => {
    const hosts = hostsOf(addresses, machine).offered.filter((host) => !isLoopback(host))
    if (hosts.every((host) => chosen.includes(host))) return []
    return `${listener} has no address in --networks, so callers get ${hosts.join(', ')}.`
  })
}

function takenRow({ socket, rule, service }: MatchedListener): string[] {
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
