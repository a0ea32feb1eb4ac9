/**
 * The backups of one node, in a folder that other nodes and programs may use too. A file gets its
 * final name only when it is complete, synced and verified.
 *
 * @module
 */

import { createReadStream } from 'node:fs'
import { mkdir, open, readdir, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { isSystemError } from '@rollcall/runtime'
import { checkBackup } from '../../catalog/index.ts'

export interface SavedBackup {
  readonly path: string
  /** Epoch milliseconds, in whole seconds. */
  readonly createdMs: number
}

export interface BackupSource {
  readonly createdMs: number
  readonly chunks: AsyncIterable<Uint8Array>
}

const TIME = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z\.ndjson$/
/** The last line has about 130 bytes. */
const END_MAX_BYTES = 256
const END = /\n\{"end":true,"count":(\d+),.*\}\n$/

export class BackupFolder {
  readonly path: string
  readonly #prefix: string
  readonly #partial: string

  constructor(path: string, { id, zone }: { readonly id: string; readonly zone: string }) {
    this.path = path
    // Names contain none of `@+=`, so no two nodes have the same prefix.
    this.#prefix = `rollcall-${id}@${zone}-`.replaceAll('/', '+').replaceAll(':', '=')
    this.#partial = join(path, `.${this.#prefix}partial`)
  }

  /** Returns the complete backups of this node, the newest first. */
  async list(): Promise<SavedBackup[]> {
    const names = await readdir(this.path).catch((error: unknown) => {
      if (isSystemError(error) && error.code === 'ENOENT') return []
      throw error
    })
    const own = names.filter((name) => name.startsWith(this.#prefix))
    return own
      .sort()
      .reverse()
      .flatMap((name) => {
        const time = name.slice(this.#prefix.length)
        const createdMs = TIME.test(time) && Date.parse(time.replace(TIME, '$1-$2-$3T$4:$5:$6Z'))
        return createdMs ? [{ path: join(this.path, name), createdMs }] : []
      })
  }

  /** Rejects with `invalid_backup`, with errors of the system or the source, or when `signal` aborts. */
  async save(
    { createdMs, chunks }: BackupSource,
    signal: AbortSignal,
  ): Promise<SavedBackup & { readonly keys: number }> {
    const time = new Date(createdMs).toISOString().replaceAll(/[-:]|\.\d+/g, '')
    const path = join(this.path, `${this.#prefix}${time}.ndjson`)
    await mkdir(this.path, { recursive: true, mode: 0o700 })
    // A killed process may have left one.
    await rm(this.#partial, { force: true })
    try {
      await this.#write(chunks, signal)
      const keys = await checkBackup(createReadStream(this.#partial, { signal }))
      await rename(this.#partial, path)
      await this.#syncNames()
      return { path, createdMs: createdMs - (createdMs % 1_000), keys }
    } finally {
      await rm(this.#partial, { force: true })
    }
  }

  /** Returns the number of keys that the last line states; 0 if that line is missing. */
  async keysOf({ path }: SavedBackup): Promise<number> {
    await using file = await open(path, 'r')
    const position = Math.max(0, (await file.stat()).size - END_MAX_BYTES)
    const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(END_MAX_BYTES), position })
    return Number(END.exec(buffer.toString('utf8', 0, bytesRead))?.[1] ?? 0)
  }

  async delete({ path }: SavedBackup): Promise<void> {
    await rm(path, { force: true })
  }

  async #write(chunks: BackupSource['chunks'], signal: AbortSignal): Promise<void> {
    await using file = await open(this.#partial, 'wx', 0o600)
    await writeFile(file, chunks, { signal })
    await file.sync()
  }

  /** The new name must be on the disk before older backups are deleted. */
  async #syncNames(): Promise<void> {
    try {
      await using folder = await open(this.path, 'r')
      await folder.sync()
    } catch (error) {
      // Windows and some network file systems cannot sync a folder.
      const codes = ['EINVAL', 'ENOTSUP', 'EISDIR', 'EPERM']
      if (!isSystemError(error) || !codes.includes(error.code ?? '')) throw error
    }
  }
}
