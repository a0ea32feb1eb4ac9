/**
 * `rollcall kv export`: writes keys in the format of `consul kv export`.
 *
 * @module
 */

import type { Command } from 'commander'
import { exportKeys } from '@rollcall/inventory/keys'
import { countText, present } from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { writeExport } from '../../io/export-output.ts'
import { filePath } from '../../io/input-file.ts'
import { freshnessOf, withFreshness, type FreshnessFlags } from '../../options/freshness.ts'

interface Flags extends ClientFlags, FreshnessFlags {
  readonly file?: string
}

export function addKvExport(kv: Command, context: CommandContext): void {
  const command = kv
    .command('export')
    .description('write keys as JSON, in the format of "consul kv export"')
    .argument('[prefix]', 'only keys that start with it')
    .option('--file <FILE>', 'created once the export is complete; default: standard output')
    .addHelpText(
      'after',
      '\nKeys with a lease are omitted, since an import would make them permanent.',
    )
  withClientOptions(withFreshness(command)).action((prefix: string | undefined, flags: Flags) =>
    runExport(prefix, flags, context),
  )
}

async function runExport(
  prefix: string | undefined,
  flags: Flags,
  context: CommandContext,
): Promise<void> {
  await using connection = await connect(flags, context)
  const query = { ...freshnessOf(flags), ...present({ prefix }) }
  const { parts, count } = await exportKeys(connection.client, query, context.warn)
  const file = filePath(flags.file)
  await writeExport(parts, file, context)
  if (file === undefined) return
  connection.print({ file, count }, `Saved ${countText(count, 'key')} to ${file}.`)
}
