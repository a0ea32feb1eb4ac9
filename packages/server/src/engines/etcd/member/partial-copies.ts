/**
 * The temporary files into which etcd receives the leader's database. No metric shows their size.
 *
 * @module
 */

import { readdir, rm, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { FILES } from './etcd-arguments.ts'

/** Returns the size of the partial copy in the folder of a member; undefined if there is none. */
export async function partialCopyBytes(folder: string): Promise<number | undefined> {
  const [file] = await partialCopies(folder)
  if (file === undefined) return undefined
  // etcd renames the file when it is complete.
  return (await stat(file).catch(() => undefined))?.size
}

/** Removes the files that a killed etcd has left. etcd neither continues nor removes them. */
export async function removePartialCopies(folder: string): Promise<void> {
  const files = await partialCopies(folder)
  // If the folder is not writable, etcd reports that at its start.
  await Promise.allSettled(files.map((file) => rm(file)))
}

async function partialCopies(folder: string): Promise<readonly string[]> {
  const parent = dirname(join(folder, FILES.database))
  const names = await readdir(parent).catch(() => [])
  return names.filter((name) => /^tmp\d+$/.test(name)).map((name) => join(parent, name))
}
