/**
 * Warns when a node that lacks room for tombstones forgets what an operator has set for an ended
 * instance.
 *
 * @module
 */

import { withoutRepeats, type Clock, type ClockAndLog, type Logger } from '@rollcall/runtime'
import { clientValuesOf } from '../record/edits.ts'
import { isSameProcess } from '../record/lifetime.ts'
import { statusOverride, type InstanceRecord } from '../record/record.ts'
import { instanceKeyOf, type Entry } from '../table/entry.ts'

export class EarlyLossLog {
  readonly #clock: Clock
  readonly #log: Logger

  constructor({ clock, log }: ClockAndLog) {
    this.#clock = clock
    this.#log = withoutRepeats(log, clock)
  }

  /** Call it before a tombstone is dropped early. */
  beforeDrop(entry: Entry): void {
    this.beforeContentDrop(entry)
    if ((statusOverride(entry.record) ?? 'up') === 'up') return
    this.#log.warn(
      { ...instanceKeyOf(entry) },
      'forgot the drain of an ended instance for lack of room; drain it again if it returns',
    )
  }

  /** Call it before the content of a tombstone is dropped. */
  beforeContentDrop(entry: Entry): void {
    if (!this.#hasEditsForReturn(entry.record)) return
    this.#log.warn(
      { ...instanceKeyOf(entry) },
      'forgot the edits of an ended instance for lack of room; set its weight or metadata again if it returns',
    )
  }

  /** Whether the instance would get an operator's weight or metadata if its process returned now. */
  #hasEditsForReturn({ life, content }: InstanceRecord): boolean {
    if (!life || !content || content.persistence) return false
    const { weight, metadata } = clientValuesOf(content)
    if (weight === undefined && metadata === undefined) return false
    const returning = { lifetime: content.lifetime, facts: content }
    return isSameProcess(returning, { life, content }, this.#clock.wallMs())
  }
}
