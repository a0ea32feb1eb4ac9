/**
 * The files of a simulated machine. An operation takes a moment, so a process may die between two of
 * them, or in the middle of an append.
 *
 * @module
 */

import type { Clock, Random } from '@rollcall/runtime'
import type { Disk, DiskFile } from '../../../src/instances/warm-start/disk.ts'

export const FOLDER = '/data'
const OPERATION_MAX_MS = 2

/** The content of each file, by its path. */
export type Files = Map<string, Buffer>

/** The access of one process to the files. */
export class SimDisk implements Disk {
  readonly #files: Files
  readonly #clock: Clock
  readonly #random: Random

  constructor(files: Files, clock: Clock, random: Random) {
    this.#files = files
    this.#clock = clock
    this.#random = random
  }

  async open(path: string, flags: 'r' | 'r+' | 'w'): Promise<DiskFile> {
    await this.#pass()
    if (flags === 'w') this.#files.set(path, Buffer.alloc(0))
    const bytes = path === FOLDER ? Buffer.alloc(0) : this.#read(path)
    return {
      stat: async () => ({ size: bytes.length }),
      read: async ({ buffer, position }) => ({ bytesRead: bytes.copy(buffer, 0, position) }),
      appendFile: (data) => this.append(path, data),
      sync: () => this.#pass(),
      close: async () => {},
    }
  }

  async append(path: string, data: Uint8Array): Promise<void> {
    const before = this.#files.get(path) ?? Buffer.alloc(0)
    const after = Buffer.concat([before, data])
    const writtenBytes = Math.floor(this.#random() * data.length)
    this.#files.set(path, after.subarray(0, before.length + writtenBytes))
    await this.#pass()
    // An append to a file that was removed in the meantime does not create it again.
    if (this.#files.has(path)) this.#files.set(path, after)
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#pass()
    this.#files.set(to, this.#read(from))
    this.#files.delete(from)
  }

  async remove(path: string): Promise<void> {
    if (this.#files.has(path)) await this.#pass()
    this.#files.delete(path)
  }

  async list(folder: string): Promise<readonly string[]> {
    return Array.from(this.#files.keys(), (path) => path.slice(folder.length + 1))
  }

  #read(path: string): Buffer {
    const bytes = this.#files.get(path)
    if (bytes) return bytes
    throw Object.assign(new Error(`ENOENT: ${path}`), {
      code: 'ENOENT',
      errno: -2,
      syscall: 'open',
    })
  }

  /** Never resolves when the process ends first. */
  #pass(): Promise<void> {
    return new Promise((resolve) => {
      this.#clock.after(this.#random() * OPERATION_MAX_MS, resolve)
    })
  }
}
