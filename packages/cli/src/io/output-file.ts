/**
 * Writes the files of all commands. A regular file is replaced atomically, also behind a symbolic
 * link. A pipe or a device is written directly. Links, pipes and devices are never replaced.
 *
 * @module
 */

import { fstatSync, statSync, type Stats } from 'node:fs'
import { lstat, readlink, stat } from 'node:fs/promises'
import { dirname, isAbsolute, sep } from 'node:path'
import { tryOr, unlessMissing } from '@rollcall/runtime'
import { orUnwritable } from '@rollcall/runtime/user-files'
import type { Io } from '../context.ts'
import { DirectFile } from './direct-file.ts'
import { filePath } from './input-file.ts'
import { isSameFile, WholeFile } from './whole-file.ts'

/** An open file. Its methods throw `RegistryError` with the cause and advice. */
export interface OutputFile extends AsyncDisposable {
  readonly path: string
  /** Whether the path keeps its earlier content until `finish`. False for a pipe or a device. */
  readonly isAtomic: boolean
  readonly write: (bytes: Uint8Array) => Promise<void>
  readonly finish: () => Promise<void>
}

export interface OutputOptions {
  /** Gives the new file the owner and mode of the old file. By default, only this user may read it. */
  readonly keepsAccess?: boolean
  /** Ends the wait for the reader of a pipe. */
  readonly signal?: AbortSignal
}

const STDOUT = 1

/**
 * Returns the path to write, or undefined if `file` means standard output: `-`, or a name for it such
 * as `/dev/stdout`. The command must then not print its summary, which would end up in the data.
 */
export function outputPath(file: string | undefined): string | undefined {
  const path = filePath(file)
  if (path === undefined) return undefined
  const isStdout = tryOr(false, () => {
    const stdout = fstatSync(STDOUT)
    // Windows has no inode numbers for pipes and devices.
    return stdout.ino !== 0 && isSameFile(statSync(path), stdout)
  })
  return isStdout ? undefined : path
}

/** Opens a path for writing. Disposing of the result before `finish` leaves a regular file as it was. */
export async function openOutput(path: string, options: OutputOptions = {}): Promise<OutputFile> {
  const file = await orUnwritable(path, () => openByKind(path, options))
  return {
    path,
    isAtomic: file instanceof WholeFile,
    write: (bytes) => orUnwritable(path, () => file.write(bytes)),
    finish: () => orUnwritable(path, () => file.finish()),
    [Symbol.asyncDispose]: () => orUnwritable(path, () => file[Symbol.asyncDispose]()),
  }
}

/** Writes texts to a path, or to standard output if the path is undefined. */
export async function writeOutput(
  parts: readonly string[],
  path: string | undefined,
  io: Pick<Io, 'bytes'>,
): Promise<void> {
  await using file = path === undefined ? undefined : await openOutput(path)
  for (const part of parts) await (file?.write ?? io.bytes)(Buffer.from(part))
  await file?.finish()
}

async function openByKind(
  path: string,
  { keepsAccess = false, signal }: OutputOptions,
): Promise<WholeFile | DirectFile> {
  // The kernel follows the links first, so it refuses loops, and links of other users in /tmp.
  const found = await unlessMissing(stat(path))
  if (found && !found.isFile()) return await DirectFile.open(path, found, signal)
  const [target, entry] = await followLinks(path)
  // A link in /dev/fd can lead to a file without a name, which cannot be replaced.
  if (found && !entry) return await DirectFile.open(path, found, signal)
  return await WholeFile.open(target, keepsAccess ? found : undefined)
}

/** Returns the last path of a chain of links, and its file. Unlike `realpath`, it accepts a dangling link. */
async function followLinks(path: string): Promise<[path: string, entry: Stats | undefined]> {
  const entry = await unlessMissing(lstat(path))
  if (entry?.isSymbolicLink() !== true) return [path, entry]
  const next = await readlink(path)
  // `join` would remove a `..` together with the folder before it, which is wrong if that is a link.
  return await followLinks(isAbsolute(next) ? next : `${dirname(path)}${sep}${next}`)
}
