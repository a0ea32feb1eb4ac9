/**
 * Waits while a newer agent has the name of this machine. Meanwhile the agent registers only an
 * instance of `WAITING_SERVICE`, by which `doctor` and the other waiting agents know of it.
 *
 * @module
 */

import type { InstanceAt, Registrar, Registration, RollcallClient } from '@rollcall/client'
import {
  hasCode,
  isRegistryError,
  LIMITS,
  present,
  unlessCode,
  WAITING_KEYS,
  WAITING_SERVICE,
  type Instance,
} from '@rollcall/protocol'
import { compareText, type Actor, type Surroundings } from '@rollcall/runtime'
import { NameClaim, type NameReading } from './name-claim.ts'
import { oneLine } from './plain-text.ts'

export interface NameWaitOptions extends Surroundings {
  readonly client: Pick<RollcallClient, 'instance' | 'renew' | 'service'>
  readonly registrar: Pick<Registrar, 'put'>
  /** The machine's instance, which this agent has lost to a newer agent. */
  readonly machine: InstanceAt
  /** Returns the present addresses of this machine, separated by commas. */
  readonly addresses: () => Promise<string>
  /** When this agent started, in epoch milliseconds. */
  readonly startedAtMs: number
  readonly pid: number
}

export const READ_EVERY_MS = 2_500
/**
 * The delay before a refused waiting instance is registered again. It is long because a node of an
 * earlier release always refuses that instance, and logs each refusal.
 */
export const RETRY_REFUSED_MS = 300_000
const JITTER_RATIO = 0.2
const WAITING_TTL_MS = 30_000
/**
 * The number of random suffixes for the id of the waiting instance. A machine's id leaves room for
 * `:port`, so five base-36 digits fit.
 */
const SUFFIXES = 36 ** 5

export class NameWait implements Actor {
  readonly #options: NameWaitOptions
  readonly #id: string
  #announceAtMs = 0
  /** The addresses of the other agent, as far as they are known. */
  #other: string | undefined
  #loggedReason: string | undefined

  constructor(options: NameWaitOptions) {
    this.#options = options
    this.#id = `${options.machine.id}:${Math.floor(options.random() * SUFFIXES).toString(36)}`
  }

  /** Resolves when the name is free, or when `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, random, registrar, addresses } = this.#options
    const claim = new NameClaim()
    do {
      const own = await addresses()
      if (clock.monotonicMs() >= this.#announceAtMs) registrar.put(this.#registration(own))
      const reading = await this.#read()
      if (signal.aborted || claim.isDueAfter(reading, clock.monotonicMs())) return
      this.#log(own)
    } while (await clock.sleep(READ_EVERY_MS * (1 + JITTER_RATIO * (2 * random() - 1)), signal))
  }

  /** Call it when the registry has refused the waiting instance. The wait does not depend on it. */
  refused(): void {
    this.#announceAtMs = this.#options.clock.monotonicMs() + RETRY_REFUSED_MS
  }

  #registration(addresses: string): Registration {
    const { machine, startedAtMs, pid } = this.#options
    const metadata = {
      [WAITING_KEYS.machine]: machine.id,
      [WAITING_KEYS.addresses]: addresses,
      [WAITING_KEYS.pid]: String(pid),
      [WAITING_KEYS.startedAt]: new Date(startedAtMs).toISOString(),
    }
    const body = { addresses: [], ttlMs: WAITING_TTL_MS, metadata }
    return { ...machine, service: WAITING_SERVICE, id: this.#id, body }
  }

  async #read(): Promise<NameReading> {
    try {
      const holder = await this.#holder()
      if (holder) this.#other = oneLine(holder.metadata['addresses'] ?? '')
      if (holder && holder.heldSince === undefined) return 'taken'
      if (await this.#isQueued()) return 'queued'
      return !holder && (await this.#isRemembered()) ? 'ended' : 'silent'
    } catch (error) {
      if (!isRegistryError(error)) throw error
      return 'unanswered'
    }
  }

  async #holder(): Promise<Instance | undefined> {
    const { client, machine } = this.#options
    const found = await unlessCode('instance_not_found', () => client.instance(machine))
    // Another site has its own names, and lodastack's agent shares the instance with any agent.
    return found?.homeZone === undefined && found?.protocol !== 'lodastack' ? found : undefined
  }

  /**
   * Whether the node still has a record of the machine's instance. To find out, it sends a renewal
   * with the oldest possible session, which fails with `superseded` if any record exists.
   */
  async #isRemembered(): Promise<boolean> {
    const { client, machine } = this.#options
    try {
      await client.renew(machine, { session: LIMITS.sessionMin })
      return false
    } catch (error) {
      if (hasCode(error, 'instance_not_found')) return false
      if (hasCode(error, 'superseded')) return true
      throw error
    }
  }

  /** Whether an agent that started earlier waits for the same name. */
  async #isQueued(): Promise<boolean> {
    const { client, machine } = this.#options
    const { env, zone } = machine
    const view = await client.service(WAITING_SERVICE, present({ env })).catch((error: unknown) => {
      if (hasCode(error, 'forbidden') || hasCode(error, 'service_not_found')) return undefined
      throw error
    })
    const own = turnOf(this.#id, this.#registration('').body.metadata)
    return (view?.instances ?? []).some(
      (other) =>
        other.metadata[WAITING_KEYS.machine] === machine.id &&
        other.zone === (zone ?? other.zone) &&
        (other.heldSince ?? other.homeZone) === undefined &&
        compareText(turnOf(other.id, other.metadata), own) < 0,
    )
  }

  /** Logs the cause once, and again whenever it has changed. */
  #log(own: string): void {
    const { machine, log } = this.#options
    const reason = `${causeOf(machine.id, { own, other: this.#other })} This agent lists no services until the name is free, and then returns by itself.`
    if (reason !== this.#loggedReason) log.warn({ reason }, 'waiting for the name of this machine')
    this.#loggedReason = reason
  }
}

/** Returns the sort key of a waiting agent in the queue: its start time, then its id. */
function turnOf(id: string, metadata: Registration['body']['metadata']): string {
  return `${metadata?.[WAITING_KEYS.startedAt]} ${id}`
}

interface Addresses {
  readonly own: string
  readonly other: string | undefined
}

function causeOf(name: string, { own, other }: Addresses): string {
  if (other === undefined || other === '')
    return `A newer agent has registered as "${name}"; "rollcall explain infra.machine ${name}" shows when.`
  const rename = 'stop one of them, or give it another hostname and restart its agent.'
  return other === own
    ? `A newer agent with the same addresses (${own}) has registered as "${name}". If both agents run on this machine, stop one. If these are two machines, ${rename}`
    : `A newer agent at ${other} has registered as "${name}", and this agent is at ${own}. If these are two machines, ${rename}`
}
