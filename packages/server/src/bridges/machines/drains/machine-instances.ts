/**
 * Finds the instances of a machine, and the machine of an instance.
 *
 * @module
 */

import {
  isReserved,
  MACHINE_SERVICE,
  trafficStateOf,
  type EndedInstance,
  type MachineCount,
  type MachineCounts,
  type MachineDoubt,
  type MachineGap,
} from '@rollcall/protocol'
import { getOrAdd, stepwise, type Clock, type Steps } from '@rollcall/runtime'
import {
  fixedInstance,
  goneOf,
  hostKey,
  instanceKeyOf,
  MachineDrains,
  reasonsOf,
  trafficFactsOf,
  type InstanceKey,
  type InstancePlane,
  type InstanceRef,
  type RecordedInstance,
  type ServiceKey,
  type ShownInstance,
} from '../../../instances/index.ts'
import { DrainList, DrainTally, type ListedDrain } from './drain-list.ts'
import { DrainLog, type DrainLogOptions } from './drain-log.ts'
import { DrainRule, factsOf } from './drain-rule.ts'
import { HoldKeeper } from './hold-keeper.ts'
import { Holds } from './holds.ts'
import { hashesOf } from './machine-hash.ts'
import type { SecondFamilyOf } from '../../locations/address-index.ts'
import {
  MachineDirectory,
  type Machine,
  type MachineViewer,
} from '../identity/machine-directory.ts'
import { cluesOf, hasNameOf, machineOf, runsOn, type Clues } from '../identity/runs-on.ts'

export interface MachineInstancesOptions extends Omit<DrainLogOptions, 'holds'> {
  readonly instances: InstancePlane
  readonly clock: Clock
  readonly secondFamilyOf?: SecondFamilyOf
}

export interface SurveyScope {
  /** Omits the services that the caller may not write. */
  readonly onlyWritable?: boolean | undefined
  /**
   * A renamed machine as it was known before an undo removed its drain records, which were the only
   * link between its old name and its new name.
   */
  readonly renamed?: Machine | undefined
  /** Present if the caller's rights are limited. */
  readonly viewer?: MachineViewer & { readonly mayWrite: (key: ServiceKey) => boolean }
}

interface Findings {
  /** Whether the machine is listed, or has an instance, which may have ended. */
  isKnown: boolean
  readonly instances: ShownInstance[]
  readonly uncertain: { readonly instance: ShownInstance; readonly doubt: MachineDoubt }[]
  /** The instances that have expired or are hidden, and may return at any time. */
  readonly missing: InstanceKey[]
  /** The instances that have disappeared for any reason, in no particular order. */
  readonly ended: EndedInstance[]
  /** The instances that a drain of the machine has marked, including tombstones. */
  readonly drained: InstanceKey[]
  /** Those of `drained` that a hold in force covers. */
  readonly held: Set<InstanceKey>
}

export interface MachineSurvey extends Readonly<Findings> {
  readonly machine: Machine
  /** The machine's last agent, if none is running. */
  readonly endedAgent?: EndedInstance | undefined
  readonly gaps: readonly MachineGap[]
  /** Who has drained the machine, with the number of instances that have each drain. */
  readonly drains: readonly ListedDrain[]
}

export class MachineInstances {
  readonly drains: MachineDrains
  readonly holds: Holds
  readonly log: DrainLog
  readonly list: DrainList
  readonly keeper: HoldKeeper
  readonly #options: MachineInstancesOptions
  readonly #rule: DrainRule

  constructor(options: MachineInstancesOptions) {
    const holds = new Holds(options)
    const rule = new DrainRule({ ...options, holds })
    const drains = new MachineDrains(options.instances, rule)
    this.#options = options
    this.holds = holds
    this.#rule = rule
    this.drains = drains
    this.log = new DrainLog({ ...options, holds })
    this.list = new DrainList({ ...options, holds, drains, rule })
    this.keeper = new HoldKeeper({ ...options, holds, drains, list: this.list })
  }

  /**
   * Returns the instances on the machine with this hostname or IP address, except those of the
   * registry's own services. It reads all instances, in slices.
   */
  async survey(name: string, scope: SurveyScope = {}): Promise<MachineSurvey> {
    return stepwise(this.#options.clock, this.#survey(name, scope))
  }

  /**
   * Returns the name of the machine on which the instance runs, or undefined if that is not known.
   * Throws `instance_not_found` for an unknown instance.
   */
  machineOf(ref: InstanceRef, viewer?: MachineViewer): string | undefined {
    const { instance } = this.#options.instances.instance(ref)
    const clues = this.#cluesOf(instance)
    const directory = new MachineDirectory(this.#options, viewer)
    if (!instance.homeZone) return machineOf(clues, directory)?.name
    const named = directory.find(clues.name)
    return clues.name !== '' && hasNameOf(clues, named) ? named.name : undefined
  }

  /** Counts the instances that `survey` returns for each listed machine, in one pass. */
  async counts(viewer?: MachineViewer): Promise<MachineCounts> {
    return stepwise(this.#options.clock, this.#counts(viewer))
  }

  *#counts(viewer: MachineViewer | undefined): Steps<MachineCounts> {
    const gaps = this.#gaps(seesAll(viewer))
    const directory = new MachineDirectory(this.#options, viewer)
    const counts = new Map<string, MachineCount>()
    for (const key of this.#options.instances.serviceKeys()) {
      yield 1
      if (!isSurveyed(key, viewer)) continue
      for (const entry of this.drains.recordsOf(key)) {
        // Finding the machine of an instance takes several look-ups.
        yield 4
        if (entry.homeZone || !entry.isShown()) continue
        const machine = machineOf(this.#cluesOf(entry), directory)
        if (machine?.isListed !== true) continue
        const { name } = machine
        const count = getOrAdd(counts, machine.key, () => ({ name, instances: 0, up: 0 }))
        count.instances += 1
        if (trafficStateOf(trafficFactsOf(entry)) === 'up') count.up += 1
      }
    }
    return { gaps, machines: [...counts.values()] }
  }

  *#survey(name: string, scope: SurveyScope): Steps<MachineSurvey> {
    const { viewer, onlyWritable } = scope
    const { holds } = this
    const directory = new MachineDirectory(this.#options, viewer)
    // `renamed` was looked up without the caller's rights, so it may have hidden names and addresses.
    const renamed = seesAll(viewer) ? scope.renamed : undefined
    const machine = renamed ?? directory.find(name)
    const isNarrowed = onlyWritable === true && viewer !== undefined
    const gaps = this.#gaps(isNarrowed ? viewer.seesMachines || machine.isListed : seesAll(viewer))
    // Another machine may have taken the old name, so a mark with that name proves nothing by itself.
    const hashes = hashesOf(directory.find(name))
    const own = { ...noFindings(), isKnown: machine.isListed }
    const remote = noFindings()
    const whole = new MachineDirectory(this.#options)
    const tally = new DrainTally(this.#rule, whole)
    const names = renamed ? [name, renamed.name] : [name]
    const stored = new Set(names.flatMap((one) => holds.ofMachine(whole.find(one))))
    const inForce = [...stored].filter((one) => holds.isInForce(one))
    for (const key of this.#options.instances.serviceKeys()) {
      yield 1
      if (!isSurveyed(key, viewer) || (isNarrowed && !viewer.mayWrite(key))) continue
      const isServiceHeld = inForce.some((one) => holds.covers(one, key))
      for (const entry of this.drains.recordsOf(key)) {
        yield 1
        const clues = this.#cluesOf(entry)
        if (entry.homeZone) {
          if (entry.isShown() && hasNameOf(clues, machine))
            add(remote, entry, { verdict: true, hashes, isHeld: () => isServiceHeld })
          continue
        }
        const verdict = runsOn(clues, machine, directory)
        // The hold of a bare or floating address covers single instances, and only while they run.
        const isHeld = (): boolean =>
          isServiceHeld ||
          (entry.isShown() && holds.holding({ ...key, clues }, whole) !== undefined)
        if (add(own, entry, { verdict, hashes, isHeld })) tally.count(entry, machine.name)
        if (verdict === true && this.drains.isMissing(instanceKeyOf(entry)))
          own.missing.push(instanceKeyOf(entry))
      }
    }
    if (remote.isKnown && !own.isKnown)
      return { ...remote, machine, gaps: [...gaps, 'site'], drains: [] }
    for (const instance of remote.instances) own.uncertain.push({ instance, doubt: 'other_site' })
    const maySeeHolds = own.isKnown || viewer?.seesMachines !== false
    if (maySeeHolds) for (const hold of inForce) tally.add(factsOf(hold, holds), machine.name)
    // The caller may know the machine only by an address.
    const drains = tally.drains.map((drain) => ({ ...drain, name: machine.name }))
    const endedAgent = machine.agent ? undefined : yield* this.#endedAgent(machine, viewer)
    return { ...own, isKnown: own.isKnown || drains.length > 0, machine, endedAgent, gaps, drains }
  }

  *#endedAgent(
    machine: Machine,
    viewer: MachineViewer | undefined,
  ): Steps<EndedInstance | undefined> {
    let last: EndedInstance | undefined
    for (const key of this.#options.instances.serviceKeys()) {
      yield 1
      if (key.service !== MACHINE_SERVICE || viewer?.mayRead(key) === false) continue
      for (const entry of this.drains.recordsOf(key)) {
        yield 1
        if (entry.homeZone || entry.isShown() || hostKey(entry.id) !== machine.key) continue
        const ended = endedOf(entry)
        if (ended && ended.at > (last?.at ?? 0)) last = ended
      }
    }
    return last
  }

  /** The gap `rights` depends only on the rights, so that it reveals nothing about hidden services. */
  #gaps(hasRights: boolean): MachineGap[] {
    const { catalog, instances } = this.#options
    const point = catalog.readNow()
    const gaps: MachineGap[] = []
    if (!hasRights) gaps.push('rights')
    if (!point || point.staleMs !== undefined) gaps.push('catalog')
    if (instances.gapToPeers !== undefined) gaps.push('node')
    return gaps
  }

  #cluesOf(instance: Pick<RecordedInstance, 'id' | 'record'>): Clues {
    return cluesOf(instance, this.#options.secondFamilyOf)
  }
}

interface Judgement {
  readonly verdict: boolean | MachineDoubt
  /** The hashes of all names under which the machine may have been drained. */
  readonly hashes: ReadonlySet<string>
  readonly isHeld: () => boolean
}

function seesAll(viewer: MachineViewer | undefined): boolean {
  return viewer === undefined || (viewer.seesMachines && viewer.seesServices)
}

function isSurveyed(key: ServiceKey, viewer: MachineViewer | undefined): boolean {
  return !isReserved(key.env) && !isReserved(key.service) && viewer?.mayRead(key) !== false
}

function noFindings(): Findings {
  return {
    isKnown: false,
    instances: [],
    uncertain: [],
    missing: [],
    ended: [],
    drained: [],
    held: new Set(),
  }
}

function endedOf(entry: RecordedInstance): EndedInstance | undefined {
  const gone = goneOf(entry)
  return gone && { ...instanceKeyOf(entry), ...gone }
}

/** Returns whether the instance has the drain of the machine. */
function add(findings: Findings, entry: RecordedInstance, judgement: Judgement): boolean {
  const { verdict, hashes, isHeld } = judgement
  const { drain } = reasonsOf(entry.record)
  // The hash finds an instance even if the agent that knew the machine's addresses has stopped.
  const isDrained = drain !== undefined && (verdict === true || hashes.has(drain.machine))
  if (isDrained) {
    const key = instanceKeyOf(entry)
    findings.drained.push(key)
    if (isHeld()) findings.held.add(key)
  }
  findings.isKnown ||= isDrained || verdict === true
  if (verdict !== false && entry.isShown()) {
    const instance = fixedInstance(entry)
    if (verdict === true) findings.instances.push(instance)
    else findings.uncertain.push({ instance, doubt: verdict })
  }
  const ended = verdict === true && !entry.isShown() && endedOf(entry)
  if (ended) findings.ended.push(ended)
  return isDrained
}
