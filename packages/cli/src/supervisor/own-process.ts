/**
 * The parts of this process that a supervisor uses.
 *
 * @module
 */

import type { EventEmitter } from 'node:events'
import { closeSync, constants, openSync } from 'node:fs'

export interface OwnProcess {
  /** Emits the signals. */
  readonly signals: EventEmitter
  readonly hasTerminal: () => boolean
  /** Keeps a full pipe from blocking this process, and a full disk from ending it. */
  readonly writeInBackground: () => void
  /** The file of the `rollcall` command. */
  readonly entry: string
}

/** Whether programs can prompt on `/dev/tty` now, even if the standard streams are redirected. */
export function hasTerminal(): boolean {
  try {
    closeSync(openSync('/dev/tty', constants.O_RDONLY | constants.O_NONBLOCK))
    return true
  } catch {
    return false
  }
}
