/**
 * `rollcall members recover`: continues the catalog with one node, and waits until that has worked.
 *
 * @module
 */

import type { RollcallClient } from '@rollcall/client'
import { RegistryError } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import type { Command } from 'commander'
import { connect, withClientOptions, type ClientFlags } from '../client-options.ts'
import type { CommandContext } from '../context.ts'

const CONSEQUENCES = [
  'This makes the node that answers the only member of the catalog. Use it only if a majority of the members is lost for good.',
  'Writes that this node has not received are gone, and all locks and leaderships end. Start every node that still has its data first: the command then names the one with the newest writes.',
  'To continue, add --force.',
]
/** The node copies its whole catalog. */
const RECOVERS_WITHIN_MS = 300_000
const ASK_EVERY_MS = 250

export function addRecover(list: Command, context: CommandContext): void {
  const recover = list
    .command('recover')
    .description('continue the catalog with one node after a majority of its members is lost')
    .option('--force', 'do it; without this option, the command only prints the consequences')
  withClientOptions(recover).action(async (flags: ClientFlags & { readonly force?: true }) => {
    if (flags.force !== true) throw new RegistryError('invalid_argument', CONSEQUENCES.join('\n'))
    await using connection = await connect(flags, context)
    await connection.client.recoverCatalog()
    await untilWritable(connection.client)
    const done = 'The catalog accepts writes again. Other nodes join it when they run.'
    connection.print({ recovering: true }, done)
  })
}

async function untilWritable(client: Pick<RollcallClient, 'cluster'>): Promise<void> {
  const untilMs = systemClock.monotonicMs() + RECOVERS_WITHIN_MS
  for (;;) {
    const { state, member } = (await client.cluster()).catalog ?? {}
    if (state === 'ok' && (member?.state ?? 'running') === 'running') return
    if (systemClock.monotonicMs() > untilMs) {
      const reason = member?.reason ?? 'See the log of the node.'
      throw new RegistryError('unavailable', `The recovery has not ended yet. ${reason}`)
    }
    await systemClock.sleep(ASK_EVERY_MS, new AbortController().signal)
  }
}
