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
import { removeOthers, setAside, unlistedFile, type WarmStartFiles } from './files.ts'
import { JournaledChanges, readJournal } from './journaled.ts'
import { addLaterFacts, decodeLaterFacts } from './later-facts.ts'
import { DamagedFileError, readLines, readTable, type StoredTable } from './reader.ts'

export interface ReadOptions {
  /** The paths of the files. Their folder must exist. */
  readonly files: WarmStartFiles
  /** The node's id. */
  readonly node: string
  readonly clock: Pick<Clock, 'wallMs'>
  readonly log: Logger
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
  const journaled = await readChanges(reading, snapshot)
  if (signal.aborted) return undefined
  await removeOthers(files, snapshot.clock)
  const clock = Math.max(table?.clock ?? 0, journaled.clock)
  // An earlier release saved no memory, so assume that it dropped every record at its horizon.
  const assumed = {
    forgottenMs: Math.max(0, snapshot.writtenAt - HORIZON_MS + QUIET_MS),
    peerCount: 0,
  }
  const memory = journaled.memory ?? snapshot.memory ?? assumed
  return {
    snapshot,
    clock,
    memory,
    instances: [...(table?.instances ?? []), ...unlisted],
    journaled,
  }
}

type Reading = ReadOptions & { readonly signal: AbortSignal }

async function readSnapshot(reading: Reading): Promise<StoredTable | undefined> {
  const { files, node, clock, log, signal } = reading
  try {
    const stored = await readTable(files.file, signal, files.disk)
    if (!stored) return undefined
    const { header, instances } = stored
    if (header.node !== node) {
      log.info({ writtenBy: header.node }, 'another node wrote the warm-start file')
    }
    const { writtenAt } = header
    log.info({ count: instances.length, writtenAt }, 'read the warm-start file')
    const warning = 'cannot read the facts of newer releases; ignored them'
    const facts = await readIfUsable(reading, files.laterFacts, {
      decode: decodeLaterFacts,
      warning,
    })
    return facts ? { ...stored, instances: addLaterFacts(instances, facts) } : stored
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
  { files, log, signal }: Reading,
  snapshot: FileHeader,
): Promise<JournaledChanges> {
  try {
    const journaled = await readJournal(files, snapshot, signal)
    const { size } = journaled
    if (size > 0) log.info({ changed: size }, 'read the changes since the warm-start file')
    if (journaled.isDamaged)
      log.warn({}, 'skipped damaged lines in the journal of instances; check the disk')
    return journaled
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
  { files: { disk }, log, signal }: Reading,
  path: string,
  { decode, warning }: { decode: (line: string) => T | undefined; warning: string },
): Promise<readonly T[] | undefined> {
  try {
    return (await unlessMissing(readLines(path, decode, { disk, signal })))?.lines
  } catch (error) {
    if (!(error instanceof DamagedFileError) && !isSystemError(error)) throw error
    log.warn({ reason: error.message }, warning)
    return undefined
  }
}
