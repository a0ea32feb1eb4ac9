/**
 * The interface between a fetcher and its store, and the checkpoint that a fetcher saves for the
 * next owner of a machine.
 *
 * @module
 */

import { fieldOf, tryJson } from '@rollcall/runtime'
import type { LogPosition, MetricLine } from '@rollcall/sentinel'

export interface FetchedMachine {
  /** `APP/IP:PORT`, the id of its shard. */
  readonly shard: string
  /** The application's name in its stored (escaped) form. */
  readonly app: string
  /** `IP:PORT`. */
  readonly id: string
  readonly ip: string
  readonly port: number
}

/** How far the log of a machine has been read. */
export interface Progress {
  readonly position: LogPosition
  /** The clock of the machine minus that of the fetcher. */
  readonly offsetMs: number
  /** Present if lines were read before the machine showed its clock, so that `offsetMs` may be wrong. */
  readonly isOffsetAssumed?: true
  /**
   * When the fetcher last reached the end of the log. While it is catching up, the time of the last
   * line that it read.
   */
  readonly readToMs: number
}

export interface Checkpoint extends Progress {
  /** What the store needs to continue at this position. */
  readonly totals?: unknown
}

/** Seconds of a machine whose calls will not be in the store. */
export interface Loss {
  readonly seconds: number
  /** The cause, as a clause that follows "because" in the log message. */
  readonly reason: string
}

/** All lines between the former batch of a machine and `progress`. */
export interface Batch {
  readonly lines: readonly MetricLine[]
  readonly losses: readonly Loss[]
  readonly progress: Progress
  /** Whether the fetcher gives up the machine after it, so that nothing may be held back. */
  readonly isLast?: boolean
}

/** Stores the batches of one machine, one at a time. */
export interface MachineWriter {
  /** Where to continue; undefined for a new machine. */
  readonly start: Progress | undefined
  /**
   * Stores a batch, and waits if the store is unreachable. Returns the seconds that the store has
   * permanently rejected. Rejects when `signal` aborts, after which the writer must not be used.
   */
  write(batch: Batch, signal: AbortSignal): Promise<readonly Loss[]>
  /** Returns `Checkpoint.totals` after the last batch. */
  totals?(): unknown
}

export interface Store extends AsyncDisposable {
  /** The folder or URL, as shown in messages. */
  readonly name: string
  /** Rejects if the store is misconfigured. Only warns if it is unreachable. */
  check(signal: AbortSignal): Promise<void> | void
  /** Returns how much of a machine's log is stored. Only stores that track this have the method. */
  progressOf?(shard: string): Progress | undefined
  open(machine: FetchedMachine, saved: Checkpoint | undefined): MachineWriter
}

/** A running machine has logged a second at most this long after that second began. */
export const LOGGED_AFTER_MS = 3_000

/** Parses a shard id. Returns undefined if the shard is not a Sentinel machine. */
export function machineOf(shard: string): FetchedMachine | undefined {
  const [, app, ip, port] = /^(.+)\/([^/]+):(\d{1,5})$/.exec(shard) ?? []
  if (app === undefined || ip === undefined) return undefined
  return { shard, app, id: `${ip}:${port}`, ip, port: Number(port) }
}

/**
 * Parses a checkpoint, or returns undefined if it is invalid. Other programs save a plain number,
 * which is the first second that is not stored yet.
 */
export function checkpointIn(bytes: Uint8Array | undefined): Checkpoint | undefined {
  const saved = bytes && tryJson(new TextDecoder().decode(bytes))
  if (typeof saved === 'number' && Number.isSafeInteger(saved)) {
    return { position: { atMs: saved, lines: 0 }, offsetMs: 0, readToMs: saved }
  }
  const position = fieldOf(saved, 'position')
  const numbers = [
    ...['atMs', 'lines'].map((name) => fieldOf(position, name)),
    ...['offsetMs', 'readToMs'].map((name) => fieldOf(saved, name)),
  ]
  return numbers.every(Number.isSafeInteger) ? (saved as Checkpoint) : undefined
}

/**
 * Whether the first progress is further in the log than `other`. If `other` has no lines, it may
 * have been set before the clocks were compared, so the difference of the offsets is applied.
 */
export function isAfter({ position, offsetMs }: Progress, other: Progress): boolean {
  const { atMs, lines } = other.position
  const shiftMs = lines === 0 ? offsetMs - other.offsetMs : 0
  return (position.atMs - atMs - shiftMs || position.lines - lines) > 0
}
