/**
 * `rollcall backup`: saves the catalog to a file or to standard output.
 *
 * @module
 */

import type { Command } from 'commander'
import type { BackupDownload } from '@rollcall/client'
import { RegistryError, invalidArgument, STALE_BACKUP } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { openCall, type Call } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { unlessInterrupted } from '../../errors.ts'
import { filePath } from '../../io/input-file.ts'
import { byteText } from '../../io/output.ts'
import { WholeFile } from '../../io/whole-file.ts'

const PRINT_EVERY_MS = 2_000

export function addBackup(program: Command, context: CommandContext): void {
  const command = program
    .command('backup')
    .description('save the whole catalog')
    .argument('[file]', 'created once the backup is complete; default, and `-`: standard output')
  withClientOptions(command).action(async (path: string | undefined, flags: ClientFlags) => {
    if (path === undefined && context.io.isTerminal) {
      throw invalidArgument('Name a file, or pipe the output to another program.')
    }
    const file = filePath(path)
    if (file === undefined && flags.json) {
      context.warn('--json does not change a backup on standard output, only errors.')
    }
    await using call = await openCall(flags, context)
    using lifetime = context.openLifetime()
    const { signal } = lifetime
    const result =
      file === undefined ? 'the output is not a complete backup' : 'no file was written'
    const interrupted = new RegistryError('unavailable', `The backup was interrupted; ${result}.`)
    await unlessInterrupted(signal, interrupted, async () => {
      const download = await call.client.backups.read({ signal, mayBeStale: true })
      if (download.isStale) context.warn(STALE_BACKUP)
      if (file !== undefined) return await save(call, download, file)
      // The reader may receive part of a backup before an error; the exit code shows that it is incomplete.
      for await (const chunk of download.chunks) await context.io.bytes(chunk)
    })
  })
}

async function save(call: Call, download: BackupDownload, path: string): Promise<void> {
  await using file = await WholeFile.open(path)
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
    `Saved ${count} keys as of revision ${revision} to ${path}, ${byteText(bytes)}.`,
  )
}
