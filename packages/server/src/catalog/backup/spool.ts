/**
 * The temporary file that holds an uploaded backup during a restore. If the process is killed, the
 * node deletes the leftover file at its next start.
 *
 * @module
 */

import { createReadStream } from 'node:fs'
import { mkdir, open, rm, type FileHandle } from 'node:fs/promises'
import { join } from 'node:path'
import { isDiskFull, RegistryError, type ErrorDetails } from '@rollcall/protocol/errors'
import { isSystemError } from '@rollcall/runtime'
import { diskSpace } from '../engine/disk-space.ts'

const READ_BYTES = 256 * 1_024

export class Spool implements AsyncDisposable {
  readonly #folder: string
  readonly #file: FileHandle
  #bytes = 0

  private constructor(folder: string, file: FileHandle) {
    this.#folder = folder
    this.#file = file
  }

  /**
   * Creates the file, replacing any leftover file. Throws `engine_full`, or `unavailable` if the
   * folder cannot be used.
   */
  static async open(folder: string): Promise<Spool> {
    return await onDisk(folder, async () => {
      await Spool.remove(folder)
      await mkdir(folder, { mode: 0o700, recursive: true })
      return new Spool(folder, await open(join(folder, 'upload.ndjson'), 'wx+', 0o600))
    })
  }

  /** Deletes the spool folder with any leftover file. */
  static async remove(folder: string): Promise<void> {
    await rm(folder, { recursive: true, force: true })
  }

  get bytes(): number {
    return this.#bytes
  }

  /**
   * Throws `engine_full` if `moreBytes` would use the space that is reserved for other
   * writers.
   */
  checkSpace(moreBytes: number): void {
    const { freeBytes, reservedBytes } = diskSpace(this.#folder)
    const neededBytes = moreBytes + reservedBytes
    if (freeBytes < neededBytes) throw full(this.#folder, { neededBytes, freeBytes })
  }

  /** Throws `engine_full` if the disk is full, and `unavailable` for other errors. */
  async append(chunk: Uint8Array): Promise<void> {
    await onDisk(this.#folder, async () => {
      for (let at = 0; at < chunk.length;) {
        const { bytesWritten } = await this.#file.write(chunk, at)
        at += bytesWritten
      }
      this.#bytes += chunk.length
    })
  }

  /** Reads everything from the start. */
  read(): AsyncIterable<Buffer> {
    const path = join(this.#folder, 'upload.ndjson')
    return createReadStream(path, { highWaterMark: READ_BYTES }) as AsyncIterable<Buffer>
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file.close()
    await Spool.remove(this.#folder)
  }
}

async function onDisk<T>(folder: string, act: () => Promise<T>): Promise<T> {
  try {
    return await act()
  } catch (error) {
    if (!isSystemError(error)) throw error
    if (isDiskFull(error.code)) throw full(folder, {})
    const message = `Writing the backup to "${folder}" failed (${error.message}); check the disk.`
    throw new RegistryError('unavailable', message, { cause: error })
  }
}

function full(folder: string, details: ErrorDetails): RegistryError {
  const message = `There is not enough space for the backup on the disk of "${folder}"; free some space.`
  return new RegistryError('engine_full', message, { details })
}
