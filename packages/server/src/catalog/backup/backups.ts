import { hasCode, RegistryError } from '@rollcall/protocol/errors'
import type { CatalogCore, WriteOutcome } from '../catalog-core.ts'
import type { Snapshot } from '../engine.ts'
import { BACKUPS_AT_ONCE, RESTORE_WAIT_MS } from '../limits.ts'
import { restoreInProgress, unavailable } from '../refusals.ts'
import { countData } from './data-records.ts'
import type { Deletions } from './deletions.ts'
import type { SelfRegisteredCounts } from './restored-definitions.ts'
import { runRestore, type RestoreProgress, type RestoreState } from './restore-run.ts'
import type { RestoreWarnings } from './backup-reader.ts'
import { Spool } from './spool.ts'
import { writeBackup } from './write-backup.ts'

/**
 * A backup of the whole catalog at one revision, as a stream of bytes. The caller must dispose of
 * it, even without reading it.
 */
export interface BackupFile extends AsyncDisposable {
  readonly revision: number
  readonly createdMs: number
  /**
   * How long this node has been out of contact with the majority. Set only if the backup may lack
   * the latest writes.
   */
  readonly staleMs: number | undefined
  /** Small pieces, encoded on demand. Throws `unavailable` if the engine fails meanwhile. */
  readonly chunks: AsyncIterable<Uint8Array>
}

export interface BackupOptions {
  /** If the cluster has no majority, back up the content of a member that is still running. */
  readonly mayBeStale?: boolean | undefined
}

export interface RestoreOptions {
  /** Checks the file and changes nothing. */
  readonly isDryRun?: boolean | undefined
  /** Adds the self-registered services of the backup even if the registry has some. */
  readonly withSelfRegistered?: boolean | undefined
  /** The size of the upload, if known. Only the progress depends on it. */
  readonly bytes?: number | undefined
}

export interface RestoreAnswer extends WriteOutcome, RestoreWarnings {
  readonly generation: number
  /** Keys in the file, without leases. */
  readonly count: number
  /** Revisions committed while the new content was being written; the restore replaced them. */
  readonly replacedWrites: number
  readonly tookMs: number
  /** Absent when only a subtree is restored. */
  readonly selfRegistered?: SelfRegisteredCounts
  /** What the restore would delete. Only for a dry run of the whole catalog. */
  readonly deleted?: Deletions
}

export interface RestoreStatus {
  readonly state: RestoreState
  /** Grows with every restore. */
  readonly generation: number
  /** The progress within `state`, from 0 to 1; undefined if unknown. */
  readonly progress: number | undefined
  /** Why the last restore failed; undefined if it succeeded, or if there was none. */
  readonly error: { readonly code: string; readonly detail: string } | undefined
}

/** Writes all content into one file, and restores it. */
export class Backups {
  readonly #core: CatalogCore
  readonly #stopping = new AbortController()
  #open = 0
  #step: RestoreProgress | undefined
  #error: RestoreStatus['error']
  #running: Promise<unknown> = Promise.resolve()

  constructor(core: CatalogCore) {
    this.#core = core
  }

  /** Rejects with `unavailable`, also if too many backups are being read. */
  async open({ mayBeStale = false }: BackupOptions = {}): Promise<BackupFile> {
    const { clock } = this.#core.options
    if (this.#open >= BACKUPS_AT_ONCE) {
      throw unavailable(
        `${BACKUPS_AT_ONCE} backups are already being read; wait until one has finished.`,
      )
    }
    this.#open += 1
    try {
      const { snapshot, staleMs } = await this.#snapshot(mayBeStale)
      const createdMs = clock.wallMs()
      const chunks = writeBackup(snapshot, { clock, createdMs, isStale: staleMs !== undefined })
      let isOpen = true
      return {
        revision: snapshot.revision,
        createdMs,
        staleMs,
        chunks,
        [Symbol.asyncDispose]: async () => {
          if (!isOpen) return
          isOpen = false
          this.#open -= 1
          await snapshot[Symbol.asyncDispose]()
        },
      }
    } catch (error) {
      this.#open -= 1
      throw error
    }
  }

  /** Reads the whole catalog, and counts its data; see `data-records.ts`. Rejects with `unavailable`. */
  countData(): Promise<number> {
    return countData(this.#core.options)
  }

  /**
   * Replaces all content with that of a backup, atomically, but keeps the definitions that programs
   * have registered for themselves. The upload is stored on the disk first; from then on the restore
   * continues even if the client disconnects. Resolves when the view of this node has the new
   * content, or after a minute.
   *
   * Rejects with `restore_in_progress`, `invalid_backup`, `limit_exceeded`, `engine_full`,
   * `unavailable`, `outcome_unknown`, and with the errors of `upload`.
   */
  async restore(
    upload: AsyncIterable<Uint8Array>,
    options: RestoreOptions = {},
  ): Promise<RestoreAnswer> {
    if (this.#step) throw restoreInProgress()
    if (!this.#core.view.isBuilt || this.#stopping.signal.aborted) {
      throw unavailable(
        'The catalog is still loading, or the node is shutting down; try again in a moment.',
      )
    }
    this.#step = { state: 'verifying', progress: options.bytes === undefined ? undefined : 0 }
    this.#error = undefined
    const run = this.#restore(upload, options)
    this.#running = run.catch(() => {})
    try {
      return await run
    } catch (error) {
      this.#error = shownError(error)
      throw error
    } finally {
      this.#step = undefined
    }
  }

  status(): RestoreStatus {
    const { generation, isCleaning } = this.#core.options.engine.status()
    const idle = { state: isCleaning ? 'cleaning' : 'idle', progress: undefined } as const
    const { state, progress } = this.#step ?? idle
    return { state, generation, progress, error: this.#error }
  }

  /** Deletes any upload file that a killed process left behind. */
  async tidy(): Promise<void> {
    const { spoolFolder, log } = this.#core.options
    try {
      await Spool.remove(spoolFolder)
    } catch (error) {
      log.warn({ folder: spoolFolder, err: error }, 'failed to delete an old upload')
    }
  }

  /** Cancels a restore that has not replaced the content yet, and waits until it has ended. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#running
  }

  async #snapshot(mayBeStale: boolean): Promise<{ snapshot: Snapshot; staleMs?: number }> {
    const { options, freshness } = this.#core
    try {
      return { snapshot: await options.engine.snapshot() }
    } catch (error) {
      const isAllowed = mayBeStale && this.#core.refusal === undefined
      if (!isAllowed || !hasCode(error, 'unavailable')) throw error
      const snapshot = await options.engine.staleSnapshot?.()
      if (!snapshot) throw error
      return { snapshot, staleMs: freshness.staleMs() ?? 0 }
    }
  }

  async #restore(
    upload: AsyncIterable<Uint8Array>,
    { isDryRun = false, withSelfRegistered = false, bytes }: RestoreOptions,
  ): Promise<RestoreAnswer> {
    const { engine, clock, spoolFolder, selfRegistrationOf } = this.#core.options
    const startedMs = clock.monotonicMs()
    const tookMs = () => Math.round(clock.monotonicMs() - startedMs)
    const { replaced, ...counts } = await runRestore(upload, {
      engine,
      memory: this.#core.memory,
      clock,
      folder: spoolFolder,
      isDryRun,
      withSelfRegistered,
      selfRegistrationOf,
      bytes,
      signal: this.#stopping.signal,
      onStep: (step) => {
        this.#step = step
      },
    })
    if (!replaced) {
      const present = { revision: this.#core.view.revision, generation: engine.status().generation }
      return { ...present, isBehind: false, ...counts, replacedWrites: 0, tookMs: tookMs() }
    }

    const { revision, generation, lostRevisions: replacedWrites } = replaced
    this.#core.learn(revision)
    this.#step = { state: 'cleaning', progress: undefined }
    const isBehind = !(await this.#core.waitForView(revision, RESTORE_WAIT_MS))
    return { revision, generation, isBehind, ...counts, replacedWrites, tookMs: tookMs() }
  }
}

function shownError(error: unknown): RestoreStatus['error'] {
  if (error instanceof RegistryError) return { code: error.code, detail: error.message }
  return {
    code: 'internal',
    detail: 'The restore failed because of a bug; see the log of the node.',
  }
}
