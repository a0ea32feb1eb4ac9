/**
 * What a fetcher needs of a store, and what it saves for the next owner of a machine.
 *
 * @module
 */

import { fieldOf, tryJson } from '@rollcall/runtime'
import type { LogPosition, MetricLine } from '@rollcall/sentinel'

export interface FetchedMachine {
  /** `APP/IP:PORT`, the id of its shard. */
  readonly shard: string
  /** The stored name. */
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
  /** When the log had no further line; while a fetcher catches up, the time of the last line. */
  readonly readToMs: number
}

export interface Checkpoint extends Progress {
  /** What the store needs to continue at this position. */
  readonly totals?: unknown
}

/** Seconds of a machine whose calls will not be in the store. */
export interface Loss {
  readonly seconds: number
  /** Follows "because". */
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
   * Waits for a store that is away, and returns what it has refused for good. Rejects when `signal`
   * aborts; the writer is then useless.
   */
  write(batch: Batch, signal: AbortSignal): Promise<readonly Loss[]>
  /** Returns `Checkpoint.totals` after the last batch. */
  totals?(): unknown
}

export interface Store extends AsyncDisposable {
  /** For messages. */
  readonly name: string
  /** Rejects if the store is set up wrongly, and only warns if it is away. */
  check(signal: AbortSignal): Promise<void> | void
  /** Returns how far the store has a machine, if it keeps that itself. */
  progressOf?(shard: string): Progress | undefined
  open(machine: FetchedMachine, saved: Checkpoint | undefined): MachineWriter
}

/** The log of a running machine has a second this long after its start. */
export const LOGGED_AFTER_MS = 3_000

/** Returns undefined for a shard that is no machine of Sentinel. */
export function machineOf(shard: string): FetchedMachine | undefined {
  const [, app, ip, port] = /^(.+)\/([^/]+):(\d{1,5})$/.exec(shard) ?? []
  if (app === undefined || ip === undefined) return undefined
  return { shard, app, id: `${ip}:${port}`, ip, port: Number(port) }
}

/** A plain number is the first second that is not stored yet, as other programs save it. */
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

/** A position without lines may have been set before the clocks were compared. */
export function isAfter({ position, offsetMs }: Progress, other: Progress): boolean {
  const { atMs, lines } = other.position
  const shiftMs = lines === 0 ? offsetMs - other.offsetMs : 0
  return (position.atMs - atMs - shiftMs || position.lines - lines) > 0
}
