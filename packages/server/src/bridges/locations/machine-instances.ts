/**
 * Finds the instances of a machine, and the machine of an instance.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import {
  isReserved,
  trafficStateOf,
  type MachineCount,
  type MachineCounts,
  type MachineDoubt,
  type MachineGap,
} from '@rollcall/protocol'
import { getOrAdd, stepwise, type Clock, type Steps } from '@rollcall/runtime'
import type { Catalog } from '../../catalog/index.ts'
import {
  fixedInstance,
  hostKey,
  instanceKeyOf,
  MachineDrains,
  machineMarkOf,
  trafficFactsOf,
  type InstanceKey,
  type InstancePlane,
  type InstanceRef,
  type RecordedInstance,
  type ServiceKey,
  type ShownInstance,
} from '../../instances/index.ts'
import type { SecondFamilyOf } from './address-index.ts'
import { MachineDirectory, type Machine, type MachineViewer } from './machine-directory.ts'
import { cluesOf, hasNameOf, runsOn, type Clues } from './runs-on.ts'

export interface MachineInstancesOptions {
  readonly instances: InstancePlane
  readonly catalog: Pick<Catalog, 'machines' | 'readNow'>
  readonly clock: Clock
  readonly secondFamilyOf?: SecondFamilyOf
}

interface Findings {
  /** Whether the machine is listed, or has an instance, which may have ended. */
  isKnown: boolean
  readonly instances: ShownInstance[]
  readonly uncertain: { readonly instance: ShownInstance; readonly doubt: MachineDoubt }[]
  /** The instances that have expired or are hidden, and may return at any time. */
  readonly missing: InstanceKey[]
  /** The instances that a drain of the machine has marked, including tombstones. */
  readonly drained: InstanceKey[]
}

export interface MachineSurvey extends Readonly<Findings> {
  readonly machine: Machine
  readonly gaps: readonly MachineGap[]
}

const HASH_LENGTH = 16

/** Returns the hash that marks the overrides of a drain. A hostname may be too long for a stamp. */
export function machineHash(name: string): string {
  return createHash('sha256').update(hostKey(name)).digest('hex').slice(0, HASH_LENGTH)
}

export class MachineInstances {
  readonly drains: MachineDrains
  readonly #options: MachineInstancesOptions

  constructor(options: MachineInstancesOptions) {
    this.#options = options
    this.drains = new MachineDrains(options.instances)
  }

  /**
   * Returns the instances on the machine with this hostname or IP address, except those of the
   * registry's own services. It reads all instances, in slices.
   */
  async survey(name: string, viewer?: MachineViewer): Promise<MachineSurvey> {
    return stepwise(this.#options.clock, this.#survey(name, viewer))
  }

  /** Returns the name of a machine whose survey has an instance. Throws `instance_not_found`. */
  async machineOf(ref: InstanceRef, viewer?: MachineViewer): Promise<string | undefined> {
    const { instances, clock } = this.#options
    const { instance } = instances.instance(ref)
    const clues = this.#cluesOf(instance)
    const directory = await stepwise(clock, this.#directory(viewer))
    const machines = clues.hosts
      .map((host) => directory.find(host))
      .filter((one) =>
        instance.homeZone ? hasNameOf(clues, one) : runsOn(clues, one, directory) === true,
      )
    return (machines.find(({ isListed }) => isListed) ?? machines[0])?.name
  }

  /** Counts the instances that `survey` returns for each listed machine, in one pass. */
  async counts(viewer?: MachineViewer): Promise<MachineCounts> {
    return stepwise(this.#options.clock, this.#counts(viewer))
  }

  *#counts(viewer: MachineViewer | undefined): Steps<MachineCounts> {
    const gaps = this.#gaps(viewer)
    const directory = yield* this.#directory(viewer)
    const counts = new Map<string, MachineCount>()
    for (const key of this.#options.instances.serviceKeys()) {
      yield 1
      if (!isSurveyed(key, viewer)) continue
      for (const entry of this.drains.recordsOf(key)) {
        yield 1
        if (entry.homeZone || !entry.isShown()) continue
        const clues = this.#cluesOf(entry)
        const machine = clues.hosts
          .map((host) => directory.find(host))
          .find((one) => one.isListed && runsOn(clues, one, directory) === true)
        if (!machine) continue
        const { name } = machine
        const count = getOrAdd(counts, machine.key, () => ({ name, instances: 0, up: 0 }))
        count.instances += 1
        if (trafficStateOf(trafficFactsOf(entry)) === 'up') count.up += 1
      }
    }
    return { gaps, machines: [...counts.values()] }
  }

  *#survey(name: string, viewer: MachineViewer | undefined): Steps<MachineSurvey> {
    const gaps = this.#gaps(viewer)
    const directory = yield* this.#directory(viewer)
    const machine = directory.find(name)
    const hashes = new Set([machine.name, ...machine.addresses].map(machineHash))
    const own = { ...noFindings(), isKnown: machine.isListed }
    const remote = noFindings()
    for (const key of this.#options.instances.serviceKeys()) {
      yield 1
      if (!isSurveyed(key, viewer)) continue
      for (const entry of this.drains.recordsOf(key)) {
        const clues = this.#cluesOf(entry)
        if (!entry.homeZone)
          this.#addOwn(own, entry, { verdict: runsOn(clues, machine, directory), hashes })
        else if (entry.isShown() && hasNameOf(clues, machine))
          add(remote, entry, { verdict: true, hashes })
        yield 1
      }
    }
    if (remote.isKnown && !own.isKnown) return { ...remote, machine, gaps: [...gaps, 'site'] }
    for (const instance of remote.instances) own.uncertain.push({ instance, doubt: 'other_site' })
    return { ...own, machine, gaps }
  }

  #addOwn(findings: Findings, entry: RecordedInstance, judgement: Judgement): void {
    add(findings, entry, judgement)
    if (judgement.verdict !== true) return
    const key = instanceKeyOf(entry)
    if (this.drains.isMissing(key)) findings.missing.push(key)
  }

  *#directory(viewer: MachineViewer | undefined): Steps<MachineDirectory> {
    const { catalog, instances } = this.#options
    const directory = new MachineDirectory(catalog.readNow() && catalog.machines, viewer)
    yield* directory.readAgents(instances)
    return directory
  }

  /** The gap `rights` depends only on the rights, so that it reveals nothing about hidden services. */
  #gaps(viewer: MachineViewer | undefined): MachineGap[] {
    const { catalog, instances } = this.#options
    const point = catalog.readNow()
    const gaps: MachineGap[] = []
    if (viewer?.seesAll === false) gaps.push('rights')
    if (!point || point.staleMs !== undefined) gaps.push('catalog')
    if (instances.gapToPeers !== undefined) gaps.push('node')
    return gaps
  }

  #cluesOf({ record: { content } }: Pick<RecordedInstance, 'record'>): Clues {
    return content
      ? cluesOf(content, this.#options.secondFamilyOf?.(content))
      : { name: '', hosts: [] }
  }
}

interface Judgement {
  readonly verdict: boolean | MachineDoubt
  /** The hashes of all names under which the machine may have been drained. */
  readonly hashes: ReadonlySet<string>
}

function isSurveyed(key: ServiceKey, viewer: MachineViewer | undefined): boolean {
  return !isReserved(key.env) && !isReserved(key.service) && viewer?.mayRead(key) !== false
}

function noFindings(): Findings {
  return { isKnown: false, instances: [], uncertain: [], missing: [], drained: [] }
}

function add(findings: Findings, entry: RecordedInstance, { verdict, hashes }: Judgement): void {
  const mark = machineMarkOf(entry.record)
  // The hash finds an instance even if the agent that knew the machine's addresses has stopped.
  const isDrained = mark !== undefined && (verdict === true || hashes.has(mark.machine))
  if (isDrained) findings.drained.push(instanceKeyOf(entry))
  findings.isKnown ||= isDrained || verdict === true
  if (verdict === false || !entry.isShown()) return
  const instance = fixedInstance(entry)
  if (verdict === true) findings.instances.push(instance)
  else findings.uncertain.push({ instance, doubt: verdict })
}
