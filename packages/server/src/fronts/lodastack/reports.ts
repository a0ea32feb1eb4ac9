/**
 * Presents the instances of `infra.machine` as reports of agents.
 *
 * @module
 */

import { MACHINE_SERVICE } from '@rollcall/protocol'
import { inSlices, type Clock } from '@rollcall/runtime'
import { reportedIps, type Operations, type ShownInstance } from '../../operations/index.ts'
import { fixedInstance } from '../shared/answers/fixed-instance.ts'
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
