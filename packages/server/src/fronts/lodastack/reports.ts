/**
 * Presents the instances of `infra.machine` as reports of agents.
 *
 * @module
 */

import { MACHINE_SERVICE } from '@rollcall/protocol'
import { reportedIps, type Operations, type ShownInstance } from '../../operations/index.ts'
import { nsOf } from './ns.ts'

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

/** Yields the latest report of every live machine, by hostname. */
export function* reportsOf(operations: Operations): Iterable<readonly [string, ReportJson]> {
  const { instances } = operations
  const { env } = instances.place
  // Collect first, since the table may change while the answer is sent.
  const newest = new Map<string, ShownInstance>()
  for (const shown of instances.snapshot({ env, service: MACHINE_SERVICE }).own) {
    const known = newest.get(shown.id)
    if (!known || utimeOf(known) < utimeOf(shown)) newest.set(shown.id, shown)
  }
  for (const [hostname, shown] of newest) yield [hostname, present(operations, shown)]
}

function present(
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
