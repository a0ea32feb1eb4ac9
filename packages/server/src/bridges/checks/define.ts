/**
 * Turns a registration into a definition, or refuses it.
 *
 * @module
 */

import { isIP } from 'node:net'
import {
  endpointOf,
  invalidArgument,
  limitExceeded,
  LIMITS,
  RegistryError,
  shownTarget,
  type RegisterBody,
} from '@rollcall/protocol'
import type { Definition } from '../../catalog/index.ts'
import { isLoopbackIp, type CallRule } from '../../security/index.ts'

export interface Surroundings {
  readonly rule: CallRule
  /** See `directAddress`. */
  readonly from: string | undefined
  /** Resolves to no addresses if the name is unknown now. */
  readonly addressesOf: (name: string) => Promise<readonly string[]>
}

/** Whether a registration has a field that only persistent instances have. */
export function isDefinition({ persistent, checks, removeAfterDownMs }: RegisterBody): boolean {
  return persistent === true || (checks?.length ?? 0) > 0 || removeAfterDownMs !== undefined
}

/** Rejects with `invalid_argument`, `limit_exceeded`, or `forbidden` for an address. */
export async function define(body: RegisterBody, surroundings: Surroundings): Promise<Definition> {
  checkFields(body)
  const { session: _session, persistent: _persistent, checks = [], ...facts } = body
  if (checks.length === 0) return asStored(facts)
  const { rule, from, addressesOf } = surroundings
  const origin = rule.originOf(from)
  const endpoints = checks.map(({ target }) => ({
    target,
    ...endpointOf(target, facts.addresses[0]),
  }))
  const areLoopback = await Promise.all(
    endpoints.map(async ({ target, host, port }) => {
      const addresses = isIP(host) === 0 ? await addressesOf(host) : [host]
      const refusals = addresses.map((address) => rule.refusal(origin, address, port))
      const allowed = addresses.filter((_, at) => refusals[at] === undefined)
      if (allowed.length === 0 && refusals[0] !== undefined) throw notCalled(target, refusals[0])
      return allowed.some(isLoopbackIp)
    }),
  )
  return asStored({ ...facts, checks, origin, callsLoopback: areLoopback.includes(true) })
}

function checkFields({ persistent, checks = [], removeAfterDownMs, status }: RegisterBody): void {
  if (persistent !== true) {
    const message =
      'The nodes check and remove only persistent instances. Set "persistent", or omit "checks" and "removeAfterDownMs".'
    throw invalidArgument(message, { field: 'persistent' })
  }
  if (checks.length > LIMITS.checksMax) {
    throw limitExceeded('checks', LIMITS.checksMax, checks.length)
  }
  if (checks.length === 0 && removeAfterDownMs !== undefined) {
    const message = 'Only checks can find an instance down. Add one, or omit "removeAfterDownMs".'
    throw invalidArgument(message, { field: 'removeAfterDownMs' })
  }
  if (checks.length > 0 && (status === 'down' || status === 'out_of_service')) {
    const message = 'The checks decide the status. Omit it, and drain the instance instead.'
    throw invalidArgument(message, { field: 'status' })
  }
}

/** Equal to what the view will have, so that a repeated registration is recognized. */
function asStored(definition: Definition): Definition {
  return JSON.parse(JSON.stringify(definition)) as Definition
}

function notCalled(target: string, why: string): RegistryError {
  const check = shownTarget(target)
  const message = `The nodes do not run the check "${check}": ${why}. Send the registration from the address that is checked, give an address that --call-networks allows, or let an agent check it.`
  return new RegistryError('forbidden', message, { details: { check } })
}
