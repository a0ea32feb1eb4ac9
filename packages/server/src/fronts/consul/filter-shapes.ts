/**
 * The fields that a filter may select, for each kind of answer.
 *
 * @module
 */

import type { Shape } from './filter.ts'

const TEXTS = ['text'] as const
const MAP = { '*': 'text' } as const
const WEIGHTS = { Passing: 'number', Warning: 'number' } as const
const ADDRESSES = { '*': { Address: 'text', Port: 'number' } } as const
/**
 * No instance is part of a service mesh, but clients filter on these fields to exclude mesh
 * services.
 */
const CONNECT = { Native: 'flag' } as const

const PLACE = {
  ID: 'text',
  Node: 'text',
  Address: 'text',
  Datacenter: 'text',
  TaggedAddresses: MAP,
} as const

export const NODE_SHAPE: Shape = { ...PLACE, Meta: MAP }

export const SERVICE_SHAPE: Shape = {
  Kind: 'text',
  ID: 'text',
  Service: 'text',
  Tags: TEXTS,
  Address: 'text',
  TaggedAddresses: ADDRESSES,
  Meta: MAP,
  Port: 'number',
  Weights: WEIGHTS,
  EnableTagOverride: 'flag',
  Connect: CONNECT,
}

export const CHECK_SHAPE: Shape = {
  Node: 'text',
  CheckID: 'text',
  Name: 'text',
  Status: 'text',
  Notes: 'text',
  Output: 'text',
  ServiceID: 'text',
  ServiceName: 'text',
  ServiceTags: TEXTS,
  Type: 'text',
}

export const HEALTH_SHAPE: Shape = {
  Node: NODE_SHAPE,
  Service: SERVICE_SHAPE,
  Checks: [CHECK_SHAPE],
}

export const CATALOG_SHAPE: Shape = {
  ...PLACE,
  NodeMeta: MAP,
  ServiceKind: 'text',
  ServiceID: 'text',
  ServiceName: 'text',
  ServiceTags: TEXTS,
  ServiceAddress: 'text',
  ServiceTaggedAddresses: ADDRESSES,
  ServiceWeights: WEIGHTS,
  ServiceMeta: MAP,
  ServicePort: 'number',
  ServiceEnableTagOverride: 'flag',
  ServiceConnect: CONNECT,
}
