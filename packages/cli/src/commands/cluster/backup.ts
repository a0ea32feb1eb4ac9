/**
 * `rollcall backup`: saves the catalog to a file or to standard output.
 *
 * @module
 */

import type { Command } from 'commander'
import type { BackupDownload } from '@rollcall/client'
import {
  byteText,
  countText,
  invalidArgument,
  RegistryError,
  STALE_BACKUP,
} from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { openCall, type Call } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { unlessInterrupted } from '../../errors.ts'
import { openOutput, outputPath, type OutputFile } from '../../io/output-file.ts'

const PRINT_EVERY_MS = 2_000
const NOT_WRITTEN = 'no file was written'

export function addBackup(program: Command, context: CommandContext): void {
  const command = program
    .command('backup')
    .description('write a backup of the whole catalog')
    .argument(
      '[file]',
      'a file, which is replaced only once the backup is complete, or a pipe; `-` or default: standard output',
    )
  withClientOptions(command).action(async (path: string | undefined, flags: ClientFlags) => {
    if (path === undefined && context.io.isTerminal) {
      throw invalidArgument('Name a file, or pipe the output to another program.')
    }
    const file = outputPath(path)
    if (file === undefined && flags.json) {
      context.warn('--json does not change a backup on standard output, only errors.')
    }
    await using call = await openCall(flags, context)
    using lifetime = context.openLifetime()
    const { signal } = lifetime
    // Open the output before the download starts. A wrong path then fails early, and the node does
    // not have to wait until a pipe has a reader.
    await using output =
      file === undefined
        ? undefined
        : await unlessInterrupted(signal, interrupted(NOT_WRITTEN), () =>
            openOutput(file, { signal }),
          )
    const result = output?.isAtomic ? NOT_WRITTEN : 'the output is not a complete backup'
    await unlessInterrupted(signal, interrupted(result), async () => {
      const download = await call.client.backups.read({ signal, mayBeStale: true })
      if (download.isStale) context.warn(STALE_BACKUP)
      if (output) return await save(call, download, output)
      // The reader may receive part of a backup before an error; the exit code shows that it is incomplete.
      for await (const chunk of download.chunks) await context.io.bytes(chunk)
    })
  })
}

function interrupted(result: string): RegistryError {
  return new RegistryError('unavailable', `The backup was interrupted; ${result}.`)
}

async function save(call: Call, download: BackupDownload, file: OutputFile): Promise<void> {
  const { path } = file
  let bytes = 0
  let printedMs = systemClock.monotonicMs()
  for await (const chunk of download.chunks) {
    await file.write(chunk)
    bytes += chunk.length
    const nowMs = systemClock.monotonicMs()
    if (call.json || nowMs - printedMs < PRINT_EVERY_MS) continue
    printedMs = nowMs
    call.io.err(`${byteText(bytes)} so far`)
  }
  await file.finish()
  const { revision, count = 0 } = { ...download.whole(), revision: download.revision }
  const stale = download.isStale ? { isStale: true } : {}
  call.print(
    { file: path, revision, count, bytes, ...stale },
    `Saved ${countText(count, 'record')} as of revision ${revision} to ${path}, ${byteText(bytes)}.`,
  )
}
