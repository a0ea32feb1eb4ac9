/**
 * Writes directly to a pipe or a device, which a rename would destroy.
 *
 * No call blocks. A thread that waits for the reader of a pipe cannot be interrupted, and would keep
 * the process from exiting after Ctrl-C.
 *
 * @module
 */

import { constants, type Stats } from 'node:fs'
import { open, type FileHandle } from 'node:fs/promises'
import { pause, systemClock, unlessRefused, exponentialDelayMs } from '@rollcall/runtime'

const FLAGS = constants.O_WRONLY | constants.O_TRUNC | constants.O_NONBLOCK | constants.O_NOCTTY
const PAUSE_MAX_MS = 50

export class DirectFile implements AsyncDisposable {
  readonly #file: FileHandle
  readonly #signal: AbortSignal | undefined

  private constructor(file: FileHandle, signal: AbortSignal | undefined) {
    this.#file = file
    this.#signal = signal
  }

  /** Waits until a pipe has a reader. This wait and all writes throw when `signal` aborts. */
  static async open(path: string, found: Stats, signal?: AbortSignal): Promise<DirectFile> {
    const noReader = found.isFIFO() ? ['ENXIO'] : []
    const file = await whenReady(() => unlessRefused(open(path, FLAGS), noReader), signal)
    return new DirectFile(file, signal)
  }

  async write(bytes: Uint8Array): Promise<void> {
    let rest = bytes
    const attempt = () => unlessRefused(this.#file.write(rest), ['EAGAIN'])
    while (rest.length > 0) {
      const { bytesWritten } = await whenReady(attempt, this.#signal)
      rest = rest.subarray(bytesWritten)
    }
  }

  /** Flushes a disk device. Pipes and terminals have nothing to flush. */
  async finish(): Promise<void> {
    await unlessRefused(this.#file.sync(), ['EINVAL', 'ENOTSUP'])
    await this.#file.close()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await unlessRefused(this.#file.close())
  }
}

/** Repeats `attempt` with exponential backoff while it resolves to undefined. */
async function whenReady<Result>(
  attempt: () => Promise<Result | undefined>,
  signal: AbortSignal | undefined,
): Promise<Result> {
  for (let failures = 0; ; failures += 1) {
    signal?.throwIfAborted()
    const result = await attempt()
    if (result !== undefined) return result
    await pause(systemClock, exponentialDelayMs(failures, { firstMs: 1, maxMs: PAUSE_MAX_MS }))
  }
}
