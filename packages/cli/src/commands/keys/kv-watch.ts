/**
 * `rollcall kv watch`: prints the existing keys, then each change, until interrupted.
 *
 * @module
 */

import type { Command } from 'commander'
import type { KvPutEvent, KvWatchEvent } from '@rollcall/client'
import { invalidArgument, present } from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { numberOption } from '../../options/numbers.ts'
import { valueText, withBase64 } from './value-text.ts'

interface Flags extends ClientFlags {
  readonly prefix?: string
  readonly from?: number
}

export function addKvWatch(kv: Command, context: CommandContext): void {
  const command = kv
    .command('watch')
    .description('print a key, or all keys with a prefix, then each change, until interrupted')
    .argument('[key]', 'only this key, which need not exist')
    .option('--prefix <PREFIX>', 'only keys that start with PREFIX')
    .addOption(numberOption('--from <REVISION>', 'only changes after this revision'))
  withClientOptions(command).action(async (key: string | undefined, flags: Flags) => {
    if (key === '' || (key !== undefined && flags.prefix !== undefined)) {
      throw invalidArgument('Name one key, or use --prefix without a key.')
    }
    await using connection = await connect(flags, context)
    using lifetime = context.openLifetime()
    const { prefix, from } = flags
    const query = { ...present({ key, prefix, from }), signal: lifetime.signal }
    for await (const event of connection.client.kv.watch(query)) {
      connection.print(jsonOf(event), () => eventLines(event))
    }
  })
}

/** The first character of a line is `=` for an existing key, `+` for a put and `-` for a delete. */
function eventLines(event: KvWatchEvent): readonly string[] {
  if (event.kind === 'resync') return [`* starting over (${event.reason})`]
  if (event.kind === 'snapshot') {
    const lines = event.entries.map((entry) => `= ${putText(entry)}`)
    return event.more ? lines : [...lines, `* all at revision ${event.revision}`]
  }
  const { revision, puts, deletes } = event
  return [
    ...puts.map((put) => `+ ${putText(put)}`),
    ...deletes.map((key) => `- ${key} ${revision}`),
  ]
}

function putText({ key, value, modRevision, lease }: KvPutEvent): string {
  const ends = lease === undefined ? '' : ` lease ${lease}`
  return `${key} ${modRevision} ${valueText(value)}${ends}`
}

function jsonOf(event: KvWatchEvent): object {
  if (event.kind === 'resync') return event
  if (event.kind === 'change') return { ...event, puts: event.puts.map(withBase64) }
  return { ...event, entries: event.entries.map(withBase64) }
}
