/**
 * Finds and cancels the instances that the previous agent on this machine left registered when it
 * restarted or crashed.
 *
 * @module
 */

import type { Registration, RollcallClient } from '@rollcall/client'
import {
  DISPLACED_METADATA_KEY,
  isAgentListener,
  MACHINE_SERVICE,
  RegistryError,
  type Instance,
} from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import { machineId, take, type NamingOptions, type Offer, type Survey } from './registrations.ts'

export interface PredecessorOptions {
  readonly client: Pick<RollcallClient, 'instance' | 'instancesOn' | 'cancel'>
  readonly hostname: string
  /** The session of this agent. */
  readonly session: number
  readonly log: Logger
}

/**
 * The previous agent. If a request to the registry fails, the methods do not reject, and the
 * previous agent's instances simply expire.
 */
export class Predecessor {
  readonly #options: PredecessorOptions
  readonly #machine: Instance

  /**
   * Returns the previous agent, or undefined if the machine is not registered. Call it before this
   * agent registers.
   */
  static async find(options: PredecessorOptions): Promise<Predecessor | undefined> {
    const at = { service: MACHINE_SERVICE, id: machineId(options.hostname) }
    const machine = await unlessFailed(options.client.instance(at), options.log)
    return machine && new Predecessor(options, machine)
  }

  private constructor(options: PredecessorOptions, machine: Instance) {
    this.#options = options
    this.#machine = machine
  }

  /** Identifies the processes that the previous agent has left to their own registrations. */
  get displaced(): string | undefined {
    return this.#machine.metadata[DISPLACED_METADATA_KEY]
  }

  /**
   * Returns the registrations of the previous agent's listeners. This is slow in a large registry.
   */
  async registrations(): Promise<readonly Registration[]> {
    const { client, hostname, log } = this.#options
    const { env, zone, id } = this.#machine
    const found = await unlessFailed(client.instancesOn(hostname), log)
    const isItsOwn = (one: Instance): boolean =>
      one.env === env &&
      one.zone === zone &&
      one.id.startsWith(`${id}:`) &&
      one.persistent !== true &&
      isAgentListener(one)
    // A proxy may respond with its own page instead of the list.
    const instances = Array.isArray(found?.instances) ? found.instances : []
    return instances.filter(isItsOwn).map(registrationOf)
  }

  /**
   * Cancels an instance of the previous agent. Has no effect if this agent or a later agent has
   * registered the instance.
   */
  async cancel({ service, id }: Registration): Promise<void> {
    const { client, session, log } = this.#options
    const { env, zone } = this.#machine
    await unlessFailed(client.cancel({ service, id, env, zone }, { session: session - 1 }), log)
  }
}

/**
 * Until the registry's rules arrive, keeps the previous agent's registration for each listener that
 * those rules might name. Otherwise the instance would expire, or move to its default name.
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
  // Register the client's own status, because a drain's override outlives this registration. A node
  // of release 0.4.0 does not report the status that an override hides.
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
