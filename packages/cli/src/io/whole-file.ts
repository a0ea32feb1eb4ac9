/**
 * Writes a file atomically: under a temporary name, and renamed once all of it is on the disk.
 *
 * @module
 */

import type { Stats } from 'node:fs'
import { open, rename, rm, type FileHandle } from 'node:fs/promises'
import { dirname } from 'node:path'

export class WholeFile implements AsyncDisposable {
  readonly #path: string
  readonly #partial: string
  readonly #file: FileHandle
  #isDone = false

  private constructor(path: string, file: FileHandle) {
    this.#path = path
    this.#partial = partialOf(path)
    this.#file = file
  }

  /**
   * Overwrites the partial file of an earlier attempt. Only this user may read the file, unless it gets
   * the owner and mode of `like`.
   */
  static async open(path: string, like?: Stats): Promise<WholeFile> {
    const file = await open(partialOf(path), 'w', 0o600)
    // Without the old group, the old mode could open the file to other users.
    if (like)
      await file.chown(like.uid, like.gid).then(
        () => file.chmod(like.mode),
        () => {},
      )
    return new WholeFile(path, file)
  }

  async write(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length;) {
      const { bytesWritten } = await this.#file.write(bytes, at)
      at += bytesWritten
    }
  }

  /** Renames the file, replacing an existing one. */
  async finish(): Promise<void> {
    await this.#file.sync()
    await this.#file.close()
    await rename(this.#partial, this.#path)
    this.#isDone = true
    await syncFolder(dirname(this.#path))
  }

  /** Removes an unfinished file. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#isDone) return
    await this.#file.close()
    await rm(this.#partial, { force: true })
  }
}

function partialOf(path: string): string {
  return `${path}.partial`
}

/** Makes the rename survive a power failure. */
async function syncFolder(path: string): Promise<void> {
  // Windows cannot flush a folder.
  if (process.platform === 'win32') return
  await using folder = await open(path, 'r')
  await folder.sync()
}
