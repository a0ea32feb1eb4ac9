/**
 * Writes the table to disk while the node serves requests: a few milliseconds of work, then a
 * pause. The new file replaces the old one only when it is complete and on disk, so a crash leaves
 * one of the two.
 *
 * Entries may change between two slices. Each line has the state at the time of its writing, which
 * is enough, since records merge. Iterators of a map remain valid when the map changes.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { Entry } from '../table/entry.ts'
import type { StoredInstance } from '../record/record.ts'
import { encodeChange, encodeInstance, type FileHeader } from './codec.ts'
import { withFile, type DiskFile } from './disk.ts'
import { syncFolder, unlistedFile, type WarmStartFiles } from './files.ts'
import { encodeLaterFacts, needsSidecar } from './sidecar.ts'
import { TableLines, type TableLinesOptions, type WrittenLines } from './table-lines.ts'

export interface WriteJob {
  readonly files: WarmStartFiles
  readonly header: FileHeader
  readonly entries: () => Iterable<Entry>
  /** False when the table has no tombstones and no hidden instances. */
  readonly hasUnlisted?: boolean
  readonly clock: Pick<Clock, 'monotonicMs' | 'sleep'>
  /** The pause after a slice, as a multiple of its duration. */
  readonly restFactor: number
  /** Called when the new file has replaced the old one. An error can still follow. */
  readonly onReplaced?: () => void
}

/** Below the 5 ms of the specification, since the last line and the last hash take time too. */
const SLICE_MS = 4

/**
 * Writes the new file, then replaces the old one. Returns undefined when `signal` aborts, and
 * rejects on an error of the disk. In both cases the old file is unchanged.
 */
export async function writeTable(
  job: WriteJob,
  signal: AbortSignal,
): Promise<WrittenLines | undefined> {
  const { disk, file, laterFacts } = job.files
  // Write the unlisted file first, so that the snapshot never exists without it.
  if (job.hasUnlisted === true && !(await writeUnlisted(job, signal))) return undefined
  let hasMore = false
  const encode = (stored: StoredInstance) => {
    hasMore ||= stored.record.content !== null && needsSidecar(stored.record.content)
    return encodeInstance(stored)
  }
  // Write the later facts before the rename. The rename discards the old journal, which holds those
  // facts until then.
  const prepare = async () => !hasMore || (await writeLaterFacts(job, signal)) !== undefined
  const written = await writeFile({ ...job, file, kind: 'listed', encode, prepare }, signal)
  if (written && !hasMore) await disk.remove(laterFacts)
  return written
}

function writeLaterFacts(job: WriteJob, signal: AbortSignal): Promise<WrittenLines | undefined> {
  const { laterFacts: file, unfinishedFacts: unfinished } = job.files
  const own = { files: { ...job.files, unfinished }, file, onReplaced: () => {} }
  return writeFile({ ...job, ...own, kind: 'listed', encode: encodeLaterFacts }, signal)
}

function writeUnlisted(job: WriteJob, signal: AbortSignal): Promise<WrittenLines | undefined> {
  const file = unlistedFile(job.files, job.header.clock)
  const onReplaced = () => {}
  return writeFile({ ...job, file, kind: 'unlisted', encode: encodeChange, onReplaced }, signal)
}

interface FileJob extends WriteJob, Pick<TableLinesOptions, 'kind' | 'encode'> {
  readonly file: string
  /** Runs before the new file replaces the old file. Returning false prevents the replacement. */
  readonly prepare?: () => Promise<boolean>
}

async function writeFile(job: FileJob, signal: AbortSignal): Promise<WrittenLines | undefined> {
  const { disk, unfinished } = job.files
  let placed = false
  try {
    const written = await withFile(disk.open(unfinished, 'w'), (to) => writeLines(job, to, signal))
    if (!written || (await job.prepare?.()) === false) return undefined
    await disk.rename(unfinished, job.file)
    placed = true
    job.onReplaced?.()
    await syncFolder(job.files)
    return written
  } finally {
    if (!placed) await disk.remove(unfinished)
  }
}

async function writeLines(
  { header, entries, kind, encode, clock, restFactor }: FileJob,
  handle: DiskFile,
  signal: AbortSignal,
): Promise<WrittenLines | undefined> {
  const lines = new TableLines({ header, entries: entries(), kind, encode })
  for (;;) {
    const fromMs = clock.monotonicMs()
    while (lines.addNext()) if (clock.monotonicMs() - fromMs >= SLICE_MS) break
    const bytes = lines.take()
    const tookMs = clock.monotonicMs() - fromMs
    await handle.appendFile(bytes)
    if (lines.ended) break
    if (!(await clock.sleep(tookMs * restFactor, signal))) return undefined
  }
  await handle.sync()
  return lines.written
}
