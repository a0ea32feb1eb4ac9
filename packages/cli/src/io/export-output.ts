/**
 * Writes the result of a command that exports.
 *
 * @module
 */

import { stat } from 'node:fs/promises'
import { invalidArgument } from '@rollcall/protocol'
import type { CommandContext } from '../context.ts'
import { WholeFile } from './whole-file.ts'

/** A file appears only when it is complete. */
export async function writeExport(
  parts: readonly string[],
  path: string | undefined,
  { io }: CommandContext,
): Promise<void> {
  if (path === undefined) {
    for (const part of parts) await io.bytes(Buffer.from(part))
    return
  }
  // The rename would replace a device or a pipe.
  const existing = await stat(path).catch(() => undefined)
  if (existing?.isFile() === false) {
    throw invalidArgument(`"${path}" is not a regular file. Name a file, or omit --file.`)
  }
  await using file = await WholeFile.open(path)
  for (const part of parts) await file.write(Buffer.from(part))
  await file.finish()
}
