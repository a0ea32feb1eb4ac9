/**
 * Tracks whether the file is writable and is still the file that was opened. The engine recovers
 * from a full disk by itself. A missing folder must be restored, and a disk that has lost confirmed
 * writes requires a restart.
 *
 * @module
 */

import { statSync } from 'node:fs'
import { join } from 'node:path'
import type { RegistryError } from '@rollcall/protocol/errors'
import { messageOf, Listeners, tryOr, type Clock, type Logger } from '@rollcall/runtime'
import { diskSpace } from '../../catalog/engine/disk-space.ts'
import { unavailable } from '../../catalog/engine/refusals.ts'

/** A commit checks the file if the last check is older than this. */
const LOOK_EVERY_MS = 1_000
/** The disk counts as full if it has fewer free bytes than this. */
const FULL_BELOW_BYTES = 1_024 * 1_024

type BrokenReason = 'disk_full' | 'write_failed' | 'not_responding' | 'folder_gone' | 'not_synced'

export interface StoreFailure {
  readonly reason: BrokenReason
  /** What is wrong and what to do, in one sentence. */
  readonly message: string
}

export interface HealthOptions {
  readonly folder: string
  readonly io: Clock
  readonly log: Logger
}

export class Health {
  readonly #options: HealthOptions
  readonly #file: string
  readonly #identity: string | undefined
  readonly #listeners = new Listeners()
  #broken: StoreFailure | undefined
  #lookedMs: number

  /** The file must exist. */
  constructor(options: HealthOptions) {
    this.#options = options
    this.#file = join(options.folder, 'data.mdb')
    this.#identity = identityOf(this.#file)
    this.#lookedMs = options.io.monotonicMs()
  }

  get broken(): StoreFailure | undefined {
    return this.#broken
  }

  onChange(listener: () => void): () => void {
    return this.#listeners.add(listener)
  }

  /** Records a failed write. The engine stays unavailable until a write succeeds. */
  writeFailed(error: unknown): void {
    const { folder } = this.#options
    if (diskSpace(folder).freeBytes < FULL_BELOW_BYTES) {
      this.diskFull()
      return
    }
    const reason = messageOf(error)
    const message = `Writing to "${folder}" failed (${reason}); check the disk.`
    this.set({ reason: 'write_failed', message })
  }

  /** Records that only deletes are possible. Returns the error for other commits. */
  diskFull(): RegistryError {
    const message = `The disk of "${this.#options.folder}" is full; free some space, or delete keys.`
    const broken = { reason: 'disk_full', message } as const
    this.set(broken)
    return unavailable(broken.message, broken.reason)
  }

  set(broken: StoreFailure | undefined): void {
    if (this.#broken?.reason === broken?.reason) return
    const { log, folder } = this.#options
    if (broken) log.error({ folder, reason: broken.reason }, 'the catalog is not writable')
    else log.info({ folder }, 'the catalog is writable again')
    this.#broken = broken
    this.#listeners.notify()
  }

  /** Checks whether the file is still the one that was opened, at most once a second. */
  look(): void {
    const nowMs = this.#options.io.monotonicMs()
    if (nowMs - this.#lookedMs < LOOK_EVERY_MS) return
    this.#lookedMs = nowMs
    const isOurs = identityOf(this.#file) === this.#identity
    if (!isOurs && this.#broken?.reason !== 'not_synced') this.set(gone(this.#file))
    if (isOurs && this.#broken?.reason === 'folder_gone') this.set(undefined)
  }

  get isFull(): boolean {
    return this.#broken?.reason === 'disk_full'
  }

  /** The error for commits while the file is not writable. */
  refusal(): RegistryError | undefined {
    return this.#broken && unavailable(this.#broken.message, this.#broken.reason)
  }

  sizeBytes(): number {
    return tryOr(0, () => statSync(this.#file).size)
  }
}

function gone(file: string): StoreFailure {
  const message = `The file "${file}" is missing or was replaced; bring it back, or restart the server.`
  return { reason: 'folder_gone', message }
}

function identityOf(file: string): string | undefined {
  return tryOr(undefined, () => {
    const { dev, ino } = statSync(file)
    return `${dev}:${ino}`
  })
}
