/**
 * Finds the last backup that contains data that the catalog has lost. Nodes that have lost their
 * disks create a new, empty catalog, which clients begin to fill at once. So the amount of data
 * alone does not reveal the loss, but the revision does: a new catalog derives its first revision
 * from the time of its founding.
 *
 * @module
 */

import { firstRevision, type BackupContent, type Catalog } from '../../catalog/index.ts'
import type { BackupFolder, SavedBackup } from './backup-folder.ts'

export interface LostDataOptions {
  readonly folder: Pick<BackupFolder, 'contentOf'>
  readonly catalog: Pick<Catalog, 'status'> & {
    readonly backups: Pick<Catalog['backups'], 'countData' | 'status'>
  }
  /** Aborts when the node stops. */
  readonly signal: AbortSignal
}

export type LostBackup = BackupContent & { readonly path: string }

interface Counted {
  readonly generation: number
  readonly revision: number
  readonly records: number
}

export class LostData {
  readonly #options: LostDataOptions
  /**
   * The cached number of records. Counting reads the whole catalog, so the number is kept until the
   * next backup or restore.
   */
  #counted: Counted | undefined

  constructor(options: LostDataOptions) {
    this.#options = options
  }

  /** Takes the number of records from a new backup. */
  note({ revision, records }: BackupContent, generation: number): void {
    this.#counted = { generation, revision, records }
  }

  /**
   * Returns the last backup with lost data, if any. `files` must start with the newest. Rejects
   * with a `RegistryError` or a system error.
   */
  async find(files: readonly SavedBackup[]): Promise<LostBackup | undefined> {
    if (files.length === 0) return undefined
    return (await this.#beforeFounding(files)) ?? (await this.#beforeEmptying(files))
  }

  async #beforeFounding(files: readonly SavedBackup[]): Promise<LostBackup | undefined> {
    const { catalog } = this.#options
    const { revision } = catalog.status()
    const isBefore = ({ createdMs }: { readonly createdMs: number }): boolean =>
      firstRevision(createdMs) <= revision
    // Ignore other nodes that still write backups: such a node reports its own losses, and may have
    // another catalog.
    const running = new Set(files.filter((file) => !isBefore(file)).map(({ node }) => node))
    const last = await this.#lastWithData(
      files.filter((file) => isBefore(file) && (file.isOwn || !running.has(file.node))),
      // A file whose revision does not fit its time was written with a wrong clock, and proves
      // nothing.
      (content) => isBefore(content) && content.revision < firstRevision(content.createdMs + 1),
    )
    // A later generation comes from a restore or a recovery, which raise the revision as well.
    if (!last || catalog.backups.status().generation === 1) return last
    return (await this.#hasAtMost(Math.ceil(last.records / 2) - 1)) ? last : undefined
  }

  async #beforeEmptying(files: readonly SavedBackup[]): Promise<LostBackup | undefined> {
    const own = files.filter(({ isOwn }) => isOwn)
    if (own.length === 0 || (await this.#count()).records > 0) return undefined
    const last = await this.#lastWithData(own, () => true)
    return last && (await this.#hasAtMost(0)) ? last : undefined
  }

  async #lastWithData(
    files: readonly SavedBackup[],
    isWanted: (content: BackupContent) => boolean,
  ): Promise<LostBackup | undefined> {
    const { folder, signal } = this.#options
    for (const file of files) {
      const content = await folder.contentOf(file, signal)
      if (content && content.records > 0 && isWanted(content))
        return { ...content, path: file.path }
    }
    return undefined
  }

  /**
   * Whether the catalog has at most `limit` records. A positive result is confirmed with a fresh
   * count, because the data may be back.
   */
  async #hasAtMost(limit: number): Promise<boolean> {
    const { records, revision } = await this.#count()
    if (records > limit) return false
    if (revision !== this.#options.catalog.status().revision) this.#counted = undefined
    return (await this.#count()).records <= limit
  }

  async #count(): Promise<Counted> {
    const { catalog } = this.#options
    const { generation } = catalog.backups.status()
    if (this.#counted?.generation === generation) return this.#counted
    const { revision } = catalog.status()
    this.#counted = { generation, revision, records: await catalog.backups.countData() }
    return this.#counted
  }
}
