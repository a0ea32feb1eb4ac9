/**
 * Claims a file that only one server may own. Several servers may try at once, so this relies on
 * atomic file system operations: a hard link, or on Windows, macOS and the BSDs an exclusive open,
 * which the system releases when a server crashes.
 *
 * @module
 */

import { link, rename, rm, constants, open, type FileHandle } from 'node:fs/promises'
import { unlessMissing, unlessRefused } from '@rollcall/runtime'

export interface NameClaim {
  /** A file of this process on the same file system. It is hard-linked to `name`. */
  readonly ours: string
  readonly name: string
  /** Whether a running server owns this file; false if the file does not exist. */
  readonly isHeld: (path: string) => Promise<boolean>
}

/**
 * Claims the name, replacing the file of a server that has exited. Returns false if a running
 * server owns the name.
 */
export async function claimName({ ours, name, isHeld }: NameClaim): Promise<boolean> {
  const stale = `${ours}.stale`
  while (!(await linked(ours, name))) {
    if (await isHeld(name)) return false
    await unlessMissing(rename(name, stale))
    // Another server may have claimed the name in between. Then the renamed file is that server's
    // new file, and must be put back.
    if (await isHeld(stale)) await linked(stale, name)
    await rm(stale, { force: true })
  }
  return true
}

/** Returns false when the target exists. */
async function linked(from: string, to: string): Promise<boolean> {
  const linking = link(from, to).then(() => true)
  return (await unlessRefused(linking, ['EEXIST'])) ?? false
}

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
  return await unlessRefused(open(path, flags, 0o600), ['EBUSY', 'EAGAIN'])
}
