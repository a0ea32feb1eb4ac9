/**
 * `rollcall kv search`: finds a text in the values of keys.
 *
 * @module
 */

import type { Command } from 'commander'
import type { ListedKey } from '@rollcall/client'
import { present, RegistryError } from '@rollcall/protocol'
import { setRead, type Read } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { jsonLine, plainCell } from '../../io/output.ts'

interface Flags {
  readonly prefix?: string
}

export function addKvSearch(kv: Command, context: CommandContext): void {
  const command = kv
    .command('search')
    .description(
      'search the values of keys for a text, and print up to 5 matching lines for each key',
    )
    .argument('<text>', 'literal text, not a pattern; case-insensitive')
    .option('--prefix <PREFIX>', 'only keys that start with PREFIX')
  setRead(command, context, async (read: Read<Flags>, text: string) => {
    const query = { ...read.freshness, ...present({ prefix: read.flags.prefix }), keysOnly: true }
    const entries: ListedKey[] = []
    for await (const entry of read.client.kv.every({ ...query, valueContains: text })) {
      entries.push(entry)
      if (read.json) continue
      for (const { line, text: shown } of entry.lines ?? [])
        read.io.out(plainCell(`${entry.key}:${line}: ${shown}`))
    }
    if (read.json) read.io.out(jsonLine({ entries }))
    else if (entries.length === 0) {
      const message = `No value that you may read contains ${JSON.stringify(text)}.`
      throw new RegistryError('key_not_found', message)
    }
  })
}
