/**
 * Restores a backup from an upload. The upload is written to the disk and checked completely; only
 * then is anything written to the engine. The file is checked again while it is read from the disk,
 * and the new content becomes valid only after that.
 *
 * @module
 */

import type { RegistryError } from '@rollcall/protocol/errors'
import { invariant, Slices, type Clock } from '@rollcall/runtime'
import type { CatalogMemory } from '../catalog-core.ts'
import { lockDefinitions, type RestoreLock } from '../definitions/restore-lock.ts'
import type { Engine, RestoreOutcome } from '../engine.ts'
import { unavailable } from '../engine/refusals.ts'
import {
  BackupReader,
  warningsOf,
  type BackupSummary,
  type RestoreWarnings,
} from './backup-reader.ts'
import { countData } from './data-records.ts'
import { countDeletions, type Deletions } from './deletions.ts'
import type { RestoredEntry } from '../engine/restore-check.ts'
import {
  DEFINITIONS_PREFIX,
  presentEntries,
  restoredDefinitions,
  type DefinitionChoice,
  type SelfRegisteredCounts,
} from './restored-definitions.ts'
import { withPresentDrains } from './kept-drains.ts'
import { MACHINE_DRAINS_PREFIX } from '../machines/drain-keys.ts'
import { Spool } from './spool.ts'
import { viewBytesOf } from './format.ts'

/**
 * `verifying` while the file arrives and is checked; `cleaning` while this node reads the new
 * content and the engine deletes the old.
 */
export type RestoreState = 'idle' | 'verifying' | 'writing' | 'flipping' | 'cleaning'

/** The size limits for one page of entries that is passed to the engine. */
const PAGE = { entries: 1_000, bytes: 512 * 1_024 }
/** After this many bytes, check again whether the rest fits on the disk. */
const LOOK_EVERY_BYTES = 1_024 * 1_024

/** The progress of a restore. */
export interface RestoreProgress {
  readonly state: Exclude<RestoreState, 'idle'>
  readonly progress: number | undefined
}

export interface RestoreRunOptions extends DefinitionChoice {
  readonly engine: Engine
  readonly memory?: CatalogMemory | undefined
  readonly folder: string
  readonly isDryRun: boolean
  /** The size of the upload, if known. */
  readonly bytes: number | undefined
  /** Cancels the restore, unless the new content has already replaced the old. */
  readonly signal: AbortSignal
  readonly onStep: (step: RestoreProgress) => void
}

export interface RestoreRunAnswer extends RestoreWarnings {
  readonly count: number
  /** The outcome of the restore. Undefined for a dry run. */
  readonly replaced: RestoreOutcome | undefined
  readonly selfRegistered: SelfRegisteredCounts
  /** What the restore would delete. Set only for a dry run. */
  readonly deleted?: Deletions
}

export async function runRestore(
  upload: AsyncIterable<Uint8Array>,
  options: RestoreRunOptions,
): Promise<RestoreRunAnswer> {
  const { engine, folder, isDryRun, onStep } = options
  await using spool = await Spool.open(folder)
  const summary = await receive(upload, spool, options)
  await engine.checkSpace(summary.size)
  const warnings = await warningsOf(summary, async () => (await countData(options)) > 0)
  const file = { count: summary.size.entries, ...warnings }
  if (isDryRun) return { ...file, replaced: undefined, ...(await preview(spool, options)) }
  onStep({ state: 'writing', progress: 0 })
  return { ...file, ...(await replace(spool, summary, options)) }
}

async function preview(
  spool: Spool,
  options: RestoreRunOptions,
): Promise<Required<Pick<RestoreRunAnswer, 'selfRegistered' | 'deleted'>>> {
  const { engine, clock, signal } = options
  const saved: RestoredEntry[] = []
  await using snapshot = await engine.snapshot()
  const pages = untilStopped(pagesOf(spool, { clock, saved, onProgress: () => {} }), signal)
  const others = await countDeletions(snapshot, pages, clock)
  const { selfRegistered, deleted: persistentInstances } = await restoredDefinitions(saved, options)
  return { selfRegistered, deleted: { ...others, persistentInstances } }
}

/**
 * Replaces the catalog's content. Definitions are written last, while a lock prevents all nodes
 * from changing them.
 */
async function replace(
  spool: Spool,
  { header: { revision }, leases }: BackupSummary,
  options: RestoreRunOptions,
): Promise<Pick<RestoreRunAnswer, 'replaced' | 'selfRegistered'>> {
  const { engine, clock, signal, onStep } = options
  const begunAt = await engine.revision()
  const saved: RestoredEntry[] = []
  const keptRevisions = new Set<number>()
  let lock: RestoreLock | undefined
  let selfRegistered: SelfRegisteredCounts | undefined
  async function* definitions(): AsyncGenerator<readonly RestoredEntry[], void, undefined> {
    onStep({ state: 'flipping', progress: undefined })
    lock = await lockDefinitions(engine, clock)
    const chosen = await restoredDefinitions(saved, options)
    selfRegistered = chosen.selfRegistered
    for (const { modRevision } of chosen.kept)
      if (modRevision > begunAt) keptRevisions.add(modRevision)
    const page = new EntryBuffer()
    for (const entry of chosen.entries) if (page.fill(entry)) yield page.take()
    yield page.take()
    await lock.confirm()
  }
  const drains = await presentEntries(engine, MACHINE_DRAINS_PREFIX)
  const onProgress = (progress: number): void => {
    onStep({ state: 'writing', progress })
  }
  try {
    const pages = (): AsyncIterable<readonly RestoredEntry[]> =>
      withPresentDrains(pagesOf(spool, { clock, saved, onProgress }), drains)
    const last = { prefix: DEFINITIONS_PREFIX, pages: definitions }
    const replaced = await engine.restore({ revision, leases, pages, last }, signal)
    invariant(selfRegistered !== undefined, 'an engine reads the last part of a source')
    // The engine also counts the commit of the lock.
    const lostRevisions = Math.max(0, replaced.lostRevisions - keptRevisions.size - 1)
    return { replaced: { ...replaced, lostRevisions }, selfRegistered }
  } finally {
    await lock?.[Symbol.asyncDispose]()
  }
}

/**
 * Writes the upload to the disk and checks it. The final size of a compressed upload is unknown, so
 * the free space is checked repeatedly, both for the file and for its content.
 */
async function receive(
  upload: AsyncIterable<Uint8Array>,
  spool: Spool,
  { engine, memory, bytes, clock, signal, onStep, selfRegistrationOf }: RestoreRunOptions,
): Promise<BackupSummary> {
  const reader = new BackupReader(selfRegistrationOf)
  const slices = new Slices(clock)
  let lookAt = 0
  let viewBytes = 0
  for await (const chunk of untilStopped(upload, signal)) {
    for (const { key, value } of reader.take(chunk)) {
      viewBytes += viewBytesOf(key, value.length)
      if (slices.isOver()) await slices.pause()
    }
    if (spool.bytes >= lookAt) {
      lookAt = spool.bytes + LOOK_EVERY_BYTES
      spool.checkSpace(Math.max(0, (bytes ?? 0) - spool.bytes))
      await engine.checkSpace(reader.size)
    }
    await spool.append(chunk)
    const progress = bytes === undefined ? undefined : share(spool.bytes, bytes)
    onStep({ state: 'verifying', progress })
  }
  const summary = reader.finish()
  await memory?.checkRestore(viewBytes)
  return summary
}

/**
 * Yields the chunks of the upload. Throws as soon as `signal` aborts, even if the client is sending
 * nothing.
 */
export async function* untilStopped<Chunk>(
  upload: AsyncIterable<Chunk>,
  signal: AbortSignal,
): AsyncGenerator<Chunk, void, undefined> {
  const chunks = upload[Symbol.asyncIterator]()
  try {
    for (;;) {
      const next = await unlessStopped(chunks.next(), signal)
      if (next.done === true) return
      yield next.value
    }
  } finally {
    // Not awaited, because the call may never finish if the client is silent.
    void chunks.return?.()
  }
}

/**
 * Resolves like `next`, but rejects when `signal` aborts. `Promise.race` with a long-lived promise
 * would keep every result in memory.
 */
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

interface PageReadOptions {
  readonly clock: Clock
  /** Receives the definitions of persistent instances, which the pages omit. */
  readonly saved: RestoredEntry[]
  readonly onProgress: (progress: number) => void
}

async function* pagesOf(
  spool: Spool,
  { clock, saved, onProgress }: PageReadOptions,
): AsyncGenerator<readonly RestoredEntry[], void, undefined> {
  const reader = new BackupReader()
  const slices = new Slices(clock)
  const page = new EntryBuffer()
  let readBytes = 0
  for await (const chunk of spool.read()) {
    for (const entry of reader.take(chunk)) {
      if (entry.key.startsWith(DEFINITIONS_PREFIX)) saved.push(entry)
      else if (page.fill(entry)) yield page.take()
      if (slices.isOver()) await slices.pause()
    }
    readBytes += chunk.length
    onProgress(share(readBytes, spool.bytes))
  }
  // Detects disk corruption: bytes that differ from the bytes that were written.
  reader.finish()
  yield page.take()
}

class EntryBuffer {
  readonly #entries: RestoredEntry[] = []
  #bytes = 0

  /** Adds an entry, and returns whether the page is full. */
  fill(entry: RestoredEntry): boolean {
    this.#bytes += entry.key.length + entry.value.length
    return this.#entries.push(entry) >= PAGE.entries || this.#bytes >= PAGE.bytes
  }

  take(): readonly RestoredEntry[] {
    this.#bytes = 0
    return this.#entries.splice(0)
  }
}

function share(part: number, whole: number): number {
  return whole === 0 ? 1 : Math.min(1, part / whole)
}

function cancelled(): RegistryError {
  const message = 'The restore was cancelled before the backup had arrived; nothing changed.'
  return unavailable(message, 'called_off')
}
