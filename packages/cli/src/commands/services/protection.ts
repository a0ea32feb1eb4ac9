/**
 * `rollcall protection`: ends, forbids or allows the protection of a service.
 *
 * @module
 */

import { Argument, type Command } from 'commander'
import {
  PROTECTION_ACTIONS,
  shownName,
  storedName,
  type ProtectionAction,
} from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { protectedText } from './protected-text.ts'
import { withSuggestion } from './similar-names.ts'

const HELP = `
When the heartbeats of many instances stop at once, the network is a likelier cause than the
instances. Protection then keeps them listed for a limited time. End it if they are really gone.`

export function addProtection(program: Command, context: CommandContext): void {
  const command = program
    .command('protection')
    .description('end the protection of a service now, or forbid or allow it from now on')
    .argument('<service>', '', storedName)
    .addArgument(new Argument('<action>').choices(PROTECTION_ACTIONS))
    .addHelpText('after', HELP)
  withClientOptions(command).action(
    async (service: string, action: ProtectionAction, flags: ClientFlags) => {
      await using connection = await connect(flags, context)
      const answer = await connection.client
        .protect(service, action)
        .catch(withSuggestion(connection, { service }))
      const may = answer.forbidden ? 'forbidden' : 'allowed'
      connection.print(
        answer,
        `Protection of ${shownName(service)} is ${may}. ${protectedText(answer.protected) ?? 'It keeps no instance now.'}`,
      )
    },
  )
}
