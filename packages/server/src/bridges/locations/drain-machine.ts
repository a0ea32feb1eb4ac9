/**
 * Drains all instances of a machine, and undoes that. Each instance is changed by an operation of
 * the caller, which checks the right for its service and writes its audit line.
 *
 * @module
 */

import {
  invalidArgument,
  MACHINE_DOUBT_TEXTS,
  RegistryError,
  type DrainResult,
  type MachineDrain,
} from '@rollcall/protocol'
import { Slices, type Clock } from '@rollcall/runtime'
import {
  effectiveStatus,
  instanceKeyOf,
  machineMarkOf,
  statusOverride,
  type DrainOutcome,
  type InstanceKey,
  type MachineDrains,
} from '../../instances/index.ts'
import { machineHash, type MachineInstances, type MachineSurvey } from './machine-instances.ts'
import { identifies } from './runs-on.ts'

/** The maximum length of each list in an answer about a machine. It does not limit a drain. */
export const MACHINE_LIST_MAX = 1_000
/** The number of changes that wait for a peer together. */
const BATCH = 200

interface MachineOperations extends Pick<MachineInstances, 'survey'> {
  readonly drains: Pick<MachineDrains, 'drain' | 'undrain'>
}

/** Throws `instance_not_found` for an unknown machine, and `invalid_argument` for a shared address. */
export async function drainMachine(
  machines: MachineOperations,
  name: string,
  clock: Clock,
): Promise<MachineDrain> {
  const survey = await machines.survey(name)
  if (!identifies(survey.machine.key, survey.machine))
    throw invalidArgument(`Several machines have the address "${name}"; give the hostname.`)
  checkKnown(survey)
  const hash = machineHash(name)
  const report = new DrainReport(survey)
  for (const { instance, doubt } of survey.uncertain) {
    if (effectiveStatus(instance.record) !== 'out_of_service')
      report.add(instanceKeyOf(instance), 'uncertain', MACHINE_DOUBT_TEXTS[doubt])
  }
  const keys = [...survey.instances.map(instanceKeyOf), ...survey.missing]
  await report.addChanges(keys, (key) => machines.drains.drain(key, hash), clock)
  return report.answer
}

/** Throws `instance_not_found` for an unknown machine. */
export async function undrainMachine(
  machines: MachineOperations,
  name: string,
  clock: Clock,
): Promise<MachineDrain> {
  const survey = await machines.survey(name)
  checkKnown(survey)
  const report = new DrainReport(survey)
  for (const instance of survey.instances) {
    if (statusOverride(instance.record) === 'out_of_service' && !machineMarkOf(instance.record))
      report.add(instanceKeyOf(instance), 'kept')
  }
  await report.addChanges(survey.drained, (key) => machines.drains.undrain(key), clock)
  return report.answer
}

/** A node that lacks data cannot call a machine unknown, so its answer has the gap instead. */
function checkKnown({ isKnown, machine, gaps }: MachineSurvey): void {
  if (isKnown || gaps.some((gap) => gap !== 'rights')) return
  const readable = gaps.length > 0 ? ' that you may read' : ''
  const message = `No machine or instance${readable} has the hostname or address "${machine.name}" at this site; check the name, with and without its domain.`
  throw new RegistryError('instance_not_found', message, { details: { machine: machine.name } })
}

class DrainReport {
  readonly answer: MachineDrain

  constructor({ machine: { name, addresses }, gaps }: MachineSurvey) {
    const counts = { failed: 0, uncertain: 0, kept: 0, changed: 0, unchanged: 0 }
    this.answer = { name, addresses: [...addresses], gaps: [...gaps], counts, instances: [] }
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
