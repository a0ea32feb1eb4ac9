/**
 * The reports of agents, stored as instances of `infra.machine`. So they are replicated to all nodes,
 * and the native API shows the machines too.
 *
 * @module
 */

import { hasCode, isName, MACHINE_SERVICE } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import {
  PLACED_AT,
  REPORT_TAG,
  type FactsRequest,
  type InstanceKey,
  type Operations,
  type ShownInstance,
} from '../../operations/index.ts'
import { nsOf } from './ns.ts'
import { isSameMachine, type Report } from './report.ts'

const SEPARATOR = ','
/** The limit of the old and of the new addresses in an instance. The catalog receives all of them. */
const IPS_CHARACTERS = 1_500

export interface ReportsOptions {
  readonly clock: Pick<Clock, 'wallMs'>
  /** The ttl of a machine after a report. */
  readonly reportTtlMs: number
  /** Whether a report adds a machine that is in no namespace. Default: true. */
  readonly registersMachines?: boolean
}

export class Reports {
  readonly #operations: Operations
  readonly #options: ReportsOptions

  constructor(operations: Operations, options: ReportsOptions) {
    this.#operations = operations
    this.#options = options
  }

  /** Throws `limit_exceeded` if `keep` would, and changes nothing. */
  check(report: Report): void {
    const ref = this.#keyOf(report.newHostname)
    const known = this.#find(ref)
    const kept = known && !isReport(known) ? known.record.content.metadata : {}
    const metadata = { ...kept, ...this.#metadataOf(report, Number.MAX_SAFE_INTEGER) }
    this.#operations.instances.checkLimits({ ref, facts: this.#factsOf(report, metadata) })
  }

  /** Stores a report and renews the machine. The catalog has the machine at the revision `placedAt`. */
  keep(report: Report, placedAt: number | undefined): void {
    const { instances } = this.#operations
    const ref = this.#keyOf(report.newHostname)
    const known = this.#find(ref)
    if (known && !isReport(known)) {
      // Another agent has registered this machine and renews it, so keep its ttl.
      instances.renew(ref)
      instances.set(ref, { metadata: this.#metadataOf(report, undefined) })
    } else {
      const facts = this.#factsOf(report, this.#metadataOf(report, placedAt))
      instances.register({ ref, facts, protocol: 'lodastack' })
    }
    if (report.oldHostname !== report.newHostname) this.#drop(report)
  }

  /** Whether another machine is present under the new hostname, by serial number or else by address. */
  isNameInUse({ newHostname, newIps, oldIps, sn }: Report): boolean {
    const known = this.#find(this.#keyOf(newHostname))
    if (!known) return false
    const holder = this.#present(known)
    if (sn !== '' && holder.sn !== '') return sn !== holder.sn
    const own = new Set([...newIps, ...oldIps])
    return !holder.newiplist.some((ip) => own.has(ip))
  }

  /** Renews the machine of an agent that has reported before. */
  renew(hostname: string): void {
    if (isName(hostname)) this.#operations.instances.renewLive(this.#keyOf(hostname))
  }

  /** Yields the latest report of every live machine, by hostname. */
  *all(): Iterable<readonly [string, ReportJson]> {
    const { instances } = this.#operations
    const { env } = instances.place
    // Collect first, since the table may change while the answer is sent.
    const newest = new Map<string, ShownInstance>()
    for (const shown of instances.snapshot({ env, service: MACHINE_SERVICE }).own) {
      const known = newest.get(shown.id)
      if (!known || utimeOf(known) < utimeOf(shown)) newest.set(shown.id, shown)
    }
    for (const [hostname, shown] of newest) yield [hostname, this.#present(shown)]
  }

  #present(shown: ShownInstance): ReportJson {
    const { id, record } = shown
    const { machines, namespaces } = this.#operations.catalog
    const { metadata } = record.content
    const text = (name: string) => metadata[name] ?? ''
    const rows = machines.find(id)
    const newiplist = listOf(metadata['ip'] ?? text('addresses'))
    return {
      uuid: rows.map((row) => row.id),
      sn: text('sn'),
      newiplist,
      oldiplist: metadata['oldip'] === undefined ? newiplist : listOf(metadata['oldip']),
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

  #factsOf(
    { newHostname: hostname }: Report,
    metadata: Readonly<Record<string, string>>,
  ): FactsRequest {
    return {
      addresses: [],
      hostname,
      tags: [REPORT_TAG],
      ttlMs: this.#options.reportTtlMs,
      metadata,
    }
  }

  #metadataOf(report: Report, placedAt: number | undefined): Readonly<Record<string, string>> {
    const { oldHostname, newHostname, newIps, oldIps, sn, isUpdate, agent } = report
    const ip = textOf(newIps)
    const oldip = textOf(oldIps)
    return {
      ...agent,
      ...(sn !== '' && { sn }),
      ...(ip !== '' && { ip }),
      ...(oldip !== ip && { oldip }),
      ...(oldHostname !== newHostname && { oldhostname: oldHostname }),
      ...(isUpdate && { update: 'true' }),
      ...(placedAt !== undefined && {
        [PLACED_AT]: `${placedAt}@${this.#operations.instances.place.node}`,
      }),
      utime: new Date(this.#options.clock.wallMs()).toISOString(),
    }
  }

  /** Cancels the instance with the old hostname, unless it belongs to another machine. */
  #drop({ oldHostname, sn }: Report): void {
    const ref = this.#keyOf(oldHostname)
    const known = this.#find(ref)
    if (!known || !isReport(known)) return
    if (isSameMachine(known.record.content.metadata, sn)) this.#operations.instances.cancel(ref)
  }

  #find(key: InstanceKey): ShownInstance | undefined {
    try {
      const { instance } = this.#operations.instances.instance(key)
      return instance.homeZone ? undefined : instance
    } catch (error) {
      if (hasCode(error, 'instance_not_found')) return undefined
      throw error
    }
  }

  /** Keeps the zone of a machine that is already registered. */
  #keyOf(hostname: string): InstanceKey {
    const { instances } = this.#operations
    const { env, zone } = instances.place
    const ref = { env, service: MACHINE_SERVICE, id: hostname }
    try {
      return instances.resolve(ref)
    } catch (error) {
      // Several zones have this hostname; the zone of this node is the most likely.
      if (hasCode(error, 'ambiguous_zone')) return { ...ref, zone }
      throw error
    }
  }
}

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

function isReport({ record }: ShownInstance): boolean {
  return record.content.tags.includes(REPORT_TAG)
}

/** Returns the time of the last report, or of the registration if there was none. */
function utimeOf({ record }: ShownInstance): string {
  const { metadata, registeredAtMs } = record.content
  return metadata['utime'] ?? new Date(registeredAtMs).toISOString()
}

/** Returns as many of the first addresses as fit. */
function textOf(ips: readonly string[]): string {
  const list = ips.join(SEPARATOR)
  if (list.length <= IPS_CHARACTERS) return list
  return list.slice(0, Math.max(0, list.lastIndexOf(SEPARATOR, IPS_CHARACTERS)))
}

function listOf(text: string): readonly string[] {
  return text === '' ? [] : text.split(SEPARATOR)
}
