/**
 * The fact `foreign` of an instance: the name of a front, a space, and a JSON object with the fields
 * of its protocol that Rollcall does not model. A node of 0.1.0 drops it, and another release may
 * have written it, so a front checks each field that it reads.
 *
 * @module
 */

type Front = 'eureka' | 'consul'

export function foreignFact(front: Front, fields: object): string {
  return `${front} ${JSON.stringify(fields)}`
}

/** Returns undefined for an instance of another protocol. */
export function foreignFields(
  front: Front,
  fact: string,
): Readonly<Record<string, unknown>> | undefined {
  if (!fact.startsWith(`${front} {`)) return undefined
  try {
    return JSON.parse(fact.slice(front.length + 1)) as Record<string, unknown>
  } catch {
    return undefined
  }
}
