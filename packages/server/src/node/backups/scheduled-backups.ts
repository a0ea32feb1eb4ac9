/**
 * Writes a backup of the catalog at an interval, and deletes old ones. The files are its only state,
 * so the schedule continues after a restart.
 *
 * @module
 */

import { RegistryError, type NodeObservations } from '@rollcall/protocol'
import {
  isSystemError,
  unlessRefused,
  untilAborted,
  exponentialDelayMs,
  type Actor,
  type ClockAndLog,
} from '@rollcall/runtime'
import { readOnlyAdvice } from '@rollcall/runtime/user-files'
import type { BackupContent, Catalog } from '../../catalog/index.ts'
import type { Metrics } from '../../telemetry/index.ts'
import type { BackupFolder, SavedBackup } from './backup-folder.ts'
import { LostData, type LostBackup } from './lost-data.ts'

export interface ScheduledBackupsOptions extends ClockAndLog {
  readonly folder: BackupFolder
  readonly everyMs: number
  readonly keep: number
  readonly catalog: Pick<Catalog, 'status' | 'backups'>
  readonly metrics: Metrics
}

export const RETRY_FIRST_MS = 60_000
const RETRY_MAX_MS = 900_000
/**
 * How long the first backup waits for the catalog. The nodes of a cluster start one after the
 * other, and that must not count as a failed backup.
 */
const CATALOG_WAIT_S = 60
const USUAL_ADVICE =
  'The node retries; check the space and the permissions of the folder, and the catalog.'

export class ScheduledBackups implements Actor {
  readonly #options: ScheduledBackupsOptions
  readonly #ready = new AbortController()
  readonly #stopped = new AbortController()
  readonly #lostData: LostData
  /** The last backup with data that the catalog has lost, as of the last check. */
  #lost: LostBackup | undefined
  /** Why the last check could not read the folder. */
  #unreadable: string | undefined
  /** Why the last attempt failed; undefined if it succeeded. */
  #problem: { readonly reason: string; readonly advice: string | undefined } | undefined
  /**
   * Backups beyond `keep` that are retained because the catalog has shrunk since they were written.
   */
  #held: readonly SavedBackup[] = []

  constructor(options: ScheduledBackupsOptions) {
    this.#options = options
    options.metrics.backupInterval.set(options.everyMs / 1_000)
    options.metrics.backupLostRecords.collect(() =>
      this.#lost ? [[this.#lost.path, this.#lost.records]] : [],
    )
    this.#lostData = new LostData({ ...options, signal: this.#stopped.signal })
  }

  /** Allows backups to start. Before this call, `run` only finds the time of the last backup. */
  begin(): void {
    this.#ready.abort()
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, everyMs } = this.#options
    void untilAborted(signal).then(() => this.#stopped.abort())
    const lastMs = await this.#lastSuccessMs()
    await Promise.race([untilAborted(this.#ready.signal), untilAborted(signal)])
    let waitMs = lastMs === undefined ? 0 : lastMs + everyMs - clock.wallMs()
    if (waitMs <= 0) await this.#awaitCatalog(signal)
    let failures = 0
    while (await clock.sleep(Math.max(0, waitMs), signal)) {
      const startMs = clock.monotonicMs()
      const isDone = await this.#attempt(signal)
      const retryMs = exponentialDelayMs(failures, { firstMs: RETRY_FIRST_MS, maxMs: RETRY_MAX_MS })
      waitMs = isDone ? startMs + everyMs - clock.monotonicMs() : Math.min(retryMs, everyMs)
      failures = isDone ? 0 : failures + 1
    }
  }

  /** Returns the schedule, and the age of the newest backup that still exists. */
  async observe(): Promise<NodeObservations['backups']> {
    const { everyMs, clock } = this.#options
    const [newest] = await this.#listed()
    if (!newest) return { everyMs }
    return { everyMs, newestAgeMs: Math.max(0, Math.round(clock.wallMs() - newest.createdMs)) }
  }

  /** Returns the sentences for `doctor`. */
  async risks(): Promise<string[]> {
    const { folder } = this.#options
    const risks: string[] = []
    if (this.#problem !== undefined) {
      const { reason, advice = USUAL_ADVICE } = this.#problem
      risks.push(`The last backup to ${folder.path} failed (${reason}). ${advice}`)
    }
    await this.#lookForLoss()
    if (this.#unreadable !== undefined && this.#problem === undefined) {
      risks.push(
        `The node cannot read its earlier backups (${this.#unreadable}), so it would not notice lost data; give ${folder.path} and its files to the user of the node.`,
      )
    }
    if (this.#lost) {
      const { path, records } = this.#lost
      risks.push(
        `The catalog has lost its data, and later backups lack it too. The last backup with that data is ${path} (records: ${records}). First check that --data is right and that its disk is mounted, since the original folder has later writes. Otherwise restore the backup with "rollcall restore", or move it and the older backups out of the folder if the loss is intended.`,
      )
      return risks
    }
    // The operator may have removed the held files since the last backup.
    const saved = this.#held.length > 0 ? await this.#listed() : []
    const held = this.#held.filter(({ path }) => saved.some((one) => one.path === path))
    if (held[0]) {
      risks.push(
        `The catalog has less than half of the content of the backup ${held[0].path}, so the node keeps it beyond --backup-keep (${held.length} such files). Restore it if data was lost; otherwise delete or move these files.`,
      )
    }
    return risks
  }

  /**
   * Checks whether the catalog has lost data. The last result is kept while the catalog or the
   * folder cannot be read.
   */
  async #lookForLoss(): Promise<void> {
    const { folder, catalog, log } = this.#options
    if (catalog.status().state !== 'ok') return
    try {
      const lost = await this.#lostData.find(await folder.listZone())
      if (lost && lost.path !== this.#lost?.path)
        log.error({ file: lost.path, records: lost.records }, 'the catalog has lost its data')
      this.#lost = lost
      this.#unreadable = undefined
    } catch (error) {
      if (error instanceof RegistryError || this.#stopped.signal.aborted) return
      if (!isSystemError(error)) throw error
      // A file may have been deleted since the folder was listed.
      this.#unreadable = error.code === 'ENOENT' ? undefined : error.message
    }
  }

  /**
   * Returns the time of the last backup. Files dated in the future are ignored, so that a clock
   * that was wrong cannot delay the next backup.
   */
  async #lastSuccessMs(): Promise<number | undefined> {
    const { clock, metrics } = this.#options
    const last = (await this.#listed()).find(({ createdMs }) => createdMs <= clock.wallMs())
    if (last) metrics.backupLastSuccess.set(last.createdMs / 1_000)
    return last?.createdMs
  }

  /**
   * Lists the backups, or none if the folder cannot be read. The next backup attempt reports that
   * error.
   */
  async #listed(): Promise<readonly SavedBackup[]> {
    return (await unlessRefused(this.#options.folder.list())) ?? []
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
      const saved = await this.#save(signal)
      metrics.backupLastSuccess.set(Math.floor(saved.createdMs / 1_000))
      await this.#lookForLoss()
      await this.#prune(saved, signal)
      this.#problem = undefined
      log.info({ file: saved.path, keys: saved.keys }, 'wrote a backup')
      return true
    } catch (error) {
      if (signal.aborted) return false
      if (!(error instanceof RegistryError) && !isSystemError(error)) throw error
      this.#problem = { reason: error.message, advice: readOnlyAdvice(error) }
      metrics.backupFailures.inc()
      log.error({ folder: folder.path, ...this.#problem }, 'a scheduled backup failed')
      return false
    }
  }

  async #save(signal: AbortSignal): ReturnType<BackupFolder['save']> {
    const { catalog, folder } = this.#options
    const { generation } = catalog.backups.status()
    await using source = await catalog.backups.open()
    const saved = await folder.save(source, signal)
    this.#lostData.note(saved, generation)
    return saved
  }

  /**
   * Deletes old backups. Backups written after a loss must not replace the good backups. So it
   * keeps the last backup with the lost data, and each file that has more than twice the content of
   * the newest.
   */
  async #prune(newest: BackupContent & { path: string }, signal: AbortSignal): Promise<void> {
    const { folder, keep, log } = this.#options
    const { keys, records } = newest
    const others = (await folder.list()).filter(({ path }) => path !== newest.path)
    const lost = await this.#lostData.find(others)
    const held: SavedBackup[] = []
    for (const [at, saved] of others.entries()) {
      const isDue = at >= keep - 1
      if (at > 0 && !isDue) continue
      const before = (await folder.contentOf(saved, signal)) ?? { keys: 0, records: 0 }
      const hasShrunk = before.keys > 2 * keys || before.records > 2 * records
      if (hasShrunk && at === 0) {
        const facts = { file: saved.path, keysBefore: before.keys, keys }
        log.warn(facts, 'the catalog has shrunk since a backup')
      }
      if (isDue && hasShrunk) held.push(saved)
      else if (isDue && saved.path !== lost?.path) await folder.delete(saved)
    }
    this.#held = held
  }
}
