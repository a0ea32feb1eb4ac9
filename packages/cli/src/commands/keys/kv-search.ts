/**
 * `rollcall kv search`: finds a text in the values of keys.
 *
 * @module
 */

import type { Command } from 'commander'
import type { ListedKey } from '@rollcall/client'
import { present, RegistryError } from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { jsonLine, plainCell } from '../../io/output.ts'
import { freshnessOf, withFreshness, type FreshnessFlags } from '../../options/freshness.ts'

interface Flags extends ClientFlags, FreshnessFlags {
  readonly prefix?: string
}

export function addKvSearch(kv: Command, context: CommandContext): void {
  const command = kv
    .command('search')
    .description('find a text in the values of keys, and print up to 5 lines of each')
    .argument('<text>', 'in any letter case; no pattern')
    .option('--prefix <PREFIX>', 'only keys that start with PREFIX')
  withClientOptions(withFreshness(command)).action(async (text: string, flags: Flags) => {
    await using connection = await connect(flags, context)
    const query = { ...freshnessOf(flags), ...present({ prefix: flags.prefix }), keysOnly: true }
    const entries: ListedKey[] = []
    for await (const entry of connection.client.kv.every({ ...query, valueContains: text })) {
      entries.push(entry)
      if (connection.json) continue
      for (const { line, text: shown } of entry.lines ?? [])
        context.io.out(plainCell(`${entry.key}:${line}: ${shown}`))
    }
    if (connection.json) context.io.out(jsonLine({ entries }))
    else if (entries.length === 0) {
      const message = `No value that you may read contains ${JSON.stringify(text)}.`
      throw new RegistryError('key_not_found', message)
    }
  })
}
