/**
 * `rollcall kv export`: writes keys in the format of `consul kv export`.
 *
 * @module
 */

import type { Command } from 'commander'
import type { ListedKey } from '@rollcall/client'
import { countText, present } from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { readSettled, writeExport } from '../../io/export-output.ts'
import { filePath } from '../../io/input-file.ts'
import { freshnessOf, withFreshness, type FreshnessFlags } from '../../options/freshness.ts'
import { keyFileParts } from './key-file.ts'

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
  const leased = new Set<string>()
  const found = await readSettled<ListedKey>(
    {
      read: async (page) => {
        const { entries, next } = await connection.client.kv.list({ ...query, ...page })
        for (const { key, lease } of entries) if (lease !== undefined) leased.add(key)
        return { items: entries.filter(({ lease }) => lease === undefined), next }
      },
      versionOf: ({ key, modRevision }) => `${modRevision} ${key}`,
    },
    context.warn,
  )
  const [example] = leased
  if (example !== undefined) {
    context.warn(
      `Omitted ${countText(leased.size, 'key')} with a lease, such as ${JSON.stringify(example)}.`,
    )
  }
  const file = filePath(flags.file)
  const keys = found.map((entry) => ({ value: new Uint8Array(), ...entry }))
  await writeExport(keyFileParts(keys), file, context)
  if (file === undefined) return
  const count = keys.length
  connection.print({ file, count }, `Saved ${countText(count, 'key')} to ${file}.`)
}
