/**
 * `rollcall cancel`: removes an instance from its service.
 *
 * @module
 */

import type { Command } from 'commander'
import { shownName, storedName } from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { warnIfLast } from './last-instance.ts'
import { withSuggestion } from './similar-names.ts'

const HELP = `
A client that still runs registers its instance again at its next renewal. To keep traffic away
from such an instance, use "rollcall drain". A persistent instance does not come back.`

export function addCancel(program: Command, context: CommandContext): void {
  const command = program
    .command('cancel')
    .alias('deregister')
    .description('remove an instance from its service')
    .argument('<service>', '', storedName)
    .argument('<id>', '', storedName)
    .addHelpText('after', HELP)
  withClientOptions(command).action(async (service: string, id: string, flags: ClientFlags) => {
    await using connection = await connect(flags, context)
    await connection.client
      .cancel({ service, id })
      .catch(withSuggestion(connection, { service, id }))
    connection.print(
      { cancelled: { service, id } },
      `Cancelled ${shownName(service)} ${shownName(id)}.`,
    )
    await warnIfLast(connection, service, context)
  })
}
