/**
 * Resources in requests and responses. A resource has an id, a type, a namespace and properties.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Revision } from '../keys/kv.ts'
import { closedObject, Field, nullable, Optional, pageOf } from '../schemas.ts'

const Properties = Type.Record(Type.String(), Type.String(), {
  description: 'Names and values, both strings.',
})
const PropertiesPatch = Type.Record(Type.String(), nullable(Type.String()), {
  description: 'A merge patch (RFC 7396): null removes a property, absent properties stay.',
})
const Id = Type.String({ minLength: 1, description: 'Default: a generated id.' })
const Path = Field.String('The path of a namespace.')

export const FieldFault = Type.Object({
  property: Type.String(),
  reason: Field.String(
    'What is wrong, as a phrase that follows the name of the property, such as `is missing`.',
  ),
})
export type FieldFault = Static<typeof FieldFault>

export const Resource = Type.Object(
  {
    id: Field.String('Does not change when the resource is moved.'),
    ns: Field.String('The path of the namespace that contains the resource.'),
    type: Type.String(),
    properties: Properties,
    revision: Field.Integer("The revision of the resource's last change."),
    incomplete: Optional.Array(FieldFault, {
      description:
        "The properties that do not fit the built-in fields of the resource's type. lodastack's services do not receive an incomplete resource. Absent if the resource is complete.",
    }),
  },
  { title: 'resource' },
)
export type Resource = Static<typeof Resource>

export const ResourceList = pageOf({ resources: Type.Array(Resource) })
export type ResourceList = Static<typeof ResourceList>

/** All rows of one id, which may be in several namespaces. */
export const ResourceRows = Type.Object({ resources: Type.Array(Resource) })
export type ResourceRows = Static<typeof ResourceRows>

export const NewResource = closedObject({ id: Type.Optional(Id), properties: Properties })
export type NewResource = Static<typeof NewResource>

export const ReplaceBody = closedObject({
  resources: Type.Array(NewResource, { description: 'Up to 4,000; may be empty.' }),
  ifRevision: Optional.Integer({
    ...Revision,
    description:
      'Replace the resources only if no resource of this type in this namespace has changed since this revision.',
  }),
})

export const ReplaceAnswer = Type.Object({
  revision: Type.Integer(),
  ids: Type.Array(Type.String(), { description: 'In the order of the request.' }),
})
export type ReplaceAnswer = Static<typeof ReplaceAnswer>

export const ResourcePatch = closedObject({
  properties: PropertiesPatch,
  ifRevision: Optional.Like(Revision, 'Change the resource only if it has this revision.'),
})

const RowId = Type.String({ minLength: 1 })
const ifRevision = Optional.Like(
  Revision,
  'Apply the operation only if the resource had this revision before the batch.',
)

export const ResourceOperation = Type.Union([
  closedObject({
    add: closedObject({ ns: Path, id: Type.Optional(Id), properties: Properties }),
  }),
  closedObject({
    update: closedObject({ ns: Path, id: RowId, properties: PropertiesPatch, ifRevision }),
  }),
  closedObject({ delete: closedObject({ ns: Path, id: RowId, ifRevision }) }),
])
export type ResourceOperation = Static<typeof ResourceOperation>

export const BatchBody = closedObject({
  ops: Type.Array(ResourceOperation, { description: 'Up to 4,000, applied in order.' }),
})

export const BatchAnswer = Type.Object({
  revision: Type.Integer(),
  results: Type.Array(Resource, {
    description:
      'One result for each operation: the added or updated resource, or the last state of the deleted resource.',
  }),
})
export type BatchAnswer = Static<typeof BatchAnswer>

export const BatchCheck = Type.Object({
  problems: Type.Array(
    Type.Object({
      index: Field.Integer('The position of the operation, from 0.'),
      code: Field.String('The code of the error.'),
      detail: Type.String(),
    }),
    { description: 'One problem for each operation that a batch would reject, in their order.' },
  ),
})
export type BatchCheck = Static<typeof BatchCheck>

export const PlacementBody = closedObject({
  hostnames: Type.Array(Type.String(), { description: 'Up to 4,000.' }),
})

export const PlacementAnswer = Type.Object({
  namespaces: Type.Array(Type.Array(Path), {
    description:
      'For each hostname, the leaves whose `match` expression matches it, or `pool` if no leaf matches. The list of a hostname is empty if the caller may not read one of its leaves.',
  }),
})
export type PlacementAnswer = Static<typeof PlacementAnswer>

export const TransferBody = closedObject({
  from: Path,
  to: Path,
  ids: Field.Array(RowId, 'Distinct ids: up to 2,000 for a move, and 4,000 for a copy.'),
})
export type TransferBody = Static<typeof TransferBody>

export const TransferAnswer = Type.Object({
  revision: Type.Integer(),
  resources: Type.Array(Resource, { description: 'The resources in their new namespace.' }),
})
export type TransferAnswer = Static<typeof TransferAnswer>

/** The resources of the type `agent-rule` that apply to one machine. `agent-rules/` reads them. */
export const AgentRuleList = Type.Object({
  namespaces: Type.Array(Type.String(), {
    description: 'The leaves that contain the machine, or in which it would be placed.',
  }),
  guests: Optional.Array(Type.String(), {
    description:
      'The leaves in `namespaces` that list the machine, but are not its primary leaves. Their rules come after all other rules, regardless of `order`.',
  }),
  rules: Type.Array(Resource),
  token: Field.String('Send it as `after` to get 304 while nothing has changed.'),
})
export type AgentRuleList = Static<typeof AgentRuleList>

export const SearchHit = Type.Object({
  ...Resource.properties,
  matched: Type.Array(Type.String(), { description: 'The properties that matched.' }),
})
export type SearchHit = Static<typeof SearchHit>

export const SearchAnswer = Type.Object({
  hits: Type.Array(SearchHit),
  next: nullable(Type.String()),
  tookMs: Type.Number(),
  scanned: Field.Integer(
    'Number of values that were scanned because no index could answer the query.',
  ),
})
export type SearchAnswer = Static<typeof SearchAnswer>
