/**
 * The backups of one node, in a folder that other nodes and programs may use too. A file gets its
 * final name only when it is complete, synced and verified.
 *
 * @module
 */

import { createReadStream } from 'node:fs'
import { mkdir, open, readdir, rename, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { hasCode } from '@rollcall/protocol'
import { unlessMissing } from '@rollcall/runtime'
import { syncFolder } from '@rollcall/runtime/replace-file'
import { selfRegistrationOf } from '../../consul/index.ts'
import { checkBackup, type BackupContent } from '../../catalog/index.ts'

export interface SavedBackup {
  readonly path: string
  /** The node that wrote it, as the name of the file spells it. */
  readonly node: string
  readonly isOwn: boolean
  /** Epoch milliseconds, in whole seconds. */
  readonly createdMs: number
}

export interface BackupSource {
  readonly createdMs: number
  readonly chunks: AsyncIterable<Uint8Array>
}

const NAME = /^rollcall-([^@]+)@(.+)-(\d{8}T\d{6}Z)\.ndjson$/
const TIME = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/

interface Checked {
  /**
   * The size and modification time of the file. They change while the file is still being copied.
   */
  readonly version: string
  readonly content: Promise<BackupContent | undefined>
}

export class BackupFolder {
  readonly path: string
  readonly #node: string
  readonly #zone: string
  readonly #prefix: string
  readonly #partial: string
  readonly #checked = new Map<string, Checked>()

  constructor(path: string, { id, zone }: { readonly id: string; readonly zone: string }) {
    this.path = path
    this.#node = spelled(id)
    this.#zone = spelled(zone)
    this.#prefix = `rollcall-${this.#node}@${this.#zone}-`
    this.#partial = join(path, `.${this.#prefix}partial`)
  }

  /** Returns the complete backups of this node, the newest first. */
  async list(): Promise<SavedBackup[]> {
    return (await this.listZone()).filter(({ isOwn }) => isOwn)
  }

  /** Returns the complete backups of all nodes of the zone, the newest first. */
  async listZone(): Promise<SavedBackup[]> {
    const names = (await unlessMissing(readdir(this.path))) ?? []
    const files = names.flatMap((name): SavedBackup[] => {
      const [, node = '', zone, time = ''] = NAME.exec(name) ?? []
      const createdMs = zone === this.#zone && Date.parse(time.replace(TIME, '$1-$2-$3T$4:$5:$6Z'))
      const isOwn = node === this.#node
      return createdMs ? [{ path: join(this.path, name), node, isOwn, createdMs }] : []
    })
    const paths = new Set(files.map(({ path }) => path))
    for (const path of this.#checked.keys()) if (!paths.has(path)) this.#checked.delete(path)
    return files.sort((left, right) => right.createdMs - left.createdMs)
  }

  /**
   * Writes and verifies a backup. Rejects with `invalid_backup`, with a system error or an error of
   * the source, or when `signal` aborts.
   */
  async save(
    { createdMs, chunks }: BackupSource,
    signal: AbortSignal,
  ): Promise<BackupContent & { readonly path: string }> {
    const time = new Date(createdMs).toISOString().replaceAll(/[-:]|\.\d+/g, '')
    const path = join(this.path, `${this.#prefix}${time}.ndjson`)
    await mkdir(this.path, { recursive: true, mode: 0o700 })
    // A killed process may have left a partial file.
    await rm(this.#partial, { force: true })
    try {
      await this.#write(chunks, signal)
      const content = await checkBackup(
        createReadStream(this.#partial, { signal }),
        selfRegistrationOf,
      )
      await rename(this.#partial, path)
      // The new name must be on the disk before older backups are deleted.
      await syncFolder(this.path)
      this.#checked.set(path, { version: await versionOf(path), content: Promise.resolve(content) })
      return { ...content, path }
    } finally {
      await rm(this.#partial, { force: true })
    }
  }

  /**
   * Checks a backup and returns a summary of its content, or undefined if a restore would reject
   * it. The result is cached for each file. Rejects with system errors.
   */
  async contentOf({ path }: SavedBackup, signal: AbortSignal): Promise<BackupContent | undefined> {
    const version = await versionOf(path)
    const known = this.#checked.get(path)
    if (known?.version === version) return await known.content
    const content = checkBackup(createReadStream(path, { signal }), selfRegistrationOf).catch(
      (error: unknown) => {
        if (hasCode(error, 'invalid_backup')) return undefined
        this.#checked.delete(path)
        throw error
      },
    )
    this.#checked.set(path, { version, content })
    return await content
  }

  async delete({ path }: SavedBackup): Promise<void> {
    await rm(path, { force: true })
  }

  async #write(chunks: BackupSource['chunks'], signal: AbortSignal): Promise<void> {
    await using file = await open(this.#partial, 'wx', 0o600)
    await writeFile(file, chunks, { signal })
    await file.sync()
  }
}

/**
 * Spells a name for use in a file name. Names contain none of `@+=`, so no two names get the same
 * spelling.
 */
function spelled(name: string): string {
  return name.replaceAll('/', '+').replaceAll(':', '=')
}

async function versionOf(path: string): Promise<string> {
  const { size, mtimeMs } = await stat(path)
  return `${size} ${mtimeMs}`
}
