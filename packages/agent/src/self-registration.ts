/**
 * Surveys the machine every two seconds, and passes added, changed and removed services to the
 * registrar, which also renews them. Check results are passed on without waiting for a survey.
 *
 * @module
 */

import type { Prober } from '@rollcall/checks'
import { isDeepStrictEqual } from 'node:util'
import type { InstanceAt, Registrar, Registration } from '@rollcall/client'
import {
  DISPLACED_METADATA_KEY,
  MACHINE_SERVICE,
  hasCode,
  type Instance,
  type RegistryError,
} from '@rollcall/protocol'
import {
  isSystemError,
  Pauses,
  Reloads,
  withoutRepeats,
  type Actor,
  type Logger,
  type Surroundings,
} from '@rollcall/runtime'
import { CheckedOffers } from './checked-offers.ts'
import { isDisplacedBy, ListenerProcesses } from './listener-processes.ts'
import { withInherited } from './predecessor.ts'
import { keyOf, offersOf, type NamingOptions, type Survey } from './registrations.ts'
import type { Rename } from './renamed-drain.ts'

/** A survey costs a few milliseconds. */
const LOOK_EVERY_MS = 2_000

/** Random share of the interval, so that many agents do not write at the same time. */
const JITTER_RATIO = 0.1

/** Check results that arrive within this time are passed on together. */
const GATHER_MS = 20

/**
 * The delay before a refused registration is retried. An operator may fix the access file
 * meanwhile, other instances may end, or the registration of an earlier process at the same port
 * may expire.
 */
const RETRY_REFUSED_MS = 10_000

/** The changes since the last survey. After the first survey, `appeared` has all registrations. */
export interface Changes {
  readonly survey: Survey
  readonly appeared: readonly Registration[]
  readonly changed: readonly Registration[]
  readonly gone: readonly Registration[]
  /** The registrations in `changed` whose status has changed. */
  readonly turned: readonly Registration[]
}

/** How an agent has lost the instance of its machine, and what it had registered. */
export interface MachineLoss {
  /** True if somebody has cancelled the instance, and false if a newer agent has taken it. */
  readonly isCancelled: boolean
  readonly machine: InstanceAt
  readonly addresses: string
  /**
   * The displaced listeners in the last confirmed registration of the machine. A listener that was
   * lost later may have been taken by the newer agent, and not by its own program.
   */
  readonly displaced: string | undefined
}

export interface SelfRegistrationOptions extends Surroundings {
  readonly registrar: Pick<Registrar, 'put' | 'remove'>
  readonly survey: () => Promise<Survey>
  /** Returns the time since the machine booted. */
  readonly uptimeMs: () => number
  /** The listeners that the previous agent has left unlisted. See `Predecessor.displaced`. */
  readonly displacedBefore?: string | undefined
  /** Returns the rules that apply now. */
  readonly naming: () => NamingOptions
  readonly prober: Pick<Prober, 'probe'>
  /** Cancels an instance of the previous agent that this agent has not registered. */
  readonly cancelInherited?: (registration: Registration) => void
  /** Called when a listener gets another service name, just before the old instance is cancelled. */
  readonly onRename?: (rename: Rename) => void
  /** Called when the machine's instance is lost. The caller must then stop the registrar. */
  readonly onMachineLost?: (loss: MachineLoss) => void
  /** Called after each survey with changes, when the registrar has received them. */
  readonly onChanges?: (changes: Changes) => void
}

interface Known {
  readonly registration: Registration
  /** The registration as text, to detect changes. */
  readonly text: string
}

export class SelfRegistration implements Actor {
  readonly #options: SelfRegistrationOptions
  readonly #processes: ListenerProcesses
  /** When to retry each registration that the registry has refused for now. */
  readonly #refused = new Map<string, number>()
  readonly #offers: CheckedOffers
  readonly #hurry = new Reloads()
  readonly #failureLog: Logger
  /** The previous agent's registrations, kept for as long as their listeners are still offered. */
  #inherited = new Map<string, Registration>()
  #survey: Survey | undefined
  #naming: NamingOptions | undefined
  #cancelGathering: (() => void) | undefined
  #known = new Map<string, Known>()
  #confirmedMachine: Instance | undefined
  #isStopped = false

  constructor(options: SelfRegistrationOptions) {
    this.#options = options
    const { prober, clock, random, log } = options
    this.#processes = new ListenerProcesses(options.uptimeMs, options.displacedBefore)
    this.#failureLog = withoutRepeats(log, clock)
    this.#offers = new CheckedOffers({ prober, clock, random, onChange: () => this.#updateSoon() })
  }

  /** True while any listener is waiting for the first verdict of its checks. */
  get isChecking(): boolean {
    return this.#offers.judged().some(({ isDecided }) => !isDecided)
  }

  /** Runs surveys until `signal` aborts. The registrar cancels the registrations afterwards. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, random } = this.#options
    const pauses = new Pauses(clock, this.#hurry)
    try {
      do {
        if (!this.#isStopped) await this.#look(signal)
      } while (await pauses.sleep(LOOK_EVERY_MS * (1 + JITTER_RATIO * (2 * random() - 1)), signal))
    } finally {
      this.#stop()
    }
  }

  /** Starts the next survey now, for example because the rules have changed. */
  lookNow(): void {
    this.#hurry.request()
  }

  /** Takes over the instances of an earlier agent, and cancels those whose listeners are gone. */
  inherit(registrations: readonly Registration[]): void {
    this.#inherited = new Map(registrations.map((one) => [keyOf(one), one]))
    this.#naming = undefined
    this.lookNow()
  }

  /**
   * Handles a registration that the registrar has lost. If the program has its own registration, or
   * somebody else has taken the id, the agent leaves the listener unlisted until its process exits.
   */
  lost(registration: Registration, error: RegistryError): void {
    const { log, clock } = this.#options
    const { service, id } = registration
    if (service === MACHINE_SERVICE && hasCode(error, 'superseded')) {
      this.#loseMachine(registration, error)
      return
    }
    const key = keyOf(registration)
    const { displacement, what } = error.details
    const isKnown = this.#refused.delete(key)
    const isRefused =
      hasCode(error, 'forbidden') ||
      hasCode(error, 'unauthenticated') ||
      (hasCode(error, 'limit_exceeded') && what === 'instances') ||
      displacement === 'provisional'
    if (isRefused) this.#refused.set(key, clock.monotonicMs() + RETRY_REFUSED_MS)
    const isDisplaced = isDisplacedBy(error, registration)
    if (!isDisplaced && !(isRefused && isKnown))
      log.warn({ service, id, code: error.code }, 'lost a registration')
    if (displacement === 'final') this.#processes.withdraw(registration, 'displaced')
    else if (hasCode(error, 'superseded'))
      this.#processes.withdrawConfirmed(registration, isDisplaced ? 'displaced' : 'cancelled')
    else return
    this.#known.delete(key)
    this.#updateSoon()
  }

  /** Stops all surveys, because two agents would overwrite each other. */
  #loseMachine({ service, id, body }: Registration, { details }: RegistryError): void {
    const { onMachineLost, displacedBefore } = this.#options
    const confirmed = this.#confirmedMachine
    this.#stop()
    onMachineLost?.({
      isCancelled: details['cancelled'] === true,
      machine: { service, id, ...(confirmed && { env: confirmed.env, zone: confirmed.zone }) },
      addresses: body.metadata?.['addresses'] ?? '',
      displaced: confirmed ? confirmed.metadata[DISPLACED_METADATA_KEY] : displacedBefore,
    })
  }

  /** Handles a registration that the registry has confirmed. */
  registered(registration: Registration, instance?: Instance): void {
    if (registration.service === MACHINE_SERVICE) this.#confirmedMachine = instance
    this.#refused.delete(keyOf(registration))
    this.#processes.confirm(registration)
  }

  #repeatRefused(): void {
    const { registrar, clock } = this.#options
    for (const [key, atMs] of this.#refused) {
      const known = this.#known.get(key)
      if (!known) this.#refused.delete(key)
      else if (clock.monotonicMs() >= atMs)
        registrar.put(this.#processes.prepare(known.registration))
    }
  }

  #stop(): void {
    this.#isStopped = true
    this.#cancelGathering?.()
    this.#offers.close()
  }

  async #look(signal: AbortSignal): Promise<void> {
    try {
      this.#take(await this.#options.survey(), signal)
    } catch (error) {
      // The machine may have run out of file descriptors or memory, which says nothing about its
      // services.
      if (!isSystemError(error)) throw error
      this.#failureLog.warn(
        { reason: error.message },
        'cannot look for listeners; keeping the last ones',
      )
    }
  }

  #take(survey: Survey, signal: AbortSignal): void {
    // The agent may have been stopped or replaced during the survey.
    if (signal.aborted || this.#isStopped) return
    const naming = this.#options.naming()
    // This comparison is cheap, because unchanged processes and rules are the same objects.
    if (isDeepStrictEqual([survey, naming], [this.#survey, this.#naming])) {
      this.#repeatRefused()
      return
    }
    this.#survey = survey
    this.#naming = naming
    const inherited = [...this.#inherited.values()]
    const offers = withInherited(offersOf(survey, naming), inherited, { survey, naming })
    this.#processes.set(offers)
    this.#offers.set(offers, survey.machine.addresses)
    this.#dropInherited(new Set(offers.map(({ registration }) => keyOf(registration))))
    this.#update()
  }

  #dropInherited(offered: ReadonlySet<string>): void {
    for (const [key, registration] of this.#inherited) {
      if (offered.has(key)) continue
      this.#inherited.delete(key)
      if (this.#known.has(key)) continue
      this.#reportRename(registration)
      this.#options.cancelInherited?.(registration)
    }
  }

  /** The cancel must not wait for this report, since the new name may need the old one's room. */
  #reportRename(from: Registration): void {
    const renamed = this.#offers.judged().find((offer) => isRenamed(from, offer.registration))
    if (renamed) this.#options.onRename?.({ from, to: renamed.registration.service })
  }

  #updateSoon(): void {
    if (this.#isStopped) return
    this.#cancelGathering ??= this.#options.clock.after(GATHER_MS, () => this.#update())
  }

  #update(): void {
    this.#cancelGathering?.()
    this.#cancelGathering = undefined
    const survey = this.#survey
    if (!survey) return
    const { registrar, onChanges, log } = this.#options
    const wanted = this.#wanted()
    const appeared: Registration[] = []
    const changed: Registration[] = []
    const turned: Registration[] = []
    for (const [key, { registration, text }] of wanted) {
      const before = this.#known.get(key)
      if (before?.text === text) continue
      registrar.put(this.#processes.prepare(registration))
      ;(before ? changed : appeared).push(registration)
      if (before && before.registration.body.status !== registration.body.status) {
        turned.push(registration)
      }
    }
    const gone = [...this.#known]
      .filter(([key]) => !wanted.has(key))
      .map(([, { registration }]) => registration)
    for (const registration of gone) {
      this.#reportRename(registration)
      registrar.remove(registration)
    }
    this.#known = wanted
    this.#repeatRefused()
    if (appeared.length + changed.length + gone.length === 0) return
    const counts = { appeared: appeared.length, changed: changed.length, gone: gone.length }
    log.info(counts, 'the services of this machine changed')
    onChanges?.({ survey, appeared, changed, gone, turned })
  }

  /**
   * Returns the registrations to maintain. An instance keeps its previous registration until its
   * checks have a verdict. Registering it as `starting` would stop its traffic after each change of
   * its rule, and after each restart of the agent.
   */
  #wanted(): Map<string, Known> {
    const wanted = new Map<string, Known>()
    for (const { registration, isDecided } of this.#offers.judged()) {
      const key = keyOf(registration)
      if (this.#processes.isWithdrawn(registration)) continue
      const kept = isDecided
        ? registration
        : (this.#known.get(key)?.registration ?? this.#inherited.get(key))
      if (!kept) continue
      const whole =
        kept.service === MACHINE_SERVICE
          ? this.#processes.withDisplaced(kept)
          : this.#processes.withPortRole(kept)
      wanted.set(key, { registration: whole, text: JSON.stringify(whole) })
    }
    return wanted
  }
}

/** Whether two registrations list the same port of the same process under different services. */
function isRenamed(before: Registration, after: Registration): boolean {
  return (
    before.id === after.id &&
    before.service !== after.service &&
    before.body.metadata?.['pid'] === after.body.metadata?.['pid']
  )
}
