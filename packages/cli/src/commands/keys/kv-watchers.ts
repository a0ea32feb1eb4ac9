/**
 * `rollcall kv watchers`: whether the last change of a key has reached the clients that watch it.
 *
 * @module
 */

import type { Command } from 'commander'
import { arrivalText, countText, present, type KeyWatchers } from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { tableLines, withUsed } from '../../io/output.ts'
import {
  callerRow,
  caveatLines,
  HEADINGS,
  omitted,
  withLimit,
  type LimitFlags,
} from '../services/caller-lines.ts'

type WatchersFlags = LimitFlags & { readonly all?: true }

export function addKvWatchers(kv: Command, context: CommandContext): void {
  const command = kv
    .command('watchers')
    .description('show whether the last change of a key has reached the clients that watch it')
    .argument('<key>')
    .option('--all', 'also list the clients that have stopped watching in the last day')
  setAction(withLimit(command), context, async (call: Call<WatchersFlags>, key: string) => {
    const answer = await call.client.kv.watchers(key, present({ limit: call.flags.limit }))
    call.print(answer, () => watcherLines(answer, call))
  })
}

function* watcherLines(answer: KeyWatchers, { flags, io }: Call<WatchersFlags>): Iterable<string> {
  const { watchers, total, arrival } = answer
  const hiddenCount = flags.all ? 0 : total - (arrival?.running ?? total)
  const shown = watchers.filter(({ running }) => flags.all ?? running !== false)
  const rows = shown.map(({ prefix, current, running, ...one }) => [
    ...callerRow(one, undefined),
    prefix === undefined ? 'this key' : `prefix ${JSON.stringify(prefix)}`,
    current === undefined ? '-' : current ? 'current' : 'EARLIER',
    running === false ? 'stopped' : '-',
  ])
  yield total === 0 ? 'No watcher of this key is known.' : arrivalText(answer)
  if (rows.length > 0) {
    const table = withUsed([...HEADINGS, 'WATCHES', 'SENT'], ['STATE'], rows)
    yield* ['', ...tableLines(...table, io), ...omitted(total - hiddenCount - rows.length)]
  }
  if (hiddenCount > 0) {
    const clients = countText(hiddenCount, 'client')
    yield* ['', `Not counted: ${clients} that stopped watching in the last day; see --all.`]
  }
  yield* caveatLines(answer)
}
