/**
 * Reports of agents.
 *
 * @module
 */

import { invalidArgument, isName, LIMITS } from '@rollcall/protocol'
import type { Report } from '../../operations/index.ts'
import type { Body } from './bodies.ts'

const AGENT_FIELDS = ['version', 'commit', 'branch', 'buildtime', 'goversion', 'agenttype'] as const
/** This service reports for the switches that it has read from the catalog. */
const PROXY = 'alarm-adapter'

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
    isProxy: body.text('agenttype') === PROXY,
    agent: Object.fromEntries(
      AGENT_FIELDS.flatMap((name) => {
        const text = body.text(name)
        return text === '' ? [] : [[name, text] as const]
      }),
    ),
  }
}

function hostnameIn(body: Body, field: string): string {
  const hostname = body.required(field)
  if (isName(hostname)) return hostname
  const rule = `1 to ${LIMITS.nameMaxLength} of the characters A-Z, a-z, 0-9, ".", "_", "-", ":" and "/", without ".." and without a leading "/"`
  throw invalidArgument(`${field} must be a hostname of ${rule}.`, { field })
}
