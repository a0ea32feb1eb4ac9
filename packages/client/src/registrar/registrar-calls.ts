/**
 * The calls of the registrar, their batches and their outcomes.
 *
 * @module
 */

import {
  hasCode,
  isRegistryError,
  LIMITS,
  RegistryError,
  type HeartbeatsAnswer,
  type Instance,
  type RegisterBody,
  type RegistrationResult,
} from '@rollcall/protocol'
import { batchesOf, type BatchLimits, type LogFields } from '@rollcall/runtime'
import type { RollcallClient } from '../client.ts'
import type { InstanceAt } from '../http/paths.ts'
import { mayPass, refusesService } from '../http/problems.ts'
import type { TrackedRegistration, Renewable } from './registrar-state.ts'

type Outcome<T> = { readonly value: T } | { readonly error: RegistryError }

/**
 * Whether a registration is repeated without a field if a node rejects it. That is right for a field
 * that older nodes do not know, unless the instance would behave differently without it. The newest
 * field comes last.
 */
const IS_OMITTED_FOR_OLDER_NODES: Readonly<Record<keyof RegisterBody, boolean>> = {
  addresses: false,
  hostname: false,
  version: false,
  weight: false,
  tags: false,
  metadata: false,
  status: false,
  ttlMs: false,
  session: false,
  persistent: false,
  checks: false,
  removeAfterDownMs: false,
  statusReason: true,
  discovery: true,
}

export function bodyOf({
  registration: { body, discovery },
  session,
}: TrackedRegistration): RegisterBody {
  return { ...body, session, ...(discovery && { discovery: discovery() }) }
}

/**
 * Registers an instance. If the node rejects the request, repeats it without the fields that older
 * nodes do not know, one field at a time.
 */
export async function registerAtAnyRelease(
  client: RollcallClient,
  at: InstanceAt,
  body: RegisterBody,
): Promise<{ readonly instance: Instance }> {
  try {
    return await client.register(at, body)
  } catch (error) {
    const fields = Object.keys(IS_OMITTED_FOR_OLDER_NODES) as (keyof RegisterBody)[]
    const newest = fields.findLast(
      (field) => IS_OMITTED_FOR_OLDER_NODES[field] && body[field] !== undefined,
    )
    if (newest === undefined || !hasCode(error, 'invalid_argument')) throw error
    return await registerAtAnyRelease(client, at, { ...body, [newest]: undefined })
  }
}

/**
 * Whether to repeat a failed registration. If the registry is full, a new instance is lost. An
 * instance that was confirmed before is retried until there is room again.
 */
export function isWorthRetry({ confirmed }: TrackedRegistration, error: RegistryError): boolean {
  const lacksRoom = error.code === 'engine_full' || error.details['what'] === 'instances'
  return lacksRoom ? confirmed !== undefined : mayPass(error)
}

/** Renews a batch. Reports each entry that the principal may not write, and renews the others. */
export async function renewAllowed(
  client: RollcallClient,
  batch: readonly Renewable[],
  onRefused: (entry: TrackedRegistration, error: RegistryError) => void,
): Promise<Outcome<HeartbeatsAnswer>> {
  for (let left = batch; left.length > 0;) {
    const outcome = await outcomeOf(client.renewMany(left.map(({ item }) => item)))
    if ('value' in outcome) return outcome
    const refused = new Set(left.filter(({ item }) => refusesService(outcome.error, item)))
    if (refused.size === 0) return outcome
    for (const { entry } of refused) onRefused(entry, outcome.error)
    left = left.filter((one) => !refused.has(one))
  }
  return { value: { renewed: 0, missing: [], superseded: [] } }
}

/**
 * Returns the results of a batch; empty if the response has none, as when a proxy sends its own
 * page.
 */
export function resultsIn(answer: unknown): readonly RegistrationResult[] {
  const results = (answer as { results?: unknown } | null | undefined)?.results
  return Array.isArray(results) ? (results as RegistrationResult[]) : []
}

/** Returns expected failures as a value and throws all others. */
export async function outcomeOf<T>(call: Promise<T>): Promise<Outcome<T>> {
  try {
    return { value: await call }
  } catch (error) {
    if (!isRegistryError(error)) throw error
    return { error }
  }
}

/**
 * Returns the error for an instance that an operator has cancelled. The registrar detects this when
 * a node rejects the same session that the node holds, which happens only after a cancel.
 */
export function cancelledByOther({
  registration: { service, id },
  session,
}: TrackedRegistration): RegistryError {
  const message = `An operator has cancelled instance "${id}" of "${service}". Restart its process to register it again.`
  return new RegistryError('superseded', message, { details: { session, cancelled: true } })
}

export function factsOf({ code, message }: RegistryError): LogFields {
  return { code, reason: message }
}

export function supersededBy({ service, id }: InstanceAt): RegistryError {
  const message = `A newer process has registered instance "${id}" of "${service}".`
  return new RegistryError('superseded', message, { details: { service, id } })
}

/** The server accepts 4 MiB, including the JSON around the items. */
export const OF_RENEWALS: BatchLimits = {
  itemsMax: LIMITS.heartbeatsMax,
  maxBytes: 4 * 1024 * 1024 - 1024,
}

/** The server accepts 1 MiB. The client adds its env and zone, and the session, to each item. */
export const OF_REGISTRATIONS: BatchLimits = {
  itemsMax: LIMITS.registrationsMax,
  maxBytes: 512 * 1024,
}

/** Splits items into batches. `sentOf` returns the value whose JSON counts as the item's size. */
export function requestsOf<T>(
  items: readonly T[],
  limits: BatchLimits,
  sentOf: (item: T) => object,
): readonly (readonly T[])[] {
  // One more for the comma.
  return batchesOf(items, limits, (item) => Buffer.byteLength(JSON.stringify(sentOf(item))) + 1)
}
