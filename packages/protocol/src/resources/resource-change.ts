/**
 * The history of resources in responses. A *change* is one action of a client, and has an *edit* for
 * each resource.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { SUBJECT_FIELDS } from '../access/subject.ts'
import { CHANGE_ID_PATTERN } from '../names.ts'
import { Field, nullable, Optional, pageOf } from '../schemas.ts'

export const ChangeId = Type.String({
  pattern: CHANGE_ID_PATTERN,
  description: 'Up to 64 letters, digits, dots, hyphens and underscores.',
})

const KIND = {
  action: Type.Enum(['add', 'update', 'move', 'delete']),
  type: Type.String(),
  template: Optional.Boolean('True for the template of a branch.'),
}
const values = (description: string) =>
  Type.Record(Type.String(), nullable(Type.String()), { description })

export const ResourceEdit = Type.Object(
  {
    ...KIND,
    id: Type.String(),
    key: Optional.String('The primary key, such as a hostname. Absent if the type has none.'),
    ns: nullable(Type.String(), {
      description:
        'The present path of the namespace. A deleted one counts as a child of its last parent. Null for a move to a namespace that the caller may not read.',
    }),
    from: Type.Optional(
      nullable(Type.String(), {
        description:
          'Only for a move: the former namespace, or null if the caller may not read it.',
      }),
    ),
    before: values(
      'The old values of the changed properties; null for a property that was absent. A delete has all properties.',
    ),
    after: values('The new values, likewise. An add has all properties.'),
    ipFromAgent: Optional.Boolean('True for a deleted machine whose `ip` came from its agent.'),
  },
  { title: 'edit' },
)
export type ResourceEdit = Static<typeof ResourceEdit>

export const ResourceChange = Type.Object(
  {
    id: Type.String(),
    at: Field.Integer('The time of its last transaction, in epoch milliseconds.'),
    origin: Type.Enum(['client', 'node'], {
      description: '`node`: the node has removed a dead machine, or followed its agent.',
    }),
    principal: Optional.String('Absent on a node without an access file.'),
    ...SUBJECT_FIELDS,
    counts: Type.Array(Type.Object({ ...KIND, count: Type.Integer() }), {
      description: 'All edits that the caller may read, whatever the query selects.',
    }),
    hasGap: Field.Boolean('Whether edits are missing: too old, too large, or purged.'),
    edits: Type.Array(ResourceEdit, { description: 'Oldest first.' }),
  },
  { title: 'change' },
)
export type ResourceChange = Static<typeof ResourceChange>

export const ResourceChangeList = pageOf({
  changes: Type.Array(ResourceChange, {
    description: 'Newest first, each with its first 10 edits that the query selects.',
  }),
  isRecording: Field.Boolean('False if the history is turned off on this node.'),
})
export type ResourceChangeList = Static<typeof ResourceChangeList>

export const ResourceChangePage = pageOf({ change: ResourceChange })
export type ResourceChangePage = Static<typeof ResourceChangePage>
