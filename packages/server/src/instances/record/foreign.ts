/**
 * The fact `foreign` of an instance: the name of a protocol, a space, and a JSON object with those of
 * its fields that no other fact has. A node of 0.1.0 drops it, and another release may have written
 * it, so a reader checks each field that it reads.
 *
 * @module
 */

import type { Protocol } from '@rollcall/protocol'

export function foreignFact(protocol: Protocol, fields: object): string {
  return `${protocol} ${JSON.stringify(fields)}`
}

/** Returns undefined for an instance of another protocol. */
export function foreignFields(
  protocol: Protocol,
  fact: string,
): Readonly<Record<string, unknown>> | undefined {
  if (!fact.startsWith(`${protocol} {`)) return undefined
  try {
    return JSON.parse(fact.slice(protocol.length + 1)) as Record<string, unknown>
  } catch {
    return undefined
  }
}
