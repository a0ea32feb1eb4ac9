/**
 * Ensures that there is space for the next write. LMDB must not write to a full disk, because the
 * failure can crash the process. So when little space is left, the engine extends the data file
 * before the write, and rejects the write if that fails.
 *
 * A file next to the catalog holds a few MiB in reserve for deletes. Deletes need free pages too,
 * because LMDB copies a page before changing it.
 *
 * @module
 */

import { randomFill } from 'node:crypto'
import { statSync, truncateSync } from 'node:fs'
import { appendFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { diskSpace } from '../../catalog/engine/disk-space.ts'
import type { Store, StoreWrite } from './store.ts'

const fillRandomly = promisify(randomFill)

const RESERVE_MAX_BYTES = 4 * 1_024 * 1_024
/**
 * The reserve takes at most this share of the space that a restore leaves free. On a small disk,
 * that space is a tenth of the disk.
 */
const RESERVE_SHARE = 0.25
/** The reserve is written in parts, since its buffer would stay in the memory of an idle node. */
const PART_BYTES = 256 * 1_024
const PAGE_BYTES = 4_096
/** The space for copies of the upper pages of all tables, and for the list of free pages. */
const OVERHEAD_BYTES = 128 * 1_024
/**
 * The maximum size of the copied pages. Large transactions write to adjacent keys, which share
 * pages.
 */
const COPIED_MAX_BYTES = 2 * 1_024 * 1_024
/** A page holds only two of the longest keys, so their tree is deep, and a write copies each level. */
const KEY_BYTES_PER_LEVEL = 128
/** A key is stored in its leaf and may be in a branch, and both pages may be half empty. */
const KEY_COPIES = 4

export class SpaceReserve {
  readonly #folder: string
  readonly #data: string
  readonly #reserve: string
  readonly #store: Store

  constructor(folder: string, store: Store) {
    this.#folder = folder
    this.#data = join(folder, 'data.mdb')
    this.#reserve = join(folder, 'reserve')
    this.#store = store
  }

  /**
   * Prepares a write that adds up to `bytes` to the file. Returns false if the disk is too full.
   * Deletes may use the reserve.
   */
  async provide(bytes: number, isFreeing: boolean): Promise<boolean> {
    const { freeBytes, reservedBytes } = diskSpace(this.#folder)
    if (freeBytes >= reservedBytes + bytes) return true
    const full = fullReserveOf(reservedBytes)
    const { unusedBytes, insideBytes } = this.#store.freeSpace(sizeOf(this.#data))
    const left = freeBytes + unusedBytes + sizeOf(this.#reserve)
    const needed = isFreeing ? Math.min(bytes, full) : bytes
    // Free pages inside the file are not always usable, so half of the reserve must be left.
    const kept = insideBytes >= 2 * bytes ? full / 2 : full
    // Without a reserve, a delete may still find enough free pages.
    if (left < needed + (isFreeing ? 0 : kept)) return isFreeing && insideBytes >= 2 * bytes
    return await this.#extend(needed - unusedBytes, freeBytes)
  }

  /** Creates the reserve, or extends it, when there is enough space on the disk. */
  async refill(): Promise<void> {
    const { freeBytes, reservedBytes } = diskSpace(this.#folder)
    const missing = fullReserveOf(reservedBytes) - sizeOf(this.#reserve)
    if (missing > 0 && freeBytes >= reservedBytes + missing) await append(this.#reserve, missing)
  }

  /** Extends the data file. Takes the space from the reserve if the disk has too little. */
  async #extend(bytes: number, freeBytes: number): Promise<boolean> {
    if (bytes <= 0) return true
    const lacking = bytes + PAGE_BYTES - freeBytes
    const reserved = sizeOf(this.#reserve)
    if (lacking > 0 && reserved > 0) truncateSync(this.#reserve, Math.max(0, reserved - lacking))
    return await append(this.#data, bytes)
  }
}

/** How much a transaction can add to the file if it finds no free pages. */
export function growthOf(writes: readonly StoreWrite[]): number {
  let copiedPages = 0
  let addedBytes = 0
  for (const { key, value } of writes) {
    copiedPages += Math.ceil(key.length / KEY_BYTES_PER_LEVEL)
    if (value) addedBytes += 2 * value.length + KEY_COPIES * key.length
  }
  return OVERHEAD_BYTES + Math.min(copiedPages * PAGE_BYTES, COPIED_MAX_BYTES) + addedBytes
}

function fullReserveOf(reservedBytes: number): number {
  return Math.min(RESERVE_MAX_BYTES, Math.floor(reservedBytes * RESERVE_SHARE))
}

function sizeOf(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0
}

/** Returns false if the disk is full. */
async function append(file: string, bytes: number): Promise<boolean> {
  try {
    const part = Buffer.allocUnsafe(Math.min(bytes, PART_BYTES))
    for (let left = bytes; left > 0; left -= part.length) {
      // Write random bytes, because a compressing file system would not allocate space for zeros.
      await fillRandomly(part)
      await appendFile(file, part.subarray(0, left), { mode: 0o600 })
    }
    return true
  } catch {
    return false
  }
}
