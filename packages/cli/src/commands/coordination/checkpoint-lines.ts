/**
 * Saves each line that a shard's command writes to file descriptor 3 as the shard's checkpoint.
 *
 * @module
 */

import type { Readable } from 'node:stream'
import { LIMITS } from '@rollcall/protocol'
import { systemClock, type Logger } from '@rollcall/runtime'

/**
 * How long to wait for the pipe to close. A process that the command left running may keep it open.
 */
const DRAIN_MAX_MS = 100
const NEWLINE = 0x0a

export class CheckpointLines implements AsyncDisposable {
  readonly #save: (line: Uint8Array) => Promise<void>
  readonly #log: Logger
  #pipe: Readable | undefined
  #rest: Buffer = Buffer.alloc(0)
  /**
   * The newest line that is not saved yet. Each new line replaces it, so that a fast command never
   * waits for the registry.
   */
  #unsaved: Uint8Array | undefined
  #saving: Promise<void> | undefined

  constructor(save: (line: Uint8Array) => Promise<void>, log: Logger) {
    this.#save = save
    this.#log = log
  }

  readonly read = (pipe: Readable): void => {
    this.#pipe = pipe.on('error', () => {}).on('data', this.#take)
  }

  /** Resolves when the last complete line is saved. */
  async [Symbol.asyncDispose](): Promise<void> {
    const pipe = this.#pipe
    if (pipe && !pipe.closed) {
      // The second timer gives Node.js a turn to read the remaining data, even if the first timer
      // fired late.
      const cancel = systemClock.after(DRAIN_MAX_MS, () =>
        systemClock.after(0, () => pipe.destroy()),
      )
      await new Promise((resolve) => pipe.once('close', resolve))
      cancel()
    }
    await this.#saving
    // One more attempt, if the last has failed.
    await this.#saveAll()
  }

  readonly #take = (chunk: Buffer): void => {
    const bytes = Buffer.concat([this.#rest, chunk])
    const end = bytes.lastIndexOf(NEWLINE)
    // Truncate an overlong line to one byte above the limit, so that the registry still rejects it.
    this.#rest = bytes.subarray(end + 1, end + 2 + LIMITS.checkpointMaxBytes)
    if (end < 0) return
    const lines = bytes.subarray(0, end)
    this.#unsaved = lines.subarray(lines.lastIndexOf(NEWLINE) + 1)
    this.#saving ??= this.#saveAll().finally(() => {
      this.#saving = undefined
    })
  }

  async #saveAll(): Promise<void> {
    for (let line = this.#unsaved; line; line = this.#unsaved) {
      try {
        await this.#save(line)
      } catch (error) {
        this.#log.warn({ reason: (error as Error).message }, 'could not save a checkpoint')
        if (this.#unsaved === line) return
      }
      if (this.#unsaved === line) this.#unsaved = undefined
    }
  }
}
