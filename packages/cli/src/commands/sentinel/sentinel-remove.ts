/**
 * `rollcall sentinel remove`: removes machines that are gone from the list of an application.
 *
 * @module
 */

import type { Command } from 'commander'
import { countText, invalidArgument, RegistryError, shellWord, shownName } from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { ifOlder } from '../../errors.ts'
import { demandKnown } from './sentinel-delivery.ts'

interface Flags {
  readonly unhealthy?: true
}

const HELP = `
The stored rules stay. A machine that still runs returns with its next heartbeat. To remove dead
machines automatically, set sentinel.removeAfterMs in the configuration of the nodes.`

const OLDER = 'This node cannot remove machines with this command. Upgrade it to 0.6.0 or later.'

export function addSentinelRemove(sentinel: Command, context: CommandContext): void {
  const command = sentinel
    .command('remove')
    .description('remove one machine of an application from the list, or all that are dead')
    .argument('<app>')
    .argument('[machine]', 'IP:PORT, as `sentinel get` shows it')
    .option('--unhealthy', 'remove all machines that send no heartbeats')
    .addHelpText('after', HELP)
  setAction(command, context, async (call: Call<Flags>, app: string, machine?: string) => {
    if ((machine === undefined) === (call.flags.unhealthy === undefined)) {
      throw invalidArgument('Name one machine as IP:PORT, or give --unhealthy, but not both.')
    }
    await (machine === undefined ? removeUnhealthy(call, app) : removeOne(call, app, machine))
  })
}

async function removeOne({ client, print }: Call, app: string, machine: string): Promise<void> {
  const answer = await client.sentinel
    .removeMachine(app, machine)
    .catch(ifOlder('precondition_failed', OLDER))
  const name = shownName(answer.app)
  if (answer.removed.length === 0) {
    const message = `The application "${name}" has no machine "${machine}". To see the IP:PORT of each machine, run: rollcall sentinel get ${shellWord(name)}`
    throw new RegistryError('instance_not_found', message)
  }
  print(
    answer,
    `Removed ${machine} from ${name}. If it still runs, its next heartbeat adds it again.`,
  )
}

async function removeUnhealthy({ client, print }: Call, app: string): Promise<void> {
  const answer = await client.sentinel
    .removeUnhealthy(app)
    .catch(ifOlder('precondition_failed', OLDER))
  const { length } = answer.removed
  // A mistyped name must not look like an application without dead machines.
  if (length === 0) demandKnown(await client.sentinel.get(app))
  print(answer, `Removed ${countText(length, 'unhealthy machine')} from ${shownName(answer.app)}.`)
}
