/**
 * Path and query parameters that identify services and instances.
 *
 * @module
 */

import { Name } from '@rollcall/protocol'
import { Type, type Static } from 'typebox'
import type { InstanceRef } from '../../operations/index.ts'

export const InstanceParams = Type.Object({ service: Name, id: Name })
export type InstanceParams = Static<typeof InstanceParams>

export const ServiceParams = Type.Object({ service: Name })
export type ServiceParams = Static<typeof ServiceParams>

export const ENV = Type.Optional(Name)

const PLACE = {
  env: ENV,
  zone: Type.Optional(
    Type.String({
      ...Name,
      description: 'Required only if the instance is registered in several zones.',
    }),
  ),
}

/** A query with env and zone only. */
export const PlaceQuery = Type.Object(PLACE, { additionalProperties: false })
export type PlaceQuery = Static<typeof PlaceQuery>

/** Identifies an instance. The env defaults to that of the node. */
export function refOf(
  place: { readonly env: string },
  { service, id }: InstanceParams,
  { env, zone }: PlaceQuery,
): InstanceRef {
  return { env: env ?? place.env, service, zone, id }
}
