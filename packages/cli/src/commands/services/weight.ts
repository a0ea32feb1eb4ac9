/**
 * `rollcall weight`: shows or sets the weight of an instance, or resets it to the weight that its
 * client registered.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  hasCode,
  invalidArgument,
  isRegistryError,
  LIMITS,
  sharesOf,
  shareText,
  storedName,
  withShownNames,
  type Instance,
  type ServiceView,
} from '@rollcall/protocol'
import { openCall, type Call } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { warnIfLast } from './drain.ts'
import { withSuggestion } from './similar-names.ts'

type Flags = ClientFlags & { readonly reset?: true }

const HELP = `
Clients divide their requests among instances by weight. A weight may be fractional, such as 0.1,
and applies as long as the instance's process runs. An instance with the weight 0 gets traffic only
if no other instance is up. Some clients ignore weights; the command warns if such clients have
looked up the service. "rollcall drain" stops the traffic from all clients.`

const NOTHING_TO_RESET =
  ' The node knows of no weight that an operator has set for it, so nothing changes.'

export function addWeight(program: Command, context: CommandContext): void {
  const command = program
    .command('weight')
    .description('show or set the weight of an instance')
    .argument('<service>', '', storedName)
    .argument('<id>', '', storedName)
    .argument('[weight]', '', parseWeight)
    .option('--reset', 'go back to the weight that the instance registered with')
    .addHelpText('after', HELP)
  withClientOptions(command).action(async (service: string, id: string, ...rest: unknown[]) => {
    const [weight, flags] = rest as [number | undefined, Flags]
    if (weight !== undefined && flags.reset)
      throw invalidArgument('Give either a weight or --reset, not both.')
    await using call = await openCall(flags, context)
    const { client } = call
    const before = await client
      .instance({ service, id })
      .catch(withSuggestion(call, { service, id }))
    const field = Number.isInteger(weight) ? 'weight' : 'exactWeight'
    const patch = flags.reset ? { resetWeight: true } : { [field]: weight }
    const isIdle = flags.reset ? before.clientValues?.weight === undefined : weight === undefined
    const idle = flags.reset && isIdle ? NOTHING_TO_RESET : ''
    const instance = isIdle
      ? before
      : await client.patch(before, patch).catch(withFractionAdvice(weight))
    const view = await client.service(service, { env: instance.env })
    call.print(instance, withShownNames(sentences(instance, view) + idle))
    if (weight === 0) await warnIfLast(call, service)
    await warnIfIgnored(call, instance)
  })
}

/**
 * Warns if consumers of the service ignore the weight. Errors from the node are ignored, because
 * the command itself has already succeeded.
 */
async function warnIfIgnored({ client, warn }: Call, instance: Instance): Promise<void> {
  const { env, service, zone, id } = instance
  try {
    const { weightWarning } = await client.explain({ env, service, zone, id })
    if (weightWarning !== undefined) warn(withShownNames(weightWarning))
  } catch (error) {
    if (!isRegistryError(error)) throw error
  }
}

function parseWeight(text: string): number {
  if (/^\d*\.?\d+$/.test(text) && Number(text) <= LIMITS.weightMax) return Number(text)
  throw invalidArgument(`The weight must be a number from 0 to ${LIMITS.weightMax}, not "${text}".`)
}

function withFractionAdvice(weight: number | undefined): (error: unknown) => never {
  return (error) => {
    if (Number.isInteger(weight ?? 0) || !hasCode(error, 'invalid_argument')) throw error
    throw invalidArgument('This node accepts only whole weights. Upgrade it to use a fraction.')
  }
}

function sentences(instance: Instance, view: ServiceView | undefined): string {
  const { service, id, env, zone, clientValues, exactWeight = instance.weight } = instance
  const own = clientValues?.weight
  const origin = own === undefined ? '' : `, set by an operator; its client has ${own}`
  const others = view?.instances.filter((one) => one.id !== id || one.zone !== zone) ?? []
  const [share = 0] = sharesOf([instance, ...others], view?.sites)
  return `${service} ${id} in ${env}/${zone} has the weight ${exactWeight}${origin}. It gets ${shareText(share)} of the traffic.`
}
