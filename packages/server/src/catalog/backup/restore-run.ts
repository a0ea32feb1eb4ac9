/**
 * Restores a backup from an upload. The upload is written to the disk and checked completely; only
 * then is anything written to the engine. The file is checked again while it is read from the disk,
 * and the new content becomes valid only after that.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import type { Clock } from '@rollcall/runtime'
import type { Engine, Replaced, Restorable } from '../engine.ts'
import { Slices } from '../engine/slices.ts'
import { BackupReader, type BackupSummary } from './backup-reader.ts'
import type { BackupEntry } from './parse-line.ts'
import { Spool } from './spool.ts'

/**
 * `verifying` while the file arrives and is checked; `cleaning` while this node reads the new
 * content and the engine deletes the old.
 */
export type RestoreState = 'idle' | 'verifying' | 'writing' | 'flipping' | 'cleaning'

/** A page of entries for the engine. */
const PAGE = { entries: 1_000, bytes: 512 * 1_024 }
/** After this many bytes, check again whether the rest fits on the disk. */
const LOOK_EVERY_BYTES = 1_024 * 1_024

/** The progress of a restore. */
export interface Step {
  readonly state: Exclude<RestoreState, 'idle'>
  readonly progress: number | undefined
}

export interface RestoreRunOptions {
  readonly engine: Pick<Engine, 'checkSpace' | 'restore'>
  readonly clock: Clock
  readonly folder: string
  readonly isDryRun: boolean
  /** The size of the upload, if known. */
  readonly bytes: number | undefined
  /** Cancels the restore, unless the new content is valid already. */
  readonly signal: AbortSignal
  readonly onStep: (step: Step) => void
}

export interface RestoreRunAnswer {
  readonly count: number
  /** Undefined for a dry run. */
  readonly replaced: Replaced | undefined
}

export async function runRestore(
  upload: AsyncIterable<Uint8Array>,
  options: RestoreRunOptions,
): Promise<RestoreRunAnswer> {
  const { engine, folder, isDryRun, signal, onStep } = options
  await using spool = await Spool.open(folder)
  const summary = await receive(upload, spool, options)
  const count = summary.size.entries
  await engine.checkSpace(summary.size)
  if (isDryRun) return { count, replaced: undefined }
  onStep({ state: 'writing', progress: 0 })
  const replaced = await engine.restore(sourceOf(spool, summary, options), signal)
  return { count, replaced }
}

/**
 * Writes the upload to the disk and checks it. The final size of a compressed upload is unknown, so
 * the free space is checked repeatedly, both for the file and for its content.
 */
async function receive(
  upload: AsyncIterable<Uint8Array>,
  spool: Spool,
  { engine, bytes, clock, signal, onStep }: RestoreRunOptions,
): Promise<BackupSummary> {
  const reader = new BackupReader()
  const slices = new Slices(clock)
  let lookAt = 0
  for await (const chunk of untilStopped(upload, signal)) {
    for (const _ of reader.take(chunk)) if (slices.isOver()) await slices.pause()
    if (spool.bytes >= lookAt) {
      lookAt = spool.bytes + LOOK_EVERY_BYTES
      spool.checkSpace(Math.max(0, (bytes ?? 0) - spool.bytes))
      await engine.checkSpace(reader.size)
    }
    await spool.append(chunk)
    const progress = bytes === undefined ? undefined : share(spool.bytes, bytes)
    onStep({ state: 'verifying', progress })
  }
  return reader.finish()
}

/** Ends with the upload, or immediately when `signal` aborts, even if the client sends nothing. */
export async function* untilStopped(
  upload: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  const chunks = upload[Symbol.asyncIterator]()
  try {
    for (;;) {
      const next = await unlessStopped(chunks.next(), signal)
      if (next.done === true) return
      yield next.value
    }
  } finally {
    // The client may never respond to this.
    void chunks.return?.()
  }
}

/** `Promise.race` with a promise that lives long would keep all other results in memory. */
function unlessStopped<T>(next: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const stop = () => {
      reject(cancelled())
    }
    if (signal.aborted) stop()
    signal.addEventListener('abort', stop, { once: true })
    next.then(resolve, reject).finally(() => {
      signal.removeEventListener('abort', stop)
    })
  })
}

function sourceOf(
  spool: Spool,
  { header, leases }: BackupSummary,
  { clock, onStep }: RestoreRunOptions,
): Restorable {
  return {
    revision: header.revision,
    leases,
    async *pages() {
      const reader = new BackupReader()
      const slices = new Slices(clock)
      let readBytes = 0
      let page = new Page()
      for await (const chunk of spool.read()) {
        for (const entry of reader.take(chunk)) {
          page.add(entry)
          if (slices.isOver()) await slices.pause()
          if (!page.isFull) continue
          yield page.entries
          page = new Page()
        }
        readBytes += chunk.length
        onStep({ state: 'writing', progress: share(readBytes, spool.bytes) })
      }
      // Detects a disk that returns other bytes than were written.
      reader.finish()
      yield page.entries
      onStep({ state: 'flipping', progress: undefined })
    },
  }
}

class Page {
  readonly entries: BackupEntry[] = []
  #bytes = 0

  get isFull(): boolean {
    return this.entries.length >= PAGE.entries || this.#bytes >= PAGE.bytes
  }

  add(entry: BackupEntry): void {
    this.entries.push(entry)
    this.#bytes += entry.key.length + entry.value.length
  }
}

function share(part: number, whole: number): number {
  return whole === 0 ? 1 : Math.min(1, part / whole)
}

function cancelled(): RegistryError {
  const message = 'The restore was cancelled before the backup had arrived; nothing changed.'
  return new RegistryError('unavailable', message, { details: { reason: 'called_off' } })
}
