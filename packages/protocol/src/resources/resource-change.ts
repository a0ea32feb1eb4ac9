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
    alsoIn: Type.Optional(
      Type.Array(Type.String(), {
        description:
          'For a deleted machine: the other namespaces that had its hostname, and that the caller may read. Absent if that is unknown.',
      }),
    ),
  },
  { title: 'edit' },
)
export type ResourceEdit = Static<typeof ResourceEdit>

const DeletedNamespace = Type.Object(
  {
    path: Field.String('It counts as a child of its last parent.'),
    settings: Type.Optional(
      Type.Object(
        { kind: Type.Enum(['leaf', 'inner']), match: Optional.String(), comment: Type.String() },
        {
          description:
            'Absent after a purge, or if a node of an earlier release has deleted the namespace.',
        },
      ),
    ),
  },
  { title: 'deleted namespace' },
)
export type DeletedNamespace = Static<typeof DeletedNamespace>

export const ResourceChange = Type.Object(
  {
    id: Type.String(),
    at: Field.Integer('The time of its last transaction, in epoch milliseconds.'),
    origin: Type.Enum(['client', 'node'], {
      description: '`node`: the node has removed a dead machine, or followed its agent.',
    }),
    principal: Optional.String('Absent on a node without an access file.'),
    ...SUBJECT_FIELDS,
    undoes: Optional.String('The id of the change that this one undoes, as its client says.'),
    deletedNamespaces: Type.Optional(
      Type.Array(DeletedNamespace, { description: 'Oldest first. Absent if there are none.' }),
    ),
    counts: Type.Array(Type.Object({ ...KIND, count: Type.Integer() }), {
      description: 'All edits that the caller may read, whatever the query selects.',
    }),
    hasGap: Field.Boolean('Whether edits are missing: too old, too large, or purged.'),
    edits: Type.Array(ResourceEdit, { description: 'Oldest first.' }),
  },
  { title: 'change' },
)
export type ResourceChange = Static<typeof ResourceChange>

const HistoryReach = Type.Object(
  {
    since: nullable(Type.Integer(), {
      description:
        'The time of the oldest record, in epoch milliseconds. Null if the history is empty.',
    }),
    shortened: Type.Array(
      Type.Object({
        origin: Type.Enum(['client', 'node']),
        principal: Optional.String('Absent if there is none, or if the caller may not learn it.'),
        since: Field.Integer('Its changes are complete since this time, in epoch milliseconds.'),
      }),
      {
        description:
          'The principals that have lost newer records in the selected namespaces, because they held the most of a full history. The latest first.',
      },
    ),
  },
  {
    title: 'reach',
    description: 'How far back the history reaches. Nodes of earlier releases omit it.',
  },
)
export type HistoryReach = Static<typeof HistoryReach>

export const ResourceChangeList = pageOf({
  changes: Type.Array(ResourceChange, {
    description: 'Newest first, each with its first 10 edits that the query selects.',
  }),
  isRecording: Field.Boolean('False if the history is turned off on this node.'),
  reach: Type.Optional(HistoryReach),
})
export type ResourceChangeList = Static<typeof ResourceChangeList>

export const ResourceChangePage = pageOf({ change: ResourceChange })
export type ResourceChangePage = Static<typeof ResourceChangePage>
