/**
 * `rollcall drain`, `undrain` and `cancel`: take an instance out of traffic, put it back, or remove it.
 *
 * @module
 */

import type { Command } from 'commander'
import { isNativeCopyId } from '@rollcall/mirror/copy-id'
import {
  consumersText,
  invalidArgument,
  isRegistryError,
  shownName,
  storedName,
  tradedIdWarning,
  withShownNames,
  type Instance,
  type MachineDrain,
} from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { ifAnswered } from '../../errors.ts'
import {
  changeMachine,
  checkWholeMachine,
  checkWithoutMachine,
  withMachineOptions,
  type DrainKind,
  type MachineFlags,
} from './drain-machine.ts'
import { withSuggestion } from './similar-names.ts'

const DRAIN_HELP = `
The instance stays listed with the status out_of_service, so clients send it no new requests. It
stays drained when it registers again or restarts with the same id, until "rollcall undrain".
An instance that has been gone for two hours returns without its drain.
For a member of a worker group, use "rollcall group drain".

With --machine, the command drains the instances of all services and envs on a machine. It exits
with 1 if an instance on the machine may still get traffic, and with 3 if the machine is unknown.
A program that registers there with a new id gets traffic, unless the drain has a --hold.`

const UNDRAIN_HELP = `
With --machine, the command undoes "rollcall drain --machine" and ends your holds, also for programs
that have not registered again yet. An instance stays drained if it was drained separately, is in
maintenance, or has another hold. In a script, give the --reason of the drain, so that your other
holds stay.
With a service and an id, the command ends all drains of that instance.`

/** After the drain of a machine, at most this many services are checked for a last instance. */
const CHECKED_SERVICES_MAX = 100

const KINDS = {
  drain: {
    description: 'take an instance or a machine out of traffic',
    statusOverride: 'out_of_service',
  },
  undrain: {
    description: 'end a drain, so that the instance has its own status again',
    statusOverride: null,
  },
} as const

export function addDrain(program: Command, context: CommandContext): void {
  addKind(program, 'drain', context).addHelpText('after', DRAIN_HELP)
  addKind(program, 'undrain', context).addHelpText('after', UNDRAIN_HELP)
}

function addKind(program: Command, kind: DrainKind, context: CommandContext): Command {
  const { description, statusOverride } = KINDS[kind]
  const command = program
    .command(kind)
    .description(description)
    .argument('[service]', '', storedName)
    .argument('[id]', '', storedName)
  withMachineOptions(command, kind)
  return setAction(
    command,
    context,
    async (call: Call<MachineFlags>, service?: string, id?: string) => {
      const { machine } = call.flags
      if (machine !== undefined && service === undefined) {
        const answer = await changeMachine(call, kind, machine)
        if (kind === 'drain') {
          warnOfCopies(call, answer.instances)
          await warnOfEmptied(call, answer)
        }
        checkWholeMachine(answer, kind, call.flags)
        return
      }
      if (machine !== undefined || service === undefined || id === undefined)
        throw invalidArgument('Give either a service and an id, or --machine NAME.')
      checkWithoutMachine(call)
      const instance = await call.client
        .patch({ service, id }, { statusOverride })
        .catch(withSuggestion(call, { service, id }))
      call.print(instance, withShownNames(sentence(instance)))
      if (kind === 'undrain') return
      warnOfCopies(call, [instance])
      await warnOfDuplicates(call, instance)
      await warnOfTradedId(call, instance)
      await warnIfLast(call, service)
    },
  )
}

function sentence({ service, id, env, zone, status, statusOverride }: Instance): string {
  const state = statusOverride === undefined ? 'not drained' : 'drained'
  return `${service} ${id} in ${env}/${zone} is ${state}; its status is ${status}.`
}

function warnOfCopies(
  { warn }: Call,
  instances: readonly Pick<Instance, 'service' | 'id'>[],
): void {
  for (const { service, id } of instances) {
    if (!isNativeCopyId(id)) continue
    const text = `${service} ${id} is a mirror's copy, so clients of the other registry may still use the program; drain the original there too.`
    warn(withShownNames(text))
  }
}

/** Warns of each other registration through which the drained program still gets traffic. */
async function warnOfDuplicates(
  { client, warn }: Call,
  { env, zone, service, id }: Instance,
): Promise<void> {
  const explanation = await ifAnswered(client.explain({ env, zone, service, id }))
  for (const other of explanation?.duplicates ?? []) {
    if (other.status !== 'up') continue
    const text = `The program still gets traffic as ${other.service} ${other.id} in ${env}/${other.zone}, which has the same address; drain that instance too.`
    warn(withShownNames(text))
  }
  for (const copy of explanation?.agentCopies ?? []) {
    if (copy.status !== 'up') continue
    const text = `The agent also lists this port as ${copy.service} ${copy.id} in ${env}/${copy.zone}, which stays up; drain that instance too if clients use it.`
    warn(withShownNames(text))
  }
}

async function warnOfTradedId({ client, warn }: Call, instance: Instance): Promise<void> {
  const { service, env, zone, id, hostname } = instance
  if (hostname === '' || !id.startsWith(hostname)) return
  const all = await ifAnswered(client.service(service, { env, zone }))
  const warning = tradedIdWarning(instance, all?.instances ?? [])
  if (warning !== undefined) warn(warning)
}

async function warnOfEmptied(call: Call, { instances }: MachineDrain): Promise<void> {
  const changed = instances.filter(({ outcome }) => outcome === 'changed')
  const services = new Map(changed.map((one) => [`${one.env} ${one.service}`, one]))
  for (const { service, env } of [...services.values()].slice(0, CHECKED_SERVICES_MAX))
    await warnIfLast(call, service, { env })
}

/**
 * Warns if the service has consumers but no instance is up any more. Errors from the node are
 * ignored, because the command itself has already succeeded.
 */
export async function warnIfLast(
  { client, warn }: Call,
  service: string,
  where: { readonly env?: string } = {},
): Promise<void> {
  try {
    const [first] = (await client.services({ ...where, prefix: service, limit: 1 })).services
    if (first?.service === service && first.upCount > 0) return
    const answer = await client.consumers(service, { ...where, limit: 1 })
    const { total, readAllTotal } = answer
    if (total + readAllTotal === 0) return
    const sentences = [
      `${service} has no instance up now.`,
      total > 0 ? `This affects ${consumersText(answer)}.` : [],
      readAllTotal > 0 ? `It may affect callers that fetch all services (${readAllTotal}).` : [],
      `"rollcall consumers ${service}" lists them.`,
    ]
    warn(withShownNames(sentences.flat().join(' ')))
  } catch (error) {
    if (!isRegistryError(error)) throw error
  }
}

const CANCEL_HELP = `
The SDK, "rollcall register" and the agent register a cancelled instance again only after a restart.
Clients of Eureka, Nacos, Consul and other protocols may register it again within seconds. To keep
traffic away from a running program, use "rollcall drain".
A persistent instance returns only if its client registers it again.`

export function addCancel(program: Command, context: CommandContext): void {
  const command = program
    .command('cancel')
    .alias('deregister')
    .description('remove an instance from its service')
    .argument('<service>', '', storedName)
    .argument('<id>', '', storedName)
    .addHelpText('after', CANCEL_HELP)
  setAction(command, context, async (call: Call, service: string, id: string) => {
    await call.client.cancel({ service, id }).catch(withSuggestion(call, { service, id }))
    call.print({ cancelled: { service, id } }, `Cancelled ${shownName(service)} ${shownName(id)}.`)
    await warnIfLast(call, service)
  })
}
