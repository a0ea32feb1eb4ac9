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
  LISTED_CALLERS_MAX,
  multipliedWeight,
  RegistryError,
  scaleWarningOf,
  sharesOf,
  shareText,
  storedName,
  withShownNames,
  type Instance,
  type PatchBody,
  type ServiceView,
  type WeightChange,
} from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { openCall, type Call } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { ifAnswered } from '../../errors.ts'
import { warnIfLast } from './drain.ts'
import { withSuggestion } from './similar-names.ts'
import { sendWeightPatches } from './weight-patches.ts'

type Flags = ClientFlags & { readonly reset?: true; readonly factor?: number; readonly yes?: true }

const HELP = `
Clients divide their requests among instances by weight. A weight may be fractional, such as 0.1,
and applies as long as the instance's process runs. An instance with the weight 0 gets traffic at
most if no other instance is up. Some clients ignore weights, such as Dubbo, and Spring by default. The
share that the command prints does not apply to them, and it warns if such clients may use the
service. "rollcall drain" stops the traffic from all clients.

Spring and APISIX read the metadata "weight", which may be on a different scale, such as 100 for an
instance with the weight 1. The command then shows the effect on each scale before it changes
anything. --factor keeps the two scales in proportion.`

const NOTHING_TO_RESET =
  ' The node knows of no weight that an operator has set for it, so nothing changes.'

export function addWeight(program: Command, context: CommandContext): void {
  const command = program
    .command('weight')
    .description('show or set the weight of an instance')
    .argument('<service>', '', storedName)
    .argument('<id>', '', storedName)
    .argument('[weight]', '', (text) => parseNumber('weight', text))
    .option(
      '--factor <NUMBER>',
      'multiply the current weight, and the metadata "weight", by this number',
      (text) => parseNumber('factor', text),
    )
    .option('--reset', 'go back to the weight that the instance registered with')
    .option(
      '--yes',
      'in a terminal, do not ask before a change that raises the weight for some clients and lowers it for others',
    )
    .addHelpText('after', HELP)
  withClientOptions(command).action(async (service: string, id: string, ...rest: unknown[]) => {
    const [weight, flags] = rest as [number | undefined, Flags]
    if (weight !== undefined && flags.reset)
      throw invalidArgument('Give either a weight or --reset, not both.')
    if (flags.factor !== undefined && (weight !== undefined || flags.reset))
      throw invalidArgument('Give --factor without a weight and without --reset.')
    await using call = await openCall(flags, context)
    const { client } = call
    const before = await client
      .instance({ service, id })
      .catch(withSuggestion(call, { service, id }))
    const change = changeOf(before, weight, flags)
    const canReset = before.clientValues?.weight !== undefined
    const idle = flags.reset && !canReset ? NOTHING_TO_RESET : ''
    let instance = before
    if (change) instance = await applyChange(call, before, change)
    else if (flags.reset && canReset) instance = await client.patch(before, { resetWeight: true })
    const view = await client.service(service, { env: instance.env })
    call.print(instance, withShownNames(sentences(instance, view) + idle))
    if (change?.weight === 0) await warnIfLast(call, service)
    await warnIfIgnored(call, { env: instance.env, service, zone: instance.zone, id })
  })
}

function changeOf(
  instance: Instance,
  weight: number | undefined,
  { factor }: Flags,
): WeightChange | undefined {
  if (factor !== undefined) return multipliedWeight(instance, factor)
  return weight === undefined ? undefined : { weight }
}

async function applyChange(
  call: Call<Flags>,
  before: Instance,
  change: WeightChange,
): Promise<Instance> {
  await warnOfScales(call, before, change)
  const send = (patch: PatchBody): Promise<Instance> =>
    call.client.patch(before, patch).catch(withFractionAdvice(change.weight))
  return sendWeightPatches({ send, warn: call.warn, clock: systemClock }, change)
}

/**
 * Warns if clients count the weight on different scales. If the change has opposite effects on
 * them, asks a person at a terminal for confirmation, and throws unless it is given.
 */
async function warnOfScales(
  call: Call<Flags>,
  instance: Instance,
  change: WeightChange,
): Promise<void> {
  const { client, flags, confirm } = call
  const { service, env } = instance
  const [view, usage] = await Promise.all([
    client.service(service, { env }),
    ifAnswered(client.consumers(service, { env, limit: LISTED_CALLERS_MAX })),
  ])
  const warning = scaleWarningOf(instance, change, { ...view, consumers: usage?.consumers ?? [] })
  if (!warning) return
  call.warn(withShownNames(warning.text))
  if (!warning.isOpposed || !confirm || flags.yes || call.json) return
  using lifetime = call.openLifetime()
  if (await confirm('Change the weight anyway?', lifetime.signal)) return
  throw new RegistryError(
    'precondition_failed',
    'The weight was not confirmed. Nothing was changed.',
  )
}

/**
 * Warns if consumers of the service ignore the weight. Errors from the node are ignored, because
 * the command itself has already succeeded.
 */
export async function warnIfIgnored(
  { client, warn }: Call,
  query: Parameters<Call['client']['explain']>[0],
): Promise<void> {
  try {
    const { weightWarning } = await client.explain(query)
    if (weightWarning !== undefined) warn(withShownNames(weightWarning))
  } catch (error) {
    if (!isRegistryError(error)) throw error
  }
}

function parseNumber(name: string, text: string): number {
  if (/^\d*\.?\d+$/.test(text) && Number(text) <= LIMITS.weightMax) return Number(text)
  throw invalidArgument(
    `The ${name} must be a number from 0 to ${LIMITS.weightMax}, not "${text}".`,
  )
}

function withFractionAdvice(weight: number): (error: unknown) => never {
  return (error) => {
    if (Number.isInteger(weight) || !hasCode(error, 'invalid_argument')) throw error
    throw invalidArgument('This node accepts only whole weights. Upgrade it to use a fraction.')
  }
}

function sentences(instance: Instance, view: ServiceView | undefined): string {
  const { service, id, env, zone, clientValues, exactWeight = instance.weight } = instance
  const own = clientValues?.weight
  const origin = own === undefined ? '' : `, set by an operator; its client has ${own}`
  const others = view?.instances.filter((one) => one.id !== id || one.zone !== zone) ?? []
  const [share = 0] = sharesOf([instance, ...others], view?.sites)
  return `${service} ${id} in ${env}/${zone} has the weight ${exactWeight}${origin}. It has a share of ${shareText(share)} by weight.`
}
