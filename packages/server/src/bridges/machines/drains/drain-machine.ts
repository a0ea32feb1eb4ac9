/**
 * Drains all instances of a machine, and undoes that. Each instance is changed by an operation of
 * the caller, which checks the right for its service and writes its audit line.
 *
 * @module
 */

import {
  invalidArgument,
  MACHINE_DOUBT_TEXTS,
  present,
  RegistryError,
  signerOf,
  type DrainedMachine,
  type DrainResult,
  type EndedHold,
  type MachineDrain,
} from '@rollcall/protocol'
import { unlessBug } from '@rollcall/protocol/errors'
import { Slices, within, type Clock } from '@rollcall/runtime'
import type { StoredDrain } from '../../../catalog/index.ts'
import {
  effectiveStatus,
  hasOwnDrain,
  instanceKeyOf,
  instanceKeyText,
  reasonsOf,
  type DrainOutcome,
  type InstanceKey,
  type MachineDrains,
} from '../../../instances/index.ts'
import type { MachineInstances, MachineSurvey } from './machine-instances.ts'
import { identifies } from '../identity/runs-on.ts'
import type { ListedDrain } from './drain-list.ts'
import { RECORD_WAIT_MS, type DrainLog } from './drain-log.ts'
import { machineHash } from './machine-hash.ts'

/** The maximum length of each list in an answer about a machine. It does not limit a drain. */
export const MACHINE_LIST_MAX = 1_000
/** The number of changes that wait for a peer together. */
const BATCH = 200

interface MachineOperations extends Pick<MachineInstances, 'survey'> {
  readonly drains: Pick<MachineDrains, 'drain' | 'undrain'>
  readonly log: Pick<DrainLog, 'begin' | 'end'>
}

interface MachineRequest {
  /** The hostname of the machine, or one of its IP addresses. */
  readonly name: string
  readonly onlyWritable?: boolean | undefined
}

export interface UndrainRequest extends MachineRequest {
  readonly allHolds?: boolean | undefined
  readonly reason?: string | undefined
}

export interface DrainRequest extends MachineRequest {
  readonly holdMs?: number | undefined
  readonly reason?: string | undefined
}

/** Throws `instance_not_found` for an unknown machine, and `invalid_argument` for a shared address. */
export async function drainMachine(
  machines: MachineOperations,
  { name, onlyWritable, holdMs, reason }: DrainRequest,
  clock: Clock,
): Promise<MachineDrain> {
  const survey = await machines.survey(name, { onlyWritable })
  if (isShared(survey.machine)) throw invalidArgument(sharedText(name))
  checkKnown(survey)
  const hash = machineHash(name)
  const drain = (key: InstanceKey): Promise<DrainOutcome> => machines.drains.drain(key, hash)
  const report = new DrainReport(survey)
  for (const { instance, doubt } of survey.uncertain) {
    if (effectiveStatus(instance.record) !== 'out_of_service')
      report.add(instanceKeyOf(instance), 'uncertain', MACHINE_DOUBT_TEXTS[doubt])
  }
  // The instances come first, since they do not need a majority.
  const keys = keysOf(survey)
  await report.addChanges(keys, drain, clock)
  const recording = machines.log.begin(name, { holdMs, reason }).catch(unlessBug)
  if (holdMs === undefined && reason === undefined) {
    await within(recording, { clock, ms: RECORD_WAIT_MS })
    return report.answer
  }
  const problem = await recording
  if (problem instanceof RegistryError) {
    const lost = holdMs === undefined ? 'reason' : 'hold'
    report.warn(`The ${lost} was not stored. ${problem.message}`, holdMs !== undefined)
    return report.answer
  }
  if (problem !== undefined) report.warn(problem, false)
  if (holdMs === undefined) return report.answer
  // These instances have registered since the survey, possibly before the hold began.
  const later = await machines.survey(name, { onlyWritable })
  const covered = new Set(keys.map(instanceKeyText))
  const newcomers = keysOf(later).filter((key) => !covered.has(instanceKeyText(key)))
  await report.addChanges(newcomers, drain, clock)
  report.setHolds(later)
  return report.answer
}

/** Throws `instance_not_found` for an unknown machine. */
export async function undrainMachine(
  machines: MachineOperations,
  { name, onlyWritable, allHolds, reason }: UndrainRequest,
  clock: Clock,
): Promise<MachineDrain> {
  // The hold ends first, so that the survey finds all instances that it has drained.
  const ended = await machines.log.end(name, { allHolds, reason }).catch(unlessBug)
  const hasFailed = ended instanceof RegistryError
  const renamed = hasFailed ? undefined : ended.renamed
  const found = await machines.survey(name, { onlyWritable, renamed })
  if (!hasFailed && ended.count === 0) checkKnown(found)
  // The undo finds its instances by their marks, so it does not need the addresses of the machine.
  const gaps = found.gaps.filter((gap) => gap !== 'rights' || !onlyWritable)
  const survey = { ...found, gaps }
  const report = new DrainReport(survey)
  const isStuck = hasFailed && report.answer.holds !== undefined
  if (isStuck) report.warn(`The hold has not ended. ${ended.message}`, true)
  if (!hasFailed && ended.ofOthers.length > 0)
    report.warn(ended.ofOthers.map(endedText).join(' '), false)
  if (!hasFailed && ended.holds.length > 0)
    report.answer.endedHolds = ended.holds.map((hold) => presentEnded(hold, found))
  for (const instance of survey.instances) {
    if (hasOwnDrain(instance.record) && !reasonsOf(instance.record).drain)
      report.add(instanceKeyOf(instance), 'kept')
  }
  const held = hasFailed ? new Set<InstanceKey>() : survey.held
  for (const key of held) report.add(key, 'kept', 'Another hold covers it.')
  const keys = survey.drained.filter((key) => !held.has(key))
  await report.addChanges(keys, (key) => machines.drains.undrain(key), clock)
  return report.answer
}

export function presentDrain(drain: ListedDrain): DrainedMachine {
  const { name, principal, sinceMs, reason, holdUntilMs, instances } = drain
  return {
    name,
    ...(principal !== undefined && signerOf(principal)),
    sinceMs,
    ...present({ reason, holdUntilMs }),
    instances,
  }
}

/** The caller may know the machine only by an address. */
function presentEnded(hold: StoredDrain, { machine }: MachineSurvey): EndedHold {
  const { signature, sinceMs, reason, holdUntilMs } = hold
  return {
    name: machine.name,
    ...(signature !== undefined && signerOf(signature)),
    sinceMs,
    ...present({ reason, holdUntilMs }),
  }
}

function endedText({ owner, reason }: StoredDrain): string {
  const why = reason === undefined ? '' : ` for ${JSON.stringify(reason)}`
  return `This has also ended the drain by the principal ${JSON.stringify(owner)}${why}.`
}

function keysOf({ instances, missing }: MachineSurvey): InstanceKey[] {
  return [...instances.map(instanceKeyOf), ...missing]
}

/** A node that lacks data cannot call a machine unknown, so its answer has the gap instead. */
function checkKnown({ isKnown, machine, gaps }: MachineSurvey): void {
  if (isKnown || gaps.some((gap) => gap !== 'rights')) return
  const readable = gaps.length > 0 ? ' that you may read' : ''
  const message = isShared(machine)
    ? sharedText(machine.name)
    : `No machine or instance${readable} has the hostname or address "${machine.name}" at this site; check the name, with and without its domain.`
  throw new RegistryError('instance_not_found', message, { details: { machine: machine.name } })
}

function isShared(machine: MachineSurvey['machine']): boolean {
  return !identifies(machine.key, machine)
}

function sharedText(address: string): string {
  return `Several machines have the address "${address}"; give the hostname.`
}

class DrainReport {
  readonly answer: MachineDrain

  constructor(survey: MachineSurvey) {
    const { name, addresses, unconfirmed } = survey.machine
    this.answer = {
      name,
      addresses: [...addresses],
      ...(unconfirmed.length > 0 && { unconfirmed: [...unconfirmed] }),
      gaps: [...survey.gaps],
      counts: { failed: 0, uncertain: 0, kept: 0, changed: 0, unchanged: 0 },
      instances: [],
    }
    this.setHolds(survey)
  }

  setHolds({ drains }: MachineSurvey): void {
    const holds = drains.filter(({ holdUntilMs }) => holdUntilMs !== undefined)
    if (holds.length > 0) this.answer.holds = holds.map(presentDrain)
  }

  warn(warning: string, isGap: boolean): void {
    this.answer.warning = warning
    if (isGap) this.answer.gaps.push('hold')
  }

  add(key: InstanceKey, outcome: DrainResult['outcome'], detail?: string): void {
    const { counts, instances } = this.answer
    counts[outcome] += 1
    if (counts[outcome] <= MACHINE_LIST_MAX)
      instances.push({ ...key, outcome, ...(detail !== undefined && { detail }) })
  }

  /** Tries to change all instances, also after a failure. */
  async addChanges(
    keys: readonly InstanceKey[],
    change: (key: InstanceKey) => Promise<DrainOutcome>,
    clock: Clock,
  ): Promise<void> {
    const attempt = async (key: InstanceKey): Promise<void> => {
      try {
        this.add(key, await change(key))
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error
        // An instance that was cancelled since the survey gets no traffic.
        if (error.code !== 'instance_not_found') this.add(key, 'failed', error.message)
      }
    }
    const slices = new Slices(clock)
    for (let at = 0; at < keys.length; at += BATCH) {
      await Promise.all(keys.slice(at, at + BATCH).map(attempt))
      if (slices.isOver(BATCH)) await slices.pause()
    }
  }
}
