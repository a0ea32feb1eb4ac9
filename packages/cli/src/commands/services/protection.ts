/**
 * `rollcall protection`: ends, forbids or allows the protection of a service. Also exports the
 * sentence with which other commands describe a protected service.
 *
 * @module
 */

import { Argument, type Command } from 'commander'
import {
  countText,
  PROTECTION_ACTIONS,
  shownName,
  storedName,
  type Protected,
  type ProtectionAction,
} from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { timeText } from '../../io/output.ts'
import { withSuggestion } from './similar-names.ts'

const HELP = `
When the heartbeats of many instances stop at once, a network fault is more likely than a failure of
all these instances. Protection then keeps the instances listed for a limited time. End the
protection if they are really gone.`

export function addProtection(program: Command, context: CommandContext): void {
  const command = program
    .command('protection')
    .description('end the protection of a service now, or forbid or allow it from now on')
    .argument('<service>', '', storedName)
    .addArgument(new Argument('<action>').choices(PROTECTION_ACTIONS))
    .addHelpText('after', HELP)
  setAction(command, context, async (call: Call, service: string, action: ProtectionAction) => {
    const answer = await call.client
      .protect(service, action)
      .catch(withSuggestion(call, { service }))
    const may = answer.forbidden ? 'forbidden' : 'allowed'
    call.print(
      answer,
      `Protection of ${shownName(service)} is ${may}. ${protectedText(answer.protected) ?? 'It keeps no instance now.'}`,
    )
  })
}

export const PROTECTION_REASONS: Readonly<Record<NonNullable<Protected>['reason'], string>> = {
  mass_lapse: 'many were not renewed at once',
  node_mass_lapse: 'many of one node were not renewed at once',
  isolated: 'this node is cut off',
}

/** Returns undefined if the service is not protected. */
export function protectedText(given: Protected): string | undefined {
  if (given === null) return undefined
  const { reason, since, held, endsAt } = given
  const times = `since ${timeText(since)}, until ${timeText(endsAt)} at the latest`
  const kept = countText(held, 'instance')
  return `Protection keeps ${kept} without heartbeats listed, because ${PROTECTION_REASONS[reason]}: ${times}.`
}
