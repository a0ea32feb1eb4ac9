/**
 * The names in a message. Thousands of records have only a few origins and services, so a message
 * lists each of them once and refers to them by index.
 *
 * @module
 */

import { getOrAdd } from '@rollcall/runtime'
import type { InstanceKey } from '../../record/instance-key.ts'
import type { OriginWriter } from '../../record/origins.ts'
import type { PartReader } from '../../record/part-reader.ts'
import type { Origin } from '../../record/stamp.ts'
import { FIRST_PEER_VERSION, PRINCIPALS_PEER_VERSION } from './peer-version.ts'

export type ServicePlace = Omit<InstanceKey, 'id'>

/** Far more than a valid message contains. */
const LISTED_MAX = 20_000

/** Collects the names of one message. */
export class NameWriter implements OriginWriter {
  /** True when the reader accepts facts that the first release does not know. */
  readonly takesLaterFacts: boolean
  readonly takesPrincipals: boolean
  readonly places: (readonly [env: string, service: string, zone: string])[] = []
  readonly origins: (readonly [node: string, inc: number])[] = []
  readonly #places = new Map<string, number>()
  readonly #origins = new Map<string, number>()
  /** A cache, since most stamps share the object of their origin. */
  readonly #met = new Map<Origin, number>()

  /** `version` is the message version of the reader. */
  constructor(version: number) {
    this.takesLaterFacts = version > FIRST_PEER_VERSION
    this.takesPrincipals = version >= PRINCIPALS_PEER_VERSION
  }

  place({ env, service, zone }: ServicePlace): number {
    // Unique, since names contain no spaces.
    const text = `${env} ${service} ${zone}`
    return getOrAdd(this.#places, text, () => this.places.push([env, service, zone]) - 1)
  }

  origin(origin: Origin): number {
    let at = this.#met.get(origin)
    if (at === undefined) {
      const { node, inc } = origin
      at = getOrAdd(this.#origins, `${inc} ${node}`, () => this.origins.push([node, inc]) - 1)
      this.#met.set(origin, at)
    }
    return at
  }
}

export function readPlaces(part: unknown, reader: PartReader): ServicePlace[] {
  return reader.list(part, LISTED_MAX, (item) => {
    const fields = reader.fields(item, 3)
    const env = reader.name(fields[0])
    const service = reader.name(fields[1])
    return { env, service, zone: reader.name(fields[2]) }
  })
}
