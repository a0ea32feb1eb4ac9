/**
 * `rollcall backup`: saves the catalog to a file or to standard output.
 *
 * @module
 */

import type { Command } from 'commander'
import type { BackupDownload } from '@rollcall/client'
import { RegistryError, invalidArgument, STALE_BACKUP } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import {
  connect,
  withClientOptions,
  type ClientFlags,
  type Connection,
} from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { unlessInterrupted } from '../../errors.ts'
import { byteText } from '../../io/output.ts'
import { WholeFile } from '../../io/whole-file.ts'

const PRINT_EVERY_MS = 2_000
const OUTPUT = '-'

export function addBackup(program: Command, context: CommandContext): void {
  const command = program
    .command('backup')
    .description('save the whole catalog')
    .argument('[file]', 'created once the backup is complete; default, and `-`: standard output')
  withClientOptions(command).action(async (path: string | undefined, flags: ClientFlags) => {
    if (path === undefined && context.io.isTerminal) {
      throw invalidArgument('Name a file, or pipe the output to another program.')
    }
    if (path === undefined || path === OUTPUT) await toOutput(flags, context)
    else await toFile(path, flags, context)
  })
}

/** The reader may receive part of a backup before an error; the exit code shows that it is incomplete. */
async function toOutput(flags: ClientFlags, context: CommandContext): Promise<void> {
  if (flags.json) context.warn('--json does not change a backup on standard output, only errors.')
  await using connection = await connect(flags, context)
  using lifetime = context.openLifetime()
  const { signal } = lifetime
  await unlessInterrupted(signal, interrupted('the output is not a complete backup'), async () => {
    const download = await begin(connection, { context, signal })
    for await (const chunk of download.chunks) await context.io.bytes(chunk)
  })
}

async function toFile(path: string, flags: ClientFlags, context: CommandContext): Promise<void> {
  await using connection = await connect(flags, context)
  using lifetime = context.openLifetime()
  const { signal } = lifetime
  await unlessInterrupted(signal, interrupted('no file was written'), () =>
    save(path, connection, { context, signal }),
  )
}

interface Saving {
  readonly context: CommandContext
  readonly signal: AbortSignal
}

async function begin({ client }: Connection, { context, signal }: Saving): Promise<BackupDownload> {
  const download = await client.backups.read({ signal, mayBeStale: true })
  if (download.isStale) context.warn(STALE_BACKUP)
  return download
}

async function save(path: string, connection: Connection, saving: Saving): Promise<void> {
  const { err } = saving.context.io
  const download = await begin(connection, saving)
  await using file = await WholeFile.open(path)
  let bytes = 0
  let printedMs = systemClock.monotonicMs()
  for await (const chunk of download.chunks) {
    await file.write(chunk)
    bytes += chunk.length
    const nowMs = systemClock.monotonicMs()
    if (connection.json || nowMs - printedMs < PRINT_EVERY_MS) continue
    printedMs = nowMs
    err(`${byteText(bytes)} so far`)
  }
  await file.finish()
  const { revision, count = 0 } = { ...download.whole(), revision: download.revision }
  const stale = download.isStale ? { isStale: true } : {}
  connection.print(
    { file: path, revision, count, bytes, ...stale },
    `Saved ${count} keys as of revision ${revision} to ${path}, ${byteText(bytes)}.`,
  )
}

function interrupted(result: string): RegistryError {
  return new RegistryError('unavailable', `The backup was interrupted; ${result}.`)
}
