/**
 * Writes a backup of the catalog at an interval, and deletes old ones. The files are its only state,
 * so the schedule continues after a restart.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { isSystemError, untilAborted, type Actor, type Clock, type Logger } from '@rollcall/runtime'
import type { Catalog } from '../../catalog/index.ts'
import type { Metrics } from '../../telemetry/index.ts'
import type { BackupFolder, SavedBackup } from './backup-folder.ts'

export interface ScheduledBackupsOptions {
  readonly folder: BackupFolder
  readonly everyMs: number
  readonly keep: number
  readonly catalog: Pick<Catalog, 'status'> & { readonly backups: Pick<Catalog['backups'], 'open'> }
  readonly clock: Clock
  readonly log: Logger
  readonly metrics: Pick<Metrics, 'backupLastSuccess' | 'backupInterval' | 'backupFailures'>
}

export const RETRY_FIRST_MS = 60_000
const RETRY_MAX_MS = 900_000
/** The nodes of a cluster start one after the other, which is no failure of a backup. */
const CATALOG_WAIT_S = 60

export class ScheduledBackups implements Actor {
  readonly #options: ScheduledBackupsOptions
  readonly #ready = new AbortController()
  /** Why the last attempt failed; undefined if it succeeded. */
  #problem: string | undefined
  /** Backups beyond `keep` that stay, because the catalog has shrunk since. */
  #held: readonly SavedBackup[] = []

  constructor(options: ScheduledBackupsOptions) {
    this.#options = options
    options.metrics.backupInterval.set(options.everyMs / 1_000)
  }

  /** Allows backups. Before this call, `run` only looks for the last one. */
  begin(): void {
    this.#ready.abort()
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, everyMs } = this.#options
    const lastMs = await this.#lastSuccessMs()
    await Promise.race([untilAborted(this.#ready.signal), untilAborted(signal)])
    let waitMs = lastMs === undefined ? 0 : lastMs + everyMs - clock.wallMs()
    if (waitMs <= 0) await this.#awaitCatalog(signal)
    let retryMs = RETRY_FIRST_MS
    while (await clock.sleep(Math.max(0, waitMs), signal)) {
      const startMs = clock.monotonicMs()
      const isDone = await this.#attempt(signal)
      waitMs = isDone ? startMs + everyMs - clock.monotonicMs() : Math.min(retryMs, everyMs)
      retryMs = isDone ? RETRY_FIRST_MS : Math.min(2 * retryMs, RETRY_MAX_MS)
    }
  }

  /** Returns the sentences for `doctor`. */
  async risks(): Promise<string[]> {
    const { folder } = this.#options
    const risks: string[] = []
    if (this.#problem !== undefined) {
      risks.push(
        `The last backup to ${folder.path} failed (${this.#problem}). The node retries; check the space and the permissions of the folder, and the catalog.`,
      )
    }
    // The operator may have removed them since.
    const saved = this.#held.length > 0 ? await this.#listed() : []
    const held = this.#held.filter(({ path }) => saved.some((one) => one.path === path))
    if (held[0]) {
      risks.push(
        `The catalog has fewer than half of the keys of the backup ${held[0].path}, so the node keeps it beyond --backup-keep (${held.length} such files). Restore it if data was lost; otherwise delete or move these files.`,
      )
    }
    return risks
  }

  /** Ignores files from the future: a clock that was wrong must not delay the next backup. */
  async #lastSuccessMs(): Promise<number | undefined> {
    const { clock, metrics } = this.#options
    const last = (await this.#listed()).find(({ createdMs }) => createdMs <= clock.wallMs())
    if (last) metrics.backupLastSuccess.set(last.createdMs / 1_000)
    return last?.createdMs
  }

  /** The next attempt reports a folder that cannot be read. */
  #listed(): Promise<SavedBackup[]> {
    return this.#options.folder.list().catch((error: unknown) => {
      if (isSystemError(error)) return []
      throw error
    })
  }

  async #awaitCatalog(signal: AbortSignal): Promise<void> {
    const { catalog, clock } = this.#options
    for (let waited = 0; waited < CATALOG_WAIT_S && catalog.status().state !== 'ok'; waited += 1) {
      if (!(await clock.sleep(1_000, signal))) return
    }
  }

  async #attempt(signal: AbortSignal): Promise<boolean> {
    const { folder, log, metrics } = this.#options
    try {
      const { path, keys, createdMs } = await this.#save(signal)
      metrics.backupLastSuccess.set(createdMs / 1_000)
      await this.#prune(path, keys)
      this.#problem = undefined
      log.info({ file: path, keys }, 'wrote a backup')
      return true
    } catch (error) {
      if (signal.aborted) return false
      if (!(error instanceof RegistryError) && !isSystemError(error)) throw error
      this.#problem = error.message
      metrics.backupFailures.inc()
      log.error({ folder: folder.path, reason: error.message }, 'a scheduled backup failed')
      return false
    }
  }

  async #save(signal: AbortSignal): ReturnType<BackupFolder['save']> {
    const { catalog, folder } = this.#options
    await using source = await catalog.backups.open()
    return await folder.save(source, signal)
  }

  /**
   * A node that has lost its disk starts with an empty catalog. Its backups must not replace the
   * good ones, so a file stays while it has more than twice the keys of the newest.
   */
  async #prune(newest: string, keys: number): Promise<void> {
    const { folder, keep, log } = this.#options
    const others = (await folder.list()).filter(({ path }) => path !== newest)
    const held: SavedBackup[] = []
    for (const [at, saved] of others.entries()) {
      const isDue = at >= keep - 1
      if (at > 0 && !isDue) continue
      const keysBefore = await folder.keysOf(saved)
      const hasShrunk = keysBefore > 2 * keys
      if (hasShrunk && at === 0)
        log.warn({ file: saved.path, keysBefore, keys }, 'the catalog has shrunk since a backup')
      if (isDue && hasShrunk) held.push(saved)
      else if (isDue) await folder.delete(saved)
    }
    this.#held = held
  }
}
