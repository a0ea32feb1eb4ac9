/**
 * The calls of the registrar, and their outcomes.
 *
 * @module
 */

import {
  RegistryError,
  hasCode,
  type Instance,
  type RegisterBody,
  type RegistrationResult,
} from '@rollcall/protocol'
import type { RollcallClient } from './client.ts'
import type { InstanceAt } from './paths.ts'
import { isRegistryError } from './problems.ts'
import type { Entry } from './registration-table.ts'

/** Nodes of earlier releases reject `statusReason`. They must still receive the status. */
export async function registerAtAnyRelease(
  client: RollcallClient,
  at: InstanceAt,
  body: RegisterBody,
): Promise<{ readonly instance: Instance }> {
  const { statusReason, ...known } = body
  try {
    return await client.register(at, body)
  } catch (error) {
    if (statusReason === undefined || !hasCode(error, 'invalid_argument')) throw error
    return await client.register(at, known)
  }
}

/** A proxy may answer with a page of its own. */
export function resultsIn(answer: unknown): readonly RegistrationResult[] {
  const results = (answer as { results?: unknown } | null | undefined)?.results
  return Array.isArray(results) ? (results as RegistrationResult[]) : []
}

/** Returns expected failures as a value and throws all others. */
export async function outcomeOf<T>(
  call: Promise<T>,
): Promise<{ readonly value: T } | { readonly error: RegistryError }> {
  try {
    return { value: await call }
  } catch (error) {
    if (!isRegistryError(error)) throw error
    return { error }
  }
}

/** The node has rejected the very session that it holds, which it does only after a cancel. */
export function cancelledByOther({ registration: { service, id }, session }: Entry): RegistryError {
  const message = `An operator has cancelled instance "${id}" of "${service}". Restart its process to register it again.`
  return new RegistryError('superseded', message, { details: { session, cancelled: true } })
}
