import { statfsSync } from 'node:fs'

const MIB = 1_024 * 1_024
/** The reserved space, as a share of the size of the disk. */
const RESERVED_SHARE = 0.1
const RESERVED_MIN_BYTES = 4 * MIB
const RESERVED_MAX_BYTES = 64 * MIB

export interface DiskSpace {
  readonly freeBytes: number
  /** Space that a restore leaves free for commits, the table of instances and other programs. */
  readonly reservedBytes: number
}

/** Returns the free space on the disk of a folder; infinite if the system does not report it. */
export function diskSpace(folder: string): DiskSpace {
  try {
    const { bavail, blocks, bsize } = statfsSync(folder)
    return { freeBytes: bavail * bsize, reservedBytes: reservedOf(blocks * bsize) }
  } catch {
    return { freeBytes: Number.POSITIVE_INFINITY, reservedBytes: 0 }
  }
}

/** Returns a tenth of a small disk, and 64 MiB at most. */
export function reservedOf(diskBytes: number): number {
  const share = Math.floor(diskBytes * RESERVED_SHARE)
  return Math.min(RESERVED_MAX_BYTES, Math.max(RESERVED_MIN_BYTES, share))
}
