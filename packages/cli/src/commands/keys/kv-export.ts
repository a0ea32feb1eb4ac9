/**
 * `rollcall kv export`: writes keys in the format of `consul kv export`.
 *
 * @module
 */

import type { Command } from 'commander'
import { exportKeys } from '@rollcall/inventory/keys'
import { countText, present } from '@rollcall/protocol'
import { setRead, type Read } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { outputPath, writeOutput } from '../../io/output-file.ts'

interface Flags {
  readonly file?: string
}

export function addKvExport(kv: Command, context: CommandContext): void {
  const command = kv
    .command('export')
    .description('write keys as JSON, in the format of "consul kv export"')
    .argument('[prefix]', 'only keys that start with this prefix')
    .option(
      '--file <FILE>',
      'write to this file, which is created once the export is complete; default: standard output',
    )
    .addHelpText(
      'after',
      '\nKeys with a lease are omitted, since an import would make them permanent.',
    )
  setRead(command, context, async (read: Read<Flags>, prefix: string | undefined) => {
    const query = { ...read.freshness, ...present({ prefix }) }
    const { parts, count } = await exportKeys(read.client, query, read.warn)
    const file = outputPath(read.flags.file)
    await writeOutput(parts, file, context.io)
    if (file === undefined) return
    read.print({ file, count }, `Saved ${countText(count, 'key')} to ${file}.`)
  })
}
