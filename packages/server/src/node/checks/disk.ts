/**
 * Checks the disk of the data folder.
 *
 * @module
 */

import { statfs } from 'node:fs/promises'
import { isSystemError } from '@rollcall/runtime'

export type DiskFacts = { readonly folder: string } & (
  | {
      /** The free space that is available to this user. */
      readonly freeBytes: number
      readonly sizeBytes: number
      /** The number by which Linux identifies the file system. */
      readonly type: number
    }
  /** The code of the system error. */
  | { readonly problem: string }
)

/** The node replaces files as a whole, so it needs free space for a second copy. */
const FREE_BYTES = 1_024 ** 3
const FREE_SHARE = 0.1

/** File systems on which locks and memory maps do not work reliably between machines. */
const NETWORK_TYPES: ReadonlyMap<number, string> = new Map([
  [0x6969, 'NFS'],
  [0x517b, 'SMB'],
  [0xff534d42, 'SMB'],
  [0xfe534d42, 'SMB'],
  [0x00c36400, 'Ceph'],
  [0x5346414f, 'AFS'],
])

/** File systems that keep their files only in memory. */
const MEMORY_TYPES: ReadonlyMap<number, string> = new Map([
  [0x01021994, 'tmpfs'],
  [0x858458f6, 'ramfs'],
])

export async function readDisk(folder: string): Promise<DiskFacts> {
  try {
    const { type, bsize, blocks, bavail } = await statfs(folder)
    return { folder, type, freeBytes: bavail * bsize, sizeBytes: blocks * bsize }
  } catch (error) {
    if (!isSystemError(error)) throw error
    return { folder, problem: error.code ?? error.message }
  }
}

export function diskRisks(disk: DiskFacts): string[] {
  const { folder } = disk
  if ('problem' in disk) {
    return [
      `The data folder "${folder}" cannot be read (${disk.problem}); check the path with "rollcall config print", and its permissions.`,
    ]
  }
  const { freeBytes, sizeBytes, type } = disk
  const risks: string[] = []
  if (freeBytes < FREE_BYTES && freeBytes < sizeBytes * FREE_SHARE) {
    const free = Math.floor(freeBytes / 1_024 ** 2)
    risks.push(
      `The disk of the data folder "${folder}" has only ${free} MiB left; free some space, or stop the node and move the folder to a larger disk.`,
    )
  }
  const network = NETWORK_TYPES.get(type)
  if (network !== undefined) {
    risks.push(
      `The data folder "${folder}" is on a network disk (${network}), which can damage the catalog; stop the node, and move the folder to a local disk.`,
    )
  }
  return risks
}

/** Reports a data folder in memory. That may be intended, as for a trial, so it is not a risk. */
export function diskNotes(disk: DiskFacts): string[] {
  // Some systems report the number with a sign.
  const name = 'problem' in disk ? undefined : MEMORY_TYPES.get(disk.type >>> 0)
  if (name === undefined) return []
  return [
    `The data folder "${disk.folder}" is in memory (${name}), so a reboot deletes it; to keep its data, stop the node, copy the folder to a disk, and set --data to the copy.`,
  ]
}
