/**
 * The instances that an earlier agent has left on this machine, after a restart or a crash.
 *
 * @module
 */

import type { Registration, RollcallClient } from '@rollcall/client'
import { MACHINE_SERVICE, RegistryError, type Instance } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import { machineId, take, type NamingOptions, type Offer, type Survey } from './registrations.ts'

export interface PredecessorOptions {
  readonly client: Pick<RollcallClient, 'instance' | 'instancesOn' | 'cancel'>
  readonly hostname: string
  /** The session of this agent. */
  readonly session: number
  readonly log: Logger
}

/** No call rejects if the registry fails: the instances of the earlier agent then expire. */
export class Predecessor {
  readonly #options: PredecessorOptions
  readonly #machine: Instance

  /** Undefined if the machine is not registered. Call it before this agent registers. */
  static async find(options: PredecessorOptions): Promise<Predecessor | undefined> {
    const at = { service: MACHINE_SERVICE, id: machineId(options.hostname) }
    const machine = await unlessFailed(options.client.instance(at), options.log)
    return machine && new Predecessor(options, machine)
  }

  private constructor(options: PredecessorOptions, machine: Instance) {
    this.#options = options
    this.#machine = machine
  }

  /** Returns the registrations of its listeners. A large registry needs some time to find them. */
  async registrations(): Promise<readonly Registration[]> {
    const { client, hostname, log } = this.#options
    const { env, zone, id } = this.#machine
    const found = await unlessFailed(client.instancesOn(hostname), log)
    const isItsOwn = (one: Instance): boolean =>
      one.env === env &&
      one.zone === zone &&
      one.id.startsWith(`${id}:`) &&
      one.persistent !== true &&
      one.tags.includes('agent') &&
      one.metadata['bind'] !== undefined
    // A proxy may answer with a page of its own.
    const instances = Array.isArray(found?.instances) ? found.instances : []
    return instances.filter(isItsOwn).map(registrationOf)
  }

  /** Has no effect if this agent, or a later one, has registered the instance. */
  async cancel({ service, id }: Registration): Promise<void> {
    const { client, session, log } = this.#options
    const { env, zone } = this.#machine
    await unlessFailed(client.cancel({ service, id, env, zone }, { session: session - 1 }), log)
  }
}

/**
 * While the rules of the registry are missing, a listener that they may name keeps the registration
 * of the predecessor. It would otherwise expire, or move to its default name.
 */
export function withInherited(
  offers: readonly Offer[],
  inherited: readonly Registration[],
  { survey, naming }: { readonly survey: Survey; readonly naming: NamingOptions },
): readonly Offer[] {
  if (naming.isIncomplete !== true) return offers
  const unnamed = survey.scan.sockets
    .filter((socket) => take(socket, naming).rule?.isRemote !== false)
    .map(({ port }) => `${machineId(survey.machine.hostname)}:${port}`)
  const kept = inherited.filter(({ id }) => unnamed.includes(id))
  return [
    ...offers.filter(({ registration }) => !kept.some(({ id }) => id === registration.id)),
    ...kept.map((registration) => ({ registration, checks: [], isRemote: true })),
  ]
}

function registrationOf(instance: Instance): Registration {
  const { service, id, addresses, hostname, tags, ttlMs, metadata, statusReason } = instance
  // A drain outlasts this registration. A node of release 0.4.0 omits the status that it hides.
  const status = instance.statusOverride ? (instance.clientValues?.status ?? 'up') : instance.status
  const body = { addresses, hostname, status, tags, ttlMs, metadata }
  return { service, id, body: statusReason === undefined ? body : { ...body, statusReason } }
}

async function unlessFailed<T>(call: Promise<T>, log: Logger): Promise<T | undefined> {
  try {
    return await call
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    log.debug({ code: error.code }, 'a request about the earlier agent failed')
    return undefined
  }
}
