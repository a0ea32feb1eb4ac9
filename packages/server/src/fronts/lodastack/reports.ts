/**
 * Parses the reports of agents, and presents the instances of `infra.machine` as such reports.
 *
 * @module
 */

import { MACHINE_SERVICE, invalidArgument, isName, LIMITS } from '@rollcall/protocol'
import { inSlices, type Clock } from '@rollcall/runtime'
import {
  fixedInstance,
  reportedIps,
  type Operations,
  type ShownInstance,
  type AgentReport,
} from '../../operations/index.ts'
import type { Body } from '../shared/requests/json-body.ts'
import { nsOf } from './ns.ts'

const AGENT_FIELDS = ['version', 'commit', 'branch', 'buildtime', 'goversion', 'agenttype'] as const
/**
 * The agent type of a service that reports on behalf of the switches that it has read from the
 * catalog.
 */
const PROXY = 'alarm-adapter'

/** A report in the format of the protocol. */
export interface ReportJson {
  readonly uuid: readonly string[]
  readonly sn: string
  readonly newiplist: readonly string[]
  readonly oldiplist: readonly string[]
  readonly ns: readonly string[]
  readonly version: string
  readonly commit: string
  readonly branch: string
  readonly buildtime: string
  readonly goversion: string
  readonly newhostname: string
  readonly oldhostname: string
  readonly agenttype: string
  readonly update: boolean
  /** The time of the report. */
  readonly utime: string
}

/** Returns the instance with the latest report of every live machine. */
export async function reportsOf(
  { instances }: Operations,
  clock: Clock,
): Promise<Iterable<ShownInstance>> {
  const { own } = instances.snapshot({ env: instances.place.env, service: MACHINE_SERVICE })
  const newest = new Map<string, ShownInstance>()
  await inSlices(clock, own, (shown) => {
    if (isLater(shown, newest.get(shown.id))) newest.set(shown.id, fixedInstance(shown))
  })
  return newest.values()
}

export function isLater(shown: ShownInstance, other: ShownInstance | undefined): boolean {
  return !other || utimeOf(other) < utimeOf(shown)
}

export function presentReport(
  { catalog: { machines, namespaces } }: Operations,
  shown: ShownInstance,
): ReportJson {
  const { id, record } = shown
  const { metadata } = record.content
  const text = (name: string) => metadata[name] ?? ''
  const rows = machines.find(id)
  const newiplist = reportedIps(metadata)
  return {
    uuid: rows.map((row) => row.id),
    sn: text('sn'),
    newiplist,
    oldiplist: metadata['oldip'] === undefined ? newiplist : reportedIps({ ip: metadata['oldip'] }),
    ns: rows.map(({ ns }) => nsOf(ns, namespaces)),
    version: text('version'),
    commit: text('commit'),
    branch: text('branch'),
    buildtime: text('buildtime'),
    goversion: text('goversion'),
    newhostname: id,
    oldhostname: metadata['oldhostname'] ?? '',
    agenttype: text('agenttype'),
    update: text('update') === 'true',
    utime: utimeOf(shown),
  }
}

/** Returns the time of the last report, or of the registration if there was none. */
function utimeOf({ record }: ShownInstance): string {
  const { metadata, registeredAtMs } = record.content
  return metadata['utime'] ?? new Date(registeredAtMs).toISOString()
}

/**
 * Parses a report. Throws `invalid_argument`.
 *
 * Some agents send the old hostname only if it has changed, even in a report with new addresses.
 */
export function readReport(body: Body): AgentReport {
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
