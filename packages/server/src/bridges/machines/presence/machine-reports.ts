/**
 * Applies the reports of agents to both planes. A report changes the rows of its machine, and is
 * stored as an instance of `infra.machine`. So it is replicated to all nodes, and counts as a heartbeat.
 *
 * @module
 */

import { hasCode, isName, MACHINE_SERVICE, unlessCode } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import { WriteQueue, type HostClaimOptions } from '../../../catalog/index.ts'
import type {
  FactsRequest,
  InstanceKey,
  InstancePlane,
  ShownInstance,
} from '../../../instances/index.ts'
import {
  changeMachine,
  isSameMachine,
  type ChangedMachine,
  type Effect,
  type MachineChange,
  type AgentReport,
} from './machine-changes.ts'
import { MACHINES_OF_NO_ENV } from './sightings.ts'
import { PLACED_AT, REPORT_TAG, unlessGone } from './unplaced.ts'

const SEPARATOR = ','
/**
 * The maximum length of the old and of the new address list in an instance. The catalog receives
 * all addresses.
 */
const IPS_CHARACTERS = 1_500

export interface MachineReportsOptions {
  readonly instances: InstancePlane
  readonly catalog: Pick<MachineChange, 'machines'>
  readonly clock: Pick<Clock, 'wallMs'>
  /** The ttl of a machine after a report. */
  readonly reportTtlMs: number
  /** Whether a report adds a machine that is in no namespace. */
  readonly registers: boolean
}

export interface Reporter extends HostClaimOptions {
  readonly principal?: string | undefined
  readonly address?: string | undefined
}

type Metadata = Readonly<Record<string, string>>

export class MachineReports {
  readonly #options: MachineReportsOptions
  /**
   * Serialises the reports for a hostname, because each report depends on the result of the
   * previous report.
   */
  readonly #queue = new WriteQueue()

  constructor(options: MachineReportsOptions) {
    this.#options = options
  }

  /**
   * Applies a report. A routine report has no `effect`, and is only a heartbeat. Rejects as
   * `changeMachine` does.
   */
  report(
    report: AgentReport,
    { hosts, ...signature }: Reporter = {},
  ): Promise<{ readonly effect: Effect | undefined }> {
    const { oldHostname, newHostname } = report
    return this.#queue.run({ exclusive: [oldHostname, newHostname] }, async () => {
      this.#checkLimits(report)
      const changed = await this.#change(report, { hosts }).catch((error: unknown) => {
        if (!hasCode(error, 'resource_not_found') && !hasCode(error, 'already_exists')) throw error
        // Another node may have applied the same report meanwhile.
        return this.#change(report, { hosts })
      })
      const [row] = this.#options.catalog.machines.findExact(this.#storedName(newHostname, report))
      const effect = this.#keep(report, changed?.revision ?? row?.revision, signature)
      const isDropped = oldHostname !== newHostname && this.#drop(report, signature)
      return { effect: changed?.effect ?? (isDropped ? 'rename' : effect) }
    })
  }

  /** Renews the machine of an agent that has reported before. */
  renew(hostname: string): void {
    if (isName(hostname)) this.#options.instances.renewLive(this.#keyOf(hostname))
  }

  /** Returns the envs in which agents run. Undefined stands for a caller that may not know them. */
  envs(): readonly { readonly env: string }[] | undefined {
    return this.#options.instances.elsewhere(MACHINES_OF_NO_ENV)
  }

  #change(report: AgentReport, { hosts }: HostClaimOptions): Promise<ChangedMachine | undefined> {
    const { catalog, registers } = this.#options
    const isNameInUse = this.#isNameInUse(report)
    const oldHostname = this.#storedName(report.oldHostname, report)
    const isRename = report.oldHostname !== report.newHostname
    const stored = { ...report, oldHostname, ...(!isRename && { newHostname: oldHostname }) }
    const { machines } = catalog
    return changeMachine({ machines, report: stored, isNameInUse, registers, hosts })
  }

  /**
   * Returns the spelling of a reported hostname in the inventory. A name in another letter case
   * belongs to another machine if that machine has its own agent, or another serial number.
   */
  #storedName(hostname: string, { sn }: AgentReport): string {
    const { machines } = this.#options.catalog
    const name = machines.nameOf(hostname)
    if (name === hostname || (isName(name) && this.#find(this.#keyOf(name)))) return hostname
    const isOwn = machines.findExact(name).some(({ properties }) => isSameMachine(properties, sn))
    return isOwn ? name : hostname
  }

  /** Throws `limit_exceeded` if `#keep` would, and changes nothing. */
  #checkLimits(report: AgentReport): void {
    const ref = this.#keyOf(report.newHostname)
    const known = this.#find(ref)
    const kept = known && !isReport(known) ? known.record.content.metadata : {}
    const metadata = { ...kept, ...this.#metadataOf(report, Number.MAX_SAFE_INTEGER) }
    this.#options.instances.checkLimits({ ref, facts: this.#factsOf(report, metadata) })
  }

  /** Stores a report and renews the machine. The catalog has the machine at the revision `placedAt`. */
  #keep(
    report: AgentReport,
    placedAt: number | undefined,
    signature: Reporter,
  ): Effect | undefined {
    const { instances } = this.#options
    const ref = this.#keyOf(report.newHostname)
    const before = this.#find(ref)?.record.content
    if (before && !before.tags.includes(REPORT_TAG)) {
      // Another agent has registered this machine and renews it, so keep its ttl.
      instances.renew(ref)
      instances.set(
        ref,
        { metadata: this.#metadataOf(report, undefined), isOfClient: true },
        signature,
      )
    } else {
      const facts = this.#factsOf(report, this.#metadataOf(report, placedAt))
      instances.register({ ref, facts, protocol: 'lodastack', ...signature })
    }
    if (!before) return 'appear'
    const ips = ipListOf(report.newIps)
    return ips === '' || ips === reportedIps(before.metadata).join(SEPARATOR)
      ? undefined
      : 'address'
  }

  /** Whether another machine is present under the new hostname, by serial number or else by address. */
  #isNameInUse({ newHostname, newIps, oldIps, sn }: AgentReport): boolean {
    const metadata = this.#find(this.#keyOf(newHostname))?.record.content.metadata
    if (!metadata) return false
    const { sn: known = '' } = metadata
    if (sn !== '' && known !== '') return sn !== known
    const own = new Set([...newIps, ...oldIps])
    return !reportedIps(metadata).some((ip) => own.has(ip))
  }

  #factsOf({ newHostname: hostname }: AgentReport, metadata: Metadata): FactsRequest {
    const { reportTtlMs: ttlMs } = this.#options
    return { addresses: [], hostname, tags: [REPORT_TAG], ttlMs, metadata }
  }

  #metadataOf(report: AgentReport, placedAt: number | undefined): Metadata {
    const { instances, clock } = this.#options
    const { oldHostname, newHostname, newIps, oldIps, sn, isUpdate, agent } = report
    const ip = ipListOf(newIps)
    const oldip = ipListOf(oldIps)
    return {
      ...agent,
      ...(sn !== '' && { sn }),
      ...(ip !== '' && { ip }),
      ...(oldip !== ip && { oldip }),
      ...(oldHostname !== newHostname && { oldhostname: oldHostname }),
      ...(isUpdate && { update: 'true' }),
      ...(placedAt !== undefined && { [PLACED_AT]: `${placedAt}@${instances.place.node}` }),
      utime: new Date(clock.wallMs()).toISOString(),
    }
  }

  /** Cancels the instance with the old hostname, unless it belongs to another machine. */
  #drop({ oldHostname, sn }: AgentReport, signature: Reporter): boolean {
    const ref = this.#keyOf(oldHostname)
    const known = this.#find(ref)
    if (!known || !isReport(known) || !isSameMachine(known.record.content.metadata, sn))
      return false
    this.#options.instances.cancel(ref, undefined, signature)
    return true
  }

  #find(key: InstanceKey): ShownInstance | undefined {
    const instance = unlessGone(() => this.#options.instances.instance(key).instance)
    return instance?.homeZone ? undefined : instance
  }

  /** Keeps the zone of a machine that is already registered. */
  #keyOf(hostname: string): InstanceKey {
    const { instances } = this.#options
    const { env, zone } = instances.place
    const ref = { env, service: MACHINE_SERVICE, id: hostname }
    // If several zones have this hostname, the zone of this node is the most likely.
    return unlessCode('ambiguous_zone', () => instances.resolve(ref)) ?? { ...ref, zone }
  }
}

/** Returns the addresses in the metadata of an instance of `infra.machine`, from any agent. */
export function reportedIps({ ip, addresses = '' }: Metadata): readonly string[] {
  const text = ip ?? addresses
  return text === '' ? [] : text.split(SEPARATOR)
}

/** Whether the instance of a machine comes from lodastack's agent. */
export function isReport({ record }: ShownInstance): boolean {
  return record.content.tags.includes(REPORT_TAG)
}

/** Joins as many addresses as fit into `IPS_CHARACTERS`, starting with the first. */
function ipListOf(ips: readonly string[]): string {
  const list = ips.join(SEPARATOR)
  if (list.length <= IPS_CHARACTERS) return list
  return list.slice(0, Math.max(0, list.lastIndexOf(SEPARATOR, IPS_CHARACTERS)))
}
