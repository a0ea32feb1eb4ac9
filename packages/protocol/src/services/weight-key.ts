/**
 * The rule for the metadata key `weight`, which many balancers read instead of an instance's weight.
 * The fronts build their answers with it, and the command and the dashboard predict those answers.
 * The first source that exists gives the key its value:
 *
 * 1. an operator's weight, unless the key was set later
 * 2. the instance's own value for the key
 * 3. the registered weight, unless it is 1
 *
 * `docs/adr/0061-weights-in-metadata.md` has the reasons. Pure.
 *
 * @module
 */

type Metadata = Readonly<Record<string, string>>

const DIGITS = /^\+?\d{1,10}$/
/** Spring parses the key as a Java `int`. */
const INT_MAX = 2 ** 31 - 1

/** Rounds a weight, but never down to 0, since 0 takes an instance out of the traffic. */
export function wholeWeight(exact: number): number {
  return exact === 0 ? 0 : Math.max(1, Math.round(exact))
}

/** Returns the metadata with an operator's whole weight, which replaces the value of the key. */
export function withOperatorWeight(metadata: Metadata, weight: number): Metadata {
  return { ...metadata, weight: String(weight) }
}

/** Returns the metadata with a registered whole weight, which never replaces a value of the key. */
export function withRegisteredWeight(metadata: Metadata, weight: number): Metadata {
  return weight === 1 ? metadata : { weight: String(weight), ...metadata }
}

/** Reads the key. Returns undefined if it is missing or not a whole number. */
export function weightKeyIn({ weight = '' }: Metadata): number | undefined {
  return DIGITS.test(weight) && Number(weight) <= INT_MAX ? Number(weight) : undefined
}
