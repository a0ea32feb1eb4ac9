/**
 * Detects network file systems. LMDB must not be used on them: their memory maps and locks do not
 * work between machines, so its data can get damaged.
 *
 * @module
 */

import { statfsSync } from 'node:fs'
import { tryOr } from './errors.ts'

/** The names of network file systems, by the type number that Linux reports. */
const NAMES: ReadonlyMap<number, string> = new Map([
  [0x69_69, 'NFS'],
  [0x51_7b, 'SMB'],
  [0xff_53_4d_42, 'CIFS'],
  [0xfe_53_4d_42, 'SMB2'],
  [0x53_46_41_4f, 'AFS'],
  [0x6b_41_46_53, 'AFS'],
  [0x00_c3_64_00, 'CephFS'],
  [0x0b_d0_0b_d0, 'Lustre'],
  [0x01_02_19_97, '9P'],
])

/** Returns the name of the network file system that contains a folder; undefined for other disks. */
export function networkDiskOf(folder: string, typeOf = typeOfDisk): string | undefined {
  // Some systems report the number with a sign.
  return NAMES.get(typeOf(folder) >>> 0)
}

function typeOfDisk(folder: string): number {
  return tryOr(0, () => (process.platform === 'linux' ? statfsSync(folder).type : 0))
}
