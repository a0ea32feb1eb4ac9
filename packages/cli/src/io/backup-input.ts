/**
 * Opens the backup that `rollcall restore` sends: a file, a pipe, or standard input.
 *
 * The command may send a backup several times: for its preview, and again if a node fails. A pipe can
 * be read only once, so its content is first copied to a temporary file.
 *
 * @module
 */

import { randomUUID } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { open, rm, stat, type FileHandle } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { RestoreFile } from '@rollcall/client'
import { invalidArgument } from '@rollcall/protocol'
import { orUnreadable, orUnwritable } from '@rollcall/runtime/user-files'
import type { Context } from '../context.ts'

export interface BackupInput extends RestoreFile, AsyncDisposable {}

const GZIP = Buffer.from([0x1f, 0x8b])
const FORMAT = 'rollcall-backup'
const CHUNK_BYTES = 65_536

/** `-` means standard input. Throws `RegistryError` if the backup cannot be read or copied. */
export async function openBackupInput(
  path: string,
  { openInput, confirm }: Pick<Context, 'openInput' | 'confirm'>,
): Promise<BackupInput> {
  if (path === '-' && confirm !== undefined) {
    throw invalidArgument('Standard input is a terminal. Name a file, or pipe a backup to "-".')
  }
  return await orUnreadable(path, async () => {
    const isFile = path !== '-' && (await stat(path)).isFile()
    const file = isFile
      ? await open(path, 'r')
      : await copyOf(() => (path === '-' ? openInput() : createReadStream(path)))
    return {
      open: () => chunksOf(file, path),
      bytes: (await file.stat()).size,
      gzip: isGzip(await readAt(file, 0)),
      [Symbol.asyncDispose]: () => file.close(),
    }
  })
}

/**
 * Copies the input to a temporary file. The file is unlinked at once, so that not even a killed
 * command leaves it behind.
 */
async function copyOf(openSource: () => AsyncIterable<Uint8Array>): Promise<FileHandle> {
  const name = `a temporary copy of the backup in ${tmpdir()}, the folder of TMPDIR`
  const path = join(tmpdir(), `rollcall-restore-${randomUUID()}`)
  const copy = await orUnwritable(name, () => open(path, 'wx+', 0o600))
  try {
    await rm(path)
    let bytes = 0
    for await (const chunk of openSource()) {
      await orUnwritable(name, () => copy.writeFile(chunk))
      const isStartComplete = bytes < CHUNK_BYTES && bytes + chunk.length >= CHUNK_BYTES
      bytes += chunk.length
      // Input that is not a backup may be endless. Its start is enough for the node to explain what
      // is wrong.
      if (isStartComplete && !mayBeBackup(await readAt(copy, 0))) break
    }
    return copy
  } catch (error) {
    await copy.close()
    throw error
  }
}

async function* chunksOf(file: FileHandle, path: string): AsyncGenerator<Uint8Array> {
  let position = 0
  const next = (): Promise<Buffer> => orUnreadable(path, () => readAt(file, position))
  for (let chunk = await next(); chunk.length > 0; chunk = await next()) {
    position += chunk.length
    yield chunk
  }
}

async function readAt(file: FileHandle, position: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(CHUNK_BYTES), position })
  return buffer.subarray(0, bytesRead)
}

function mayBeBackup(start: Buffer): boolean {
  return isGzip(start) || start.includes(FORMAT)
}

function isGzip(start: Buffer): boolean {
  return start.subarray(0, GZIP.length).equals(GZIP)
}
