/**
 * Predicts what a change of a weight does for clients that count on a different scale than Rollcall,
 * such as Spring for instances with the weight 1 and the metadata `weight=100`. Pure.
 *
 * @module
 */

import { LIMITS } from '../limits.ts'
import type { Instance, PatchBody } from './instance.ts'
import { sharesOf } from './offer.ts'
import type { SiteChoice } from './service.ts'
import { shareText, type TrafficFacts } from './traffic.ts'
import {
  needsDefaultKey,
  weightKeyIn,
  weightKeySource,
  wholeWeight,
  withOperatorWeight,
  withRegisteredWeight,
} from './weight-key.ts'

export type WeightedInstance = TrafficFacts &
  Pick<
    Instance,
    'id' | 'zone' | 'metadata' | 'clientValues' | 'keepsWeightKey' | 'persistent' | 'protocol'
  >

export interface WeightChange {
  readonly weight: number
  /** A separate value for the metadata key `weight`. Without it, the weight replaces the key. */
  readonly key?: number
}

interface WeightedService {
  readonly instances?: readonly WeightedInstance[]
  readonly sites?: SiteChoice | undefined
  readonly consumers: readonly { readonly protocol: string }[]
}

interface ScaleWarning {
  readonly text: string
  /** Whether the change raises the weight for some clients and lowers it for others. */
  readonly isOpposed: boolean
}

interface Scale {
  readonly clients: string
  /** If set, the scale matters only for a service with an instance or a consumer of these protocols. */
  readonly protocols?: readonly string[]
  /** Whether the clients still call an instance with the weight 0, as if it had the weight 1. */
  readonly callsZero?: true
  weightOf(instance: WeightedInstance): number
}

/** Kratos 1, the original client of bilibili's protocol, uses this for a missing key and for 0. */
const KRATOS_1_WEIGHT = 10
/** Kratos 2 uses this for a missing key, with every protocol. */
const KRATOS_2_WEIGHT = 100
/** The significant digits of a computed weight, which hide the errors of floating point. */
const PRECISION = 7

const OWN_SCALE: Scale = {
  clients: 'the SDK, and DNS and Nacos clients that follow weights',
  weightOf: exactWeightOf,
}
const KEY_SCALES: readonly Scale[] = [
  {
    clients: 'Eureka and Consul clients that read the metadata "weight"',
    callsZero: true,
    weightOf: (one) => eurekaKeyOf(one) ?? 1,
  },
  {
    clients: 'bilibili clients',
    protocols: ['bilibili'],
    weightOf: (one) => bilibiliKeyOf(one) || KRATOS_1_WEIGHT,
  },
]

/** Returns the change that multiplies an instance's weight and its metadata key by the same factor. */
export function multipliedWeight(instance: WeightedInstance, factor: number): WeightChange {
  const weight = Math.min(tidy(exactWeightOf(instance) * factor), LIMITS.weightMax)
  const key = separateKeyOf(instance)
  return key === undefined ? { weight } : { weight, key: wholeWeight(key * factor) }
}

/** Returns the patches for a change, in order. A key counts only if it is set after the weight. */
export function weightPatchesOf({ weight, key }: WeightChange): PatchBody[] {
  const first = Number.isInteger(weight) ? { weight } : { exactWeight: weight }
  return key === undefined ? [first] : [first, { metadata: { weight: String(key) } }]
}

/** Describes a change on each scale. Returns undefined if all clients of the service use one scale. */
export function scaleWarningOf(
  instance: WeightedInstance,
  change: WeightChange,
  { instances = [], sites, consumers }: WeightedService,
): ScaleWarning | undefined {
  const changed = withChange(instance, change)
  const others = instances.filter(({ id, zone }) => id !== instance.id || zone !== instance.zone)
  const compared = [instance, changed, ...others.filter(({ status }) => status === 'up')]
  const protocols = new Set([...compared, ...consumers].map(({ protocol }) => protocol))
  const differing = [
    ...KEY_SCALES,
    ...kratos2Scales(compared, [instance, changed, ...others]),
  ].filter(
    (scale) =>
      (scale.protocols?.some((protocol) => protocols.has(protocol)) ?? true) &&
      compared.some((one) => scale.weightOf(one) !== one.weight),
  )
  if (differing.length === 0) return undefined

  const scales = [OWN_SCALE, ...differing]
  const effects = scales.map((scale) => {
    const [before, after] = [instance, changed].map((one) => {
      const [share = 0] = sharesOf(
        [one, ...others].map((each) => onScale(each, scale)),
        sites,
      )
      return `${scale.weightOf(one)} (${shareText(share)})`
    })
    return `For ${scale.clients}, its weight and share go from ${before} to ${after}.`
  })
  const steps = scales.map((scale) => scale.weightOf(changed) - scale.weightOf(instance))
  const subject = `Clients count the weight of "${instance.id}" on different scales.`
  return {
    text: [subject, ...effects].join(' ') + adviceFor(instance, change),
    isOpposed: steps.some((step) => step > 0) && steps.some((step) => step < 0),
  }
}

/** Returns the scales of Kratos 2, which matter only if it finds the key on some but not all instances. */
function kratos2Scales(
  compared: readonly WeightedInstance[],
  all: readonly WeightedInstance[],
): Scale[] {
  const sources = new Set(all.map((one) => weightKeySource(one, one.clientValues)))
  const readers = [{ name: "bilibili's protocol", protocols: ['bilibili'], keyOf: bilibiliKeyOf }]
  if (!needsDefaultKey(sources))
    readers.push({ name: 'Eureka or Consul', protocols: ['eureka', 'consul'], keyOf: eurekaKeyOf })
  return readers
    .filter(({ keyOf }) => new Set(compared.map((one) => keyOf(one) === undefined)).size > 1)
    .map(({ name, protocols, keyOf }) => ({
      clients: `Kratos 2 with ${name}`,
      protocols,
      weightOf: (one) => keyOf(one) ?? KRATOS_2_WEIGHT,
    }))
}

/** Returns the key that Eureka and Consul clients get, apart from the default key. */
function eurekaKeyOf(instance: WeightedInstance): number | undefined {
  return weightKeyIn(withRegisteredWeight(metadataOf(instance), instance.weight))
}

function bilibiliKeyOf(instance: WeightedInstance): number | undefined {
  return weightKeyIn(metadataOf(instance))
}

function adviceFor(instance: WeightedInstance, change: WeightChange): string {
  if (change.key !== undefined || separateKeyOf(instance) === undefined) return ''
  return ' To keep the scales in proportion, use a factor instead of a weight: "rollcall weight SERVICE ID --factor 0.5" halves both.'
}

function onScale(instance: WeightedInstance, scale: Scale): TrafficFacts {
  if (scale === OWN_SCALE) return instance
  const weight = Math.max(scale.weightOf(instance), scale.callsZero ? 1 : 0)
  return { ...instance, weight, exactWeight: undefined }
}

function withChange(instance: WeightedInstance, { weight, key }: WeightChange): WeightedInstance {
  const registered = instance.clientValues?.weight ?? exactWeightOf(instance)
  // The catalog stores only the values that differ from the registration.
  const isReset = instance.persistent === true && weight === registered
  return {
    ...instance,
    weight: wholeWeight(weight),
    exactWeight: weight,
    metadata: key === undefined ? instance.metadata : withOperatorWeight(instance.metadata, key),
    clientValues: isReset ? {} : { weight: registered },
    keepsWeightKey: key !== undefined,
  }
}

/** Returns the number that clients read in the key, or undefined if the key only follows the weight. */
function separateKeyOf(instance: WeightedInstance): number | undefined {
  const own = instance.metadata['weight']
  if (own === undefined) return undefined
  const key = weightKeyIn(metadataOf(instance)) ?? 1
  return key === exactWeightOf(instance) && own === String(key) ? undefined : key
}

function metadataOf(instance: WeightedInstance): Instance['metadata'] {
  const { metadata, weight, clientValues, keepsWeightKey } = instance
  const isReplaced = clientValues?.weight !== undefined && keepsWeightKey !== true
  return isReplaced ? withOperatorWeight(metadata, weight) : metadata
}

function exactWeightOf({ weight, exactWeight = weight }: TrafficFacts): number {
  return exactWeight
}

function tidy(value: number): number {
  return Number(value.toPrecision(PRECISION))
}
