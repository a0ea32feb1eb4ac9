/**
 * Writes the decisions of a review. Other nodes may decide the same, and operators may make changes
 * meanwhile. So each write has a condition on the revision, and a failed condition is ignored.
 *
 * @module
 */

import { unlessBug, type ErrorCode, type RegistryError } from '@rollcall/protocol/errors'
import { chunksOf, withoutRepeats, type Clock, type Logger } from '@rollcall/runtime'
import type { ShownInstance } from '../../../instances/index.ts'
import type { Absences } from './absences.ts'
import { addressReportOf } from './address-report.ts'
import { STATUS, writtenBy } from './judgement.ts'
import { subjectOf, type MachineCatalog, type Task } from './review.ts'

/** A machine that is in no namespace (`register`), or lacks its `missedLeaves` (`place`). */
export interface NewMachine {
  readonly hostname: string
  readonly verdict: 'register' | 'place'
  readonly shown: ShownInstance
}

export interface PresenceWriterOptions {
  readonly machines: MachineCatalog['machines']
  readonly absences: Absences
  readonly clock: Pick<Clock, 'wallMs' | 'after'>
  readonly log: Logger
}

/** Commits that are sent together share a write to the disk. */
export const AT_ONCE = 32

/** These errors mean that another write came first, so they are ignored. */
export const LATE: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'revision_conflict',
  'resource_not_found',
  'already_exists',
])

/** These errors would affect the next write, too. The next review tries again. */
export const NOT_NOW: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'unavailable',
  'generation_changed',
  'outcome_unknown',
  'engine_full',
  'shutting_down',
])

export class PresenceWriter {
  readonly #options: PresenceWriterOptions
  /** A log that suppresses repeats, because there may be a review every second. */
  readonly #changeLog: Logger
  /** The last reported failure, so that it is logged only once. */
  #failure = ''

  constructor(options: PresenceWriterOptions) {
    this.#options = options
    this.#changeLog = withoutRepeats(options.log, options.clock)
  }

  /** Performs all tasks, or stops if the catalog is not writable. Rejects only for bugs. */
  async write(tasks: readonly (Task | NewMachine)[]): Promise<void> {
    const done: Record<string, number> = {}
    const failures: RegistryError[] = []
    for (const some of chunksOf(tasks, AT_ONCE)) {
      const ends = await Promise.all(some.map((task) => this.#do(task).catch(unlessBug)))
      for (const end of ends) {
        if (typeof end === 'string') done[end] = (done[end] ?? 0) + 1
        else if (!LATE.has(end.code)) failures.push(end)
      }
      if (failures.some(({ code }) => NOT_NOW.has(code))) break
    }
    this.#log(done, failures)
  }

  /** Returns the verdict that it has written. */
  async #do(task: Task | NewMachine): Promise<string> {
    const { machines, absences, clock, log } = this.#options
    const { hostname, verdict } = task
    if (task.verdict === 'register') {
      const report = addressReportOf(hostname, task.shown)
      const properties = { ...propertiesOf(task.shown), ...(report && { ip: report.ip }) }
      await machines.register(hostname, properties, { report })
    } else if ('shown' in task) await machines.addToMissedLeaves(task.shown.id)
    else {
      const unlessNewer = { ns: task.ns, ifRevision: task.revision }
      if (task.verdict === 'remove') await machines.remove(hostname, unlessNewer)
      else await machines.merge(hostname, writtenBy(task.verdict, clock.wallMs()), unlessNewer)
      // Forget the absence, so that the machine gets a new grace period when its `sleep` has ended,
      // or when somebody restores it after the removal.
      if (verdict === 'wake' || verdict === 'remove') absences.forget(subjectOf(task))
    }
    log.debug({ machine: hostname, verdict }, 'updated a machine')
    return verdict
  }

  #log(done: Readonly<Record<string, number>>, failures: readonly RegistryError[]): void {
    const { log } = this.#options
    if (Object.keys(done).length > 0) this.#changeLog.info(done, 'updated the presence of machines')
    const [first] = failures
    const failure = first?.code ?? ''
    if (first && failure !== this.#failure) {
      const facts = { code: first.code, reason: first.message, count: failures.length }
      log.warn(facts, 'failed to write the presence of machines; the next review tries again')
    }
    this.#failure = failure
  }
}

/** The properties of a machine that is registered automatically. */
function propertiesOf({ id, record }: ShownInstance): Readonly<Record<string, string>> {
  const { ip, addresses, sn } = record.content.metadata
  const ips = ip ?? addresses
  return {
    hostname: id,
    ...(ips !== undefined && { ip: ips }),
    ...(sn !== undefined && sn !== '' && { sn }),
    [STATUS]: 'online',
  }
}
