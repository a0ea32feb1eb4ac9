/**
 * Runs the health checks of listeners, and sets the status of each registration from the results.
 *
 * @module
 */

import { networkInterfaces } from 'node:os'
import { CheckRunner, planCheck, type Prober, type ProbeRules } from '@rollcall/checks'
import type { Registration } from '@rollcall/client'
import { isLoopback } from '@rollcall/protocol'
import type { Clock, Random } from '@rollcall/runtime'
import type { Offer } from './registrations.ts'

export interface CheckedOffersOptions {
  readonly prober: Pick<Prober, 'probe'>
  readonly clock: Clock
  readonly random: Random
  /** Called when the result of `judged` may have changed. */
  readonly onChange: () => void
}

export interface CheckedOffer {
  readonly registration: Registration
  /** False until the offer's checks have passed, or have failed often enough to count as down. */
  readonly isDecided: boolean
}

export class CheckedOffers {
  readonly #runner: CheckRunner<string>
  #offers: readonly { readonly registration: Registration; readonly key?: string }[] = []

  constructor(options: CheckedOffersOptions) {
    this.#runner = new CheckRunner(options)
  }

  /** Replaces all offers. `addresses` are the machine's IP addresses. */
  set(offers: readonly Offer[], addresses: readonly string[]): void {
    const remote: ProbeRules = {
      refusal: refusalOfOtherMachines(addresses),
      followsRedirects: false,
    }
    const before = this.#offers
    this.#offers = offers.map(({ registration, checks, isRemote }) => {
      if (checks.length === 0) return { registration }
      const planned = checks.map((check) => planCheck(check, registration.body.addresses[0]))
      // The key omits the service, so that check results survive a change of the service's name,
      // tags or metadata.
      const key = JSON.stringify([registration.id, isRemote, planned])
      this.#runner.set(key, planned, isRemote ? remote : {})
      return { registration, key }
    })
    const keys = new Set(this.#offers.map(({ key }) => key))
    for (const { key } of before) if (key !== undefined && !keys.has(key)) this.#runner.delete(key)
  }

  judged(): readonly CheckedOffer[] {
    return this.#offers.map(({ registration, key }) => {
      const health = key === undefined ? undefined : this.#runner.healthOf(key)
      if (health?.status !== 'down') {
        return { registration, isDecided: key === undefined || health?.status === 'up' }
      }
      const body = { ...registration.body, status: health.status, statusReason: health.reason }
      return { registration: { ...registration, body }, isDecided: true }
    })
  }

  /** Stops all checks. */
  close(): void {
    this.#runner.close()
  }
}

/**
 * Returns a function that says why a check defined by a resource in the registry must not call an
 * address. `known` omits the addresses of internal interfaces, but a listener may be bound to those
 * too, so the function also allows them.
 */
function refusalOfOtherMachines(known: readonly string[]): (ip: string) => string | undefined {
  return (ip) =>
    isLoopback(ip) || known.includes(ip) || isOfInterface(ip)
      ? undefined
      : 'a rule from the registry can only check this machine'
}

function isOfInterface(ip: string): boolean {
  return Object.values(networkInterfaces()).some((all) =>
    all?.some(({ address }) => address === ip),
  )
}
