/**
 * Opens the file: checks the folder, takes ownership, and reads the state.
 *
 * @module
 */

import { join, resolve } from 'node:path'
import { RegistryError } from '@rollcall/protocol/errors'
import type { Clock } from '@rollcall/runtime'
import { checkFolder, foreign } from './file-check.ts'
import { SpaceReserve } from './space-reserve.ts'
import { firstState, FORMAT, type StoredState } from './state.ts'
import { Store } from './store.ts'

/**
 * The space needed to write the owner record. The record is small, but writing it copies some
 * pages.
 */
export const OWNER_BYTES = 64 * 1_024

// The folders that this process has open. LMDB's locks belong to the process, so if the process
// opened a file twice, closing one handle would damage the file.
const openHere = new Set<string>()

export interface OpenedStore {
  readonly folder: string
  readonly store: Store
  readonly reserve: SpaceReserve
  readonly state: StoredState
}

export interface OpenOptions {
  readonly io: Clock
  /** The revision of a new catalog. */
  readonly startRevision: number
}

/** Throws `unavailable` if the folder is not usable, and does not change it. */
export async function openFolder(path: string, options: OpenOptions): Promise<OpenedStore> {
  const folder = resolve(path)
  if (openHere.has(folder)) throw inUse(folder, process.pid)
  openHere.add(folder)
  try {
    return await openChecked(folder, options)
  } catch (error) {
    openHere.delete(folder)
    if (error instanceof RegistryError || !isSystemError(error)) throw error
    const message = `The folder "${folder}" is not usable (${error.message}); make it writable, and free some space on its disk.`
    throw new RegistryError('unavailable', message, { details: { folder }, cause: error })
  }
}

/** Call this after the store is closed. */
export function forgetFolder(folder: string): void {
  openHere.delete(folder)
}

async function openChecked(
  folder: string,
  { io, startRevision }: OpenOptions,
): Promise<OpenedStore> {
  const file = join(folder, 'data.mdb')
  const isNew = await checkFolder(folder, io)
  const store = Store.open(folder, { isNew })
  if (!store) throw foreign(file)
  try {
    const state = store.state() ?? firstState(startRevision)
    if (state === 'unreadable' || state.format !== FORMAT) throw foreign(file)
    const reserve = new SpaceReserve(folder, store)
    // On a full disk the owner record cannot be written, so the data folder's lock has to suffice.
    const canWrite = isNew || (await reserve.provide(OWNER_BYTES, true))
    const holder = canWrite ? store.takeOwnership() : store.livingOwner()
    if (holder) throw inUse(folder, holder.pid)
    return { folder, store, reserve, state }
  } catch (error) {
    await store.close()
    throw error
  }
}

function inUse(folder: string, pid: number): RegistryError {
  const who = pid === process.pid ? 'This process' : `Another process (${pid})`
  const message = `${who} already uses the catalog in "${folder}"; stop it, or choose another folder with --data.`
  return new RegistryError('unavailable', message, { details: { folder, pid } })
}

/** An error of the operating system, or of LMDB, whose codes are numbers. */
function isSystemError(error: unknown): error is Error {
  return error instanceof Error && ('syscall' in error || 'code' in error)
}
