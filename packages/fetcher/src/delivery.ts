/**
 * Stores the batches of one machine in order, and saves a checkpoint only for batches that are
 * stored.
 *
 * @module
 */

import { messageOf, type Clock, type Logger, type Random } from '@rollcall/runtime'
import { countText } from '@rollcall/protocol'
import type { Backlog } from './backlog.ts'
import type { Batch, Checkpoint, Loss, FetchedMachine, MachineWriter, Progress } from './store.ts'

export interface DeliveryOptions {
  readonly machine: FetchedMachine
  readonly writer: MachineWriter
  readonly save: (checkpoint: string) => Promise<void>
  /** The least time between two checkpoints. */
  readonly saveEveryMs: () => number
  /** Aborts when the batches that wait must be given up. */
  readonly signal: AbortSignal
  readonly backlog: Backlog
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly random: Random
  readonly log: Logger
  /** A log that suppresses repeats, for problems that affect many machines at once. */
  readonly quietLog: Logger
}

/** Waiting batches are merged up to this many lines. */
const JOINED_LINES = 5_000

export class Delivery {
  readonly #options: DeliveryOptions
  readonly #waiting: Batch[] = []
  /** Losses that will be stored with the next batch. */
  readonly #losses: Loss[] = []
  #writing: Promise<void> | undefined
  #failure: { readonly error: unknown } | undefined
  #savedMs: number
  #hasUnsaved = false

  constructor(options: DeliveryOptions) {
    this.#options = options
    // The machines of a fetcher begin together, and should not all save together.
    this.#savedMs = options.clock.monotonicMs() - options.random() * options.saveEveryMs()
  }

  /** Queues a batch without waiting for the store. Throws if an earlier batch has failed. */
  add(batch: Omit<Batch, 'losses'>): void {
    if (this.#failure) throw this.#failure.error
    const { lines, progress, isLast = false } = batch
    const last = this.#waiting.at(-1)
    // Merge with the last waiting batch. Otherwise an idle machine would add a batch at each poll
    // while the store is unreachable.
    const joined = last && last.lines.length + lines.length <= JOINED_LINES && this.#waiting.pop()
    this.#waiting.push({
      lines: joined ? joined.lines.concat(lines) : lines,
      losses: [...(joined ? joined.losses : []), ...this.#losses.splice(0)],
      progress,
      isLast,
    })
    this.#options.backlog.lines += lines.length
    this.#writing ??= this.#writeAll()
  }

  /** Logs a loss, and has the store count it. */
  lose(loss: Loss): void {
    const { machine, log } = this.#options
    const { seconds } = loss
    const reason = `${countText(seconds, 'second')} of ${machine.shard}, because ${loss.reason}.`
    log.warn({ app: machine.app, machine: machine.id, seconds, reason }, 'metrics are lost')
    this.#losses.push(loss)
  }

  /** Resolves when all batches are stored, and rejects if one has failed. */
  async stored(): Promise<void> {
    await this.#writing
    if (this.#failure) throw this.#failure.error
  }

  /** Stores all that waits, and saves the last checkpoint. */
  async end(progress: Progress): Promise<void> {
    await this.stored()
    this.add({ lines: [], progress, isLast: true })
    await this.stored()
    await this.#save(progress)
  }

  async #writeAll(): Promise<void> {
    const { writer, signal, backlog } = this.#options
    for (let batch = this.#waiting.shift(); batch; batch = this.#waiting.shift()) {
      try {
        if (this.#failure) continue
        for (const loss of await writer.write(batch, signal)) this.lose(loss)
        this.#saveIfDue(batch)
      } catch (error) {
        this.#failure = { error }
      } finally {
        backlog.lines -= batch.lines.length
      }
    }
    this.#writing = undefined
  }

  /**
   * Saves a checkpoint in the background, so that fetching continues while the registry is slow. If
   * the save fails, the previous checkpoint stays valid.
   */
  #saveIfDue({ lines, losses, progress, isLast }: Batch): void {
    const { clock, quietLog, saveEveryMs } = this.#options
    this.#hasUnsaved ||= lines.length + losses.length > 0
    if (isLast || !this.#hasUnsaved || clock.monotonicMs() - this.#savedMs < saveEveryMs()) return
    this.#save(progress).catch((error: unknown) => {
      this.#hasUnsaved = true
      quietLog.warn({ reason: messageOf(error) }, 'could not save a checkpoint')
    })
  }

  #save(progress: Progress): Promise<void> {
    const { writer, save, clock } = this.#options
    this.#savedMs = clock.monotonicMs()
    this.#hasUnsaved = false
    return save(JSON.stringify({ ...progress, totals: writer.totals?.() } satisfies Checkpoint))
  }
}
