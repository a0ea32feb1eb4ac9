/**
 * Replaces a regular file atomically: writes it under a temporary name, and renames it once all of
 * it is on the disk.
 *
 * @module
 */

import type { Stats } from 'node:fs'
import { lstat, open, rename, rm, type FileHandle } from 'node:fs/promises'
import { dirname } from 'node:path'
import { RegistryError } from '@rollcall/protocol'
import { unlessMissing, unlessRefused } from '@rollcall/runtime'
import { syncFolder } from '@rollcall/runtime/replace-file'

export class WholeFile implements AsyncDisposable {
  readonly #path: string
  readonly #file: FileHandle
  readonly #created: Stats

  private constructor(path: string, file: FileHandle, created: Stats) {
    this.#path = path
    this.#file = file
    this.#created = created
  }

  /**
   * Removes the partial file of an earlier attempt. Only this user may read the new file, unless it
   * gets the owner and mode of `like`. `path` must not be a symbolic link.
   */
  static async open(path: string, like?: Stats): Promise<WholeFile> {
    // An existing partial file would keep its mode, and might be a link to any other file.
    await rm(partialOf(path), { force: true })
    const file = await open(partialOf(path), 'wx', 0o600)
    // Without the old group, the old mode could open the file to other users.
    if (like) await unlessRefused(file.chown(like.uid, like.gid).then(() => file.chmod(like.mode)))
    return new WholeFile(path, file, await file.stat())
  }

  async write(bytes: Uint8Array): Promise<void> {
    await this.#file.writeFile(bytes)
  }

  /** Renames the file, replacing an existing one. */
  async finish(): Promise<void> {
    await this.#file.sync()
    if (!(await this.#ownsPartial())) {
      const message = `Another command has begun to write ${this.#path}, so this command has not saved it. Give each command its own file.`
      throw new RegistryError('already_exists', message)
    }
    await this.#file.close()
    await rename(partialOf(this.#path), this.#path)
    await syncFolder(dirname(this.#path))
  }

  /** Removes an unfinished file. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (await this.#ownsPartial()) await rm(partialOf(this.#path), { force: true })
    await unlessRefused(this.#file.close())
  }

  async #ownsPartial(): Promise<boolean> {
    return isSameFile(await unlessMissing(lstat(partialOf(this.#path))), this.#created)
  }
}

/** Whether both describe the same file, pipe or device. */
export function isSameFile(left: Stats | undefined, right: Stats): boolean {
  return left?.dev === right.dev && left.ino === right.ino
}

function partialOf(path: string): string {
  return `${path}.partial`
}
