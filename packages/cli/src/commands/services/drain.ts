/**
 * `rollcall drain` and `undrain`: take an instance out of traffic, and put it back.
 *
 * @module
 */

import type { Command } from 'commander'
import { storedName, withShownNames, type Instance } from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { warnIfLast } from './last-instance.ts'
import { withSuggestion } from './similar-names.ts'

const HELP = `
The instance stays listed with the status out_of_service, so clients send it no new requests. It
stays drained when it registers again or restarts with the same id, until "rollcall undrain".
For a member of a worker group, use "rollcall group drain".`

const KINDS = {
  drain: { description: 'take an instance out of traffic', statusOverride: 'out_of_service' },
  undrain: { description: 'give a drained instance its own status again', statusOverride: null },
} as const

export function addDrain(program: Command, context: CommandContext): void {
  addKind(program, 'drain', context).addHelpText('after', HELP)
  addKind(program, 'undrain', context)
}

function addKind(program: Command, kind: keyof typeof KINDS, context: CommandContext): Command {
  const { description, statusOverride } = KINDS[kind]
  const command = program
    .command(kind)
    .description(description)
    .argument('<service>', '', storedName)
    .argument('<id>', '', storedName)
  return withClientOptions(command).action(
    async (service: string, id: string, flags: ClientFlags) => {
      await using connection = await connect(flags, context)
      const instance = await connection.client
        .patch({ service, id }, { statusOverride })
        .catch(withSuggestion(connection, { service, id }))
      connection.print(instance, withShownNames(sentence(instance)))
      if (kind === 'drain') await warnIfLast(connection, service, context)
    },
  )
}

function sentence({ service, id, env, zone, status, statusOverride }: Instance): string {
  const state = statusOverride === undefined ? 'not drained' : 'drained'
  return `${service} ${id} in ${env}/${zone} is ${state}; its status is ${status}.`
}
