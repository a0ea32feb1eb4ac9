/**
 * Reads the warm-start files when a node starts.
 *
 * @module
 */

import { isSystemError, unlessMissing, type Clock, type Logger } from '@rollcall/runtime'
import type { StoredInstance } from '../record/record.ts'
import { HORIZON_MS, QUIET_MS } from '../constants.ts'
import type { KeptMemory } from '../loading/memory.ts'
import { InstanceDecoder, NO_SNAPSHOT, type FileHeader } from './codec.ts'
import { removeOthers, setAside, unlistedFile } from './files.ts'
import { JournaledChanges, readJournal, type JournalSource } from './journaled.ts'
import { addLaterFacts, decodeLaterFacts } from './sidecar.ts'
import { DamagedFileError, readLines, readTable, type StoredTable } from './reader.ts'

/** The folder of the files must exist. */
export interface ReadOptions extends JournalSource {
  /** The node's id. */
  readonly node: string
  readonly clock: Pick<Clock, 'wallMs'>
  readonly log: Logger
  /** Returns the memory that a journal of this size may take beside the snapshot's instances. */
  readonly journalRoom?: (fileBytes: number, instances: readonly StoredInstance[]) => number
}

/** The instances on disk: a snapshot, and the changes after it. */
export interface StoredState {
  /** The header of the snapshot, or `NO_SNAPSHOT` if there is no usable snapshot. */
  readonly snapshot: FileHeader
  /** The stamp number after which the next process of the node must start. */
  readonly clock: number
  readonly memory: KeptMemory
  /** Includes tombstones and hidden instances. */
  readonly instances: readonly StoredInstance[]
  readonly journaled: JournaledChanges
}

/**
 * Reads the snapshot and its journal. Renames a damaged file and logs a warning. Removes the files
 * of an unfinished write, and the journals of other snapshots. Returns undefined when `signal`
 * aborts, and rejects only when the folder cannot be used.
 */
export async function readWarmStart(
  options: ReadOptions,
  signal: AbortSignal,
): Promise<StoredState | undefined> {
  const { files } = options
  const reading = { ...options, signal }
  await files.disk.remove(files.unfinished)
  await files.disk.remove(files.unfinishedFacts)
  const table = await readSnapshot(reading)
  const snapshot = table?.header ?? NO_SNAPSHOT
  const unlisted = table ? await readUnlisted(reading, snapshot) : []
  const instances = [...(table?.instances ?? []), ...unlisted]
  const journaled = await readChanges(reading, snapshot, instances)
  if (signal.aborted) return undefined
  // The read of a partition repeats an earlier read.
  if (!options.partition) logRead(options, table, journaled)
  await removeOthers(files, snapshot.clock)
  const clock = Math.max(table?.clock ?? 0, journaled.clock)
  // An earlier release saved no memory, so assume that it dropped every record at its horizon.
  const assumed = {
    forgottenMs: Math.max(0, snapshot.writtenAt - HORIZON_MS + QUIET_MS),
    peerCount: 0,
  }
  const memory = journaled.memory ?? snapshot.memory ?? assumed
  return { snapshot, clock, memory, instances, journaled }
}

function logRead(
  { node, log }: ReadOptions,
  table: StoredTable | undefined,
  { size, isDamaged }: JournaledChanges,
): void {
  if (table) {
    const { node: writtenBy, writtenAt } = table.header
    if (writtenBy !== node) log.info({ writtenBy }, 'another node wrote the warm-start file')
    log.info({ count: table.instances.length, writtenAt }, 'read the warm-start file')
  }
  if (size > 0) log.info({ changed: size }, 'read the changes since the warm-start file')
  if (isDamaged) log.warn({}, 'skipped damaged lines in the journal of instances; check the disk')
}

type Reading = ReadOptions & { readonly signal: AbortSignal }

async function readSnapshot(reading: Reading): Promise<StoredTable | undefined> {
  const { files, partition, clock, log, signal } = reading
  try {
    const stored = await readTable(files.file, signal, { disk: files.disk, partition })
    if (!stored) return undefined
    const warning = 'cannot read the facts of newer releases; ignored them'
    const facts = await readIfUsable(reading, files.laterFacts, {
      decode: decodeLaterFacts,
      warning,
    })
    return facts ? { ...stored, instances: addLaterFacts(stored.instances, facts) } : stored
  } catch (error) {
    if (isSystemError(error) && error.code === 'ENOENT') return undefined
    if (!(error instanceof DamagedFileError) && !isSystemError(error)) throw error
    const keptAs = await setAside(files, clock.wallMs())
    const message = 'cannot use the warm-start file; renamed it, and started without instances'
    log.warn({ reason: error.message, keptAs }, message)
    return undefined
  }
}

async function readUnlisted(
  reading: Reading,
  { clock }: FileHeader,
): Promise<readonly StoredInstance[]> {
  const decoder = new InstanceDecoder()
  const decode = (line: string): StoredInstance | undefined => decoder.decodeChange(line)
  const warning = 'cannot read the ended instances; ignored them'
  return (
    (await readIfUsable(reading, unlistedFile(reading.files, clock), { decode, warning })) ?? []
  )
}

async function readChanges(
  reading: Reading,
  snapshot: FileHeader,
  instances: readonly StoredInstance[],
): Promise<JournaledChanges> {
  const { journalRoom, log, signal } = reading
  const roomFor = (fileBytes: number): number => journalRoom?.(fileBytes, instances) ?? Infinity
  try {
    return await readJournal({ ...reading, roomFor }, snapshot, signal)
  } catch (error) {
    if (!isSystemError(error)) throw error
    log.warn({ reason: error.message }, 'cannot read the journal of instances; ignored it')
    return new JournaledChanges(snapshot)
  }
}

/**
 * Reads the lines of an optional file. Resolves to undefined if the file is missing, and also,
 * after a warning, if it is damaged or unreadable.
 */
async function readIfUsable<T>(
  { files: { disk }, partition, log, signal }: Reading,
  path: string,
  { decode, warning }: { decode: (line: string) => T | undefined; warning: string },
): Promise<readonly T[] | undefined> {
  try {
    return (await unlessMissing(readLines(path, decode, { disk, partition, signal })))?.lines
  } catch (error) {
    if (!(error instanceof DamagedFileError) && !isSystemError(error)) throw error
    log.warn({ reason: error.message }, warning)
    return undefined
  }
}
