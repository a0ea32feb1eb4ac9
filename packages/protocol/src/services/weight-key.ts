/**
 * The rule for the metadata key `weight`, which many balancers read instead of an instance's weight.
 * The fronts build their answers with it, and the command and the dashboard predict those answers.
 * The first source that exists gives the key its value:
 *
 * 1. an operator's weight, unless the key was set later
 * 2. the instance's own value for the key
 * 3. the registered weight, unless it is 1
 * 4. the weight 1, if the service `needsDefaultKey`
 *
 * `docs/adr/0061-weights-in-metadata.md` has the reasons. Pure.
 *
 * @module
 */

type Metadata = Readonly<Record<string, string>>

/** Who gives the key of an instance its value, if anyone does. */
export type WeightKeySource = 'application' | 'registry' | 'none'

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

/** Returns the source for an instance. `clientValues` has a weight if an operator has replaced it. */
export function weightKeySource(
  { metadata, weight }: { readonly metadata: Metadata; readonly weight: number },
  clientValues: { readonly weight?: number | undefined } | undefined,
): WeightKeySource {
  if (metadata['weight'] !== undefined) return 'application'
  return weight === 1 && clientValues?.weight === undefined ? 'none' : 'registry'
}

/**
 * Whether the instances of a service that lack the key must get it, given the sources of all its
 * instances. Balancers count a missing key as 1, 10 or 100, so the registry must not add the key to
 * only some instances. But an application that sets the key may rely on its balancer's default.
 */
export function needsDefaultKey(sources: ReadonlySet<WeightKeySource>): boolean {
  return sources.has('registry') && !sources.has('application')
}

/** Returns the metadata with the weight 1, unless it has the key. */
export function withDefaultKey(metadata: Metadata): Metadata {
  return { weight: '1', ...metadata }
}

/** Reads the key. Returns undefined if it is missing or not a whole number. */
export function weightKeyIn({ weight = '' }: Metadata): number | undefined {
  return DIGITS.test(weight) && Number(weight) <= INT_MAX ? Number(weight) : undefined
}
