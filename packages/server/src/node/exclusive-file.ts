/**
 * A file that only one process can have open, on the systems that offer this: Windows, macOS and
 * the BSDs. The system closes the file of a crashed server.
 *
 * @module
 */

import { constants, open, type FileHandle } from 'node:fs/promises'
import { unless } from './claim-name.ts'

/** `O_EXLOCK | O_NONBLOCK`. Node.js passes the flags for locks on, but does not export them. */
const OF_BSD = 0x20 | 0x4
const EXCLUSIVE: Partial<Record<NodeJS.Platform, number>> = {
  win32: 0x10_00_00_00,
  darwin: OF_BSD,
  freebsd: OF_BSD,
  openbsd: OF_BSD,
}

export const HAS_EXCLUSIVE_FILES: boolean = process.platform in EXCLUSIVE

/** Creates the file if it is missing. Returns undefined if another process has it open. */
export async function openExclusively(path: string): Promise<FileHandle | undefined> {
  const flags = constants.O_RDWR | constants.O_CREAT | (EXCLUSIVE[process.platform] ?? 0)
  return await unless(['EBUSY', 'EAGAIN'], undefined, () => open(path, flags, 0o600))
}
