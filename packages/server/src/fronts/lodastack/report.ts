/**
 * Reports of agents.
 *
 * @module
 */

import { invalidArgument, isName, LIMITS } from '@rollcall/protocol'
import type { Body } from './bodies.ts'

export interface Report {
  readonly oldHostname: string
  readonly newHostname: string
  readonly oldIps: readonly string[]
  readonly newIps: readonly string[]
  readonly sn: string
  /** Whether the agent marks the report as a change of hostname or addresses. */
  readonly isUpdate: boolean
  /** Fields about the agent itself, by their names in the protocol. */
  readonly agent: Readonly<Record<string, string>>
}

const AGENT_FIELDS = ['version', 'commit', 'branch', 'buildtime', 'goversion', 'agenttype'] as const

/** Whether a report has changes. By the original's documentation, two hostnames suffice. */
export function tellsOfChange({ isUpdate, oldHostname, newHostname }: Report): boolean {
  return isUpdate || oldHostname !== newHostname
}

/**
 * Parses a report. Throws `invalid_argument`.
 *
 * Some agents send the old hostname only if it has changed, even in a report with new addresses.
 */
export function readReport(body: Body): Report {
  const newHostname = hostnameIn(body, 'newhostname')
  const isSame = body.text('oldhostname') === ''
  return {
    oldHostname: isSame ? newHostname : hostnameIn(body, 'oldhostname'),
    newHostname,
    oldIps: body.texts('oldiplist'),
    newIps: body.texts('newiplist'),
    sn: body.text('sn'),
    isUpdate: body.flag('update'),
    agent: Object.fromEntries(
      AGENT_FIELDS.flatMap((name) => {
        const text = body.text(name)
        return text === '' ? [] : [[name, text] as const]
      }),
    ),
  }
}

/** Whether the properties of a machine are compatible with a serial number. */
export function isSameMachine(
  { sn: known = '' }: Readonly<Record<string, string>>,
  sn: string,
): boolean {
  return known === '' || sn === '' || known === sn
}

function hostnameIn(body: Body, field: string): string {
  const hostname = body.required(field)
  if (isName(hostname)) return hostname
  const rule = `1 to ${LIMITS.nameMaxLength} of the characters A-Z, a-z, 0-9, ".", "_", "-", ":" and "/", without ".." and without a leading "/"`
  throw invalidArgument(`${field} must be a hostname of ${rule}.`, { field })
}
