/**
 * Checks the file before LMDB opens it. LMDB maps the file into memory without checking it: LMDB
 * would overwrite a file that is not a catalog, and reading a truncated file would crash the
 * process.
 *
 * @module
 */

import {
  closeSync,
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  writeSync,
} from 'node:fs'
import { join } from 'node:path'
import { RegistryError } from '@rollcall/protocol/errors'
import { tryOr, type Clock } from '@rollcall/runtime'
import { isWhole } from './page-walk.ts'

/** Offsets in a meta page of LMDB's second data format, on a little-endian machine. */
const META = {
  flags: 18,
  magic: 24,
  version: 28,
  pageSize: 48,
  freeRoot: 88,
  mainRoot: 136,
  transaction: 152,
  bootId: 160,
}
const META_BYTES = 168
const IS_META = 0x08
const MAGIC = 0xbe_ef_c0_de
const DATA_VERSION = 2
const PAGE_MIN = 512
const PAGE_MAX = 65_536
/** Size of LMDB's lock file for 126 readers. */
const LOCK_BYTES = 8_272
/** Offset of the number of the last transaction in the lock file. */
const LOCK_TRANSACTION = 8

/**
 * Creates the folder, accessible only to this user, or checks its content if it exists. Returns
 * whether the data file is new. Throws `unavailable`.
 */
export async function checkFolder(folder: string, io: Clock): Promise<boolean> {
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  const file = join(folder, 'data.mdb')
  const lockFile = join(folder, 'lock.mdb')
  // The lock file of a removed catalog must not make the new one look damaged.
  if (!existsSync(file)) rmSync(lockFile, { force: true })
  const lock = openSync(lockFile, 'a+', 0o600)
  let wasUsed = false
  try {
    reserveLock(lock)
    wasUsed = hasTransactions(lock)
  } finally {
    closeSync(lock)
  }
  const fd = openSync(file, 'a+', 0o600)
  try {
    const { size } = fstatSync(fd)
    if (size === 0 && wasUsed) throw emptied(file)
    if (size === 0) return true
    await checkData(file, fd, io)
    return false
  } finally {
    closeSync(fd)
  }
}

async function checkData(file: string, fd: number, io: Clock): Promise<void> {
  const first = readMeta(fd, 0)
  const pageSize = checkMeta(file, first)
  const second = readMeta(fd, pageSize)
  if (checkMeta(file, second) !== pageSize) throw foreign(file)
  const isSecond = transactionOf(second) > transactionOf(first)
  const newest = isSecond ? second : first
  const pages = { fd, pageSize, sizeBytes: fstatSync(fd).size }
  if (await isWhole(pages, rootsOf(newest), io)) return
  // After a crash of the machine, LMDB returns to the last state that was flushed to disk.
  const isOfThisBoot = newest.readBigInt64LE(META.bootId) === bootId()
  const flushed = readMeta(fd, pageSize / 2)
  if (isOfThisBoot || flushed.length < META_BYTES) throw torn(file)
  if (!(await isWhole(pages, rootsOf(flushed), io))) throw torn(file)
}

export function foreign(file: string): RegistryError {
  // The advice is cautious, since the file may be intact, and newer than every backup.
  const what =
    'is not a catalog that this version can read. If another version of Rollcall wrote it, start that version. Otherwise it is damaged or belongs to another program'
  return refusal(file, 'foreign_file', what)
}

function torn(file: string): RegistryError {
  return refusal(file, 'torn_file', 'is damaged: parts of it are missing')
}

function emptied(file: string): RegistryError {
  return refusal(file, 'torn_file', 'is damaged: it is empty, but contained a catalog')
}

function refusal(file: string, reason: string, what: string): RegistryError {
  const message = `The file "${file}" ${what}; move it away and restore a backup, or choose another folder with --data.`
  return new RegistryError('unavailable', message, { details: { file, reason } })
}

/** Validates a meta page, and returns the page size. */
function checkMeta(file: string, meta: Buffer): number {
  if (meta.length < META_BYTES) throw torn(file)
  const pageSize = meta.readUInt32LE(META.pageSize)
  const isOurs =
    (meta.readUInt16LE(META.flags) & IS_META) !== 0 &&
    meta.readUInt32LE(META.magic) === MAGIC &&
    (meta.readUInt32LE(META.version) & 0xff_ff) === DATA_VERSION &&
    pageSize >= PAGE_MIN &&
    pageSize <= PAGE_MAX
  if (!isOurs) throw foreign(file)
  return pageSize
}

function transactionOf(meta: Buffer): bigint {
  return meta.readBigUInt64LE(META.transaction)
}

function rootsOf(meta: Buffer): bigint[] {
  return [meta.readBigUInt64LE(META.freeRoot), meta.readBigUInt64LE(META.mainRoot)]
}

/** Returns the first digits of the kernel's boot id, which is the part that LMDB uses. */
function bootId(): bigint | undefined {
  return tryOr(undefined, () => {
    const [digits] = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').split('-')
    return BigInt(`0x${digits}`)
  })
}

function readMeta(fd: number, at: number): Buffer {
  const bytes = Buffer.alloc(META_BYTES)
  return bytes.subarray(0, readSync(fd, bytes, 0, META_BYTES, at))
}

/** Whether LMDB has committed to the data file that belongs to this lock file. */
function hasTransactions(lock: number): boolean {
  const bytes = Buffer.alloc(8)
  readSync(lock, bytes, 0, bytes.length, LOCK_TRANSACTION)
  return bytes.readBigUInt64LE() > 0n
}

/**
 * LMDB writes to its lock file through a memory map. On a full disk, a hole in the file would crash
 * the process.
 */
function reserveLock(fd: number): void {
  const { size } = fstatSync(fd)
  if (size < LOCK_BYTES) writeSync(fd, Buffer.alloc(LOCK_BYTES - size), 0, undefined, size)
}
