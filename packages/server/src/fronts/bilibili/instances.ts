/**
 * Translates instances between the registry and this protocol: field names, statuses, times.
 *
 * @module
 */

import { invalidArgument, LIMITS, isObject, type InstanceStatus } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import {
  metadataWithWeight,
  type FactsRequest,
  type Instances,
  type ShownInstance,
} from '../../operations/index.ts'
import {
  statusBitOf,
  encodeTimes,
  lastChangeOf,
  type OuterTimes,
} from '../shared/discovery-instances.ts'
import { nameAsJson } from '../shared/requests/foreign-names.ts'
import { membersOf, unquoted } from './json-texts.ts'
import type { Parameters } from './parameters.ts'

/** The registry has no regions, so a region is kept as a tag with this prefix. */
const REGION_TAG = 'region='
const WEIGHT = /^\d{1,7}$/

/** An instance with its last renewal. */
export type RenewedInstance = ReturnType<Instances['instance']>

/** Overrides for the shown env and zone of an instance. */
export interface ShownAs {
  readonly env?: string | undefined
  readonly zone?: string | undefined
}

/** Throws `invalid_argument` for any status except 1 and 2. */
export function parseStatus(text: string): InstanceStatus {
  if (text === '1') return 'up'
  if (text === '2') return 'starting'
  throw invalidArgument('status must be 1 or 2.', { field: 'status' })
}

/** Encodes an instance as JSON. */
export function encodeInstance(shown: ShownInstance, seen: OuterTimes, as: ShownAs = {}): string {
  const { service, zone, id, record } = shown
  const { addresses, version, tags } = record.content
  const metadata = metadataWithWeight(record.content)
  const region = tags.find((tag) => tag.startsWith(REGION_TAG))?.slice(REGION_TAG.length) ?? ''
  // Every renewal returns this JSON, so it is built as text, without an intermediate object.
  return (
    `{"region":${JSON.stringify(region)},"zone":${nameAsJson(as.zone ?? zone)},` +
    `"env":${nameAsJson(as.env ?? service.env)},"appid":${nameAsJson(service.name)},` +
    `"hostname":${nameAsJson(id)},"addrs":${JSON.stringify(addresses)},` +
    `"version":${JSON.stringify(version)},"metadata":${JSON.stringify(metadata)},` +
    `"status":${statusBitOf(shown)},${encodeTimes(shown, seen)}}`
  )
}

/** Encodes an instance as JSON, with its current times. */
export function encodeNow({ instance, lastRenewedAtMs }: RenewedInstance): string {
  const latest = lastChangeOf(instance.service)
  return encodeInstance(instance, { latest, renewedAtMs: lastRenewedAtMs })
}

/** Reads the facts of a registration. Throws `invalid_argument`. */
export function readFacts(parameters: Parameters): FactsRequest {
  const addresses = parameters.list('addrs')
  if (addresses.length === 0) throw invalidArgument('addrs is missing.', { field: 'addrs' })
  const metadata = parseMetadata(parameters.text('metadata'))
  const region = parameters.text('region')
  return {
    addresses,
    status: parseStatus(parameters.text('status')),
    version: parameters.shortText('version', LIMITS.versionMaxLength),
    metadata,
    weight: weightInMetadata(metadata),
    tags: region === '' ? [] : [`${REGION_TAG}${region}`],
  }
}

/** Parses metadata, a JSON object whose values become strings as they are written. Throws `invalid_argument`. */
export function parseMetadata(text: string): Readonly<Record<string, string>> {
  if (text === '') return {}
  const value = tryJson(text)
  if (value === null) return {}
  if (!isObject(value)) {
    throw invalidArgument('metadata must be a string with a JSON object.', { field: 'metadata' })
  }
  if (Object.values(value).every((part) => typeof part === 'string'))
    return value as Record<string, string>
  return Object.fromEntries(Array.from(membersOf(text), ([key, part]) => [key, unquoted(part)]))
}

/** Returns the weight from the metadata, if it is an integer in the range of the registry. */
export function weightInMetadata({
  weight = '',
}: Readonly<Record<string, string>>): number | undefined {
  return WEIGHT.test(weight) && Number(weight) <= LIMITS.weightMax ? Number(weight) : undefined
}
