/**
 * The messages of a restore. Only the server knows the format of a backup; clients check that its
 * last line is present.
 *
 * @module
 */

import { Type, type Static, type TInteger } from 'typebox'
import { Field, nullable, Optional } from '../schemas.ts'
import { DELETED_NOUNS, type DeletedKind } from './restore-text.ts'

export const SubtreeChange = Type.Object({
  action: Type.Enum(['added', 'changed', 'removed', 'skipped']),
  kind: Type.Enum(['namespace', 'resource', 'template', 'type']),
  ns: Optional.String('Absent for a type.'),
  type: Optional.String(),
  id: Optional.String(),
  key: Optional.String('The primary key, if the type has one.'),
  detail: Optional.String('What differs, or why the object is skipped.'),
})
export type SubtreeChange = Static<typeof SubtreeChange>

const SubtreeReport = Type.Object(
  {
    counts: Type.Object({
      added: Type.Integer(),
      changed: Type.Integer(),
      removed: Type.Integer(),
      skipped: Type.Integer(),
      unchanged: Type.Integer(),
    }),
    changes: Type.Array(SubtreeChange, { description: 'The first 1,000 changes for each action.' }),
  },
  {
    description: 'The changes in the restored subtree. Only with `ns`; a dry run returns them too.',
  },
)

const Deleted = Type.Object(
  Object.fromEntries(Object.keys(DELETED_NOUNS).map((kind) => [kind, Type.Integer()])) as Record<
    DeletedKind,
    TInteger
  >,
  {
    description:
      'What the restore would delete; only in a dry run of the whole catalog. `versions` counts the versions in the history. `candidates` counts the lock owners and election candidates, including those that wait in a queue.',
  },
)

const ConsulServices = Type.Object(
  {
    kept: Field.Integer('The number of registrations in the registry, which stay unchanged.'),
    restored: Field.Integer(
      'The number of registrations that exist only in the backup, and are added.',
    ),
    skipped: Field.Integer(
      'The number of registrations that exist only in the backup, and are skipped.',
    ),
  },
  { description: "Registrations of Consul's agent API. Absent for a subtree." },
)

const Generation = Field.Integer(
  "The generation of the catalog's current content, which increases with every restore.",
)

export const RestoreAnswer = Type.Object({
  generation: Generation,
  revision: Field.Integer(
    'The revision after the restore. It is greater than every earlier revision, of this registry and of the backup.',
  ),
  count: Field.Integer(
    'Number of records in the backup: keys, their versions, namespaces, resources and all other content.',
  ),
  replacedWrites: Field.Integer(
    'Number of writes that arrived during the restore and were discarded. With etcd, a lower bound.',
  ),
  tookMs: Type.Integer(),
  isEmptyOverData: Optional.Boolean(
    'True if the backup [has no data](../operate/recovery.md#after-a-loss-of-data), and the restore deletes existing data.',
  ),
  isStale: Optional.Boolean('True if the backup was taken without a majority.'),
  deleted: Type.Optional(Deleted),
  consulServices: Type.Optional(ConsulServices),
  subtree: Type.Optional(SubtreeReport),
})
export type RestoreAnswer = Static<typeof RestoreAnswer>

const RESTORE_STATES = ['idle', 'verifying', 'writing', 'flipping', 'cleaning'] as const

export const RestoreStatus = Type.Object({
  state: Type.Enum([...RESTORE_STATES], {
    description:
      '`verifying`: the node is receiving and checking the file. `writing`: it is writing the new content. `flipping`: it is activating the new content. `cleaning`: it is loading the new content and deleting the old content.',
  }),
  generation: Generation,
  progress: nullable(Type.Number(), 'Progress of this state, 0 to 1; null if unknown.'),
  error: Optional.Object(
    { code: Type.String(), detail: Type.String() },
    'Why the last restore failed. The failed restore changed nothing.',
  ),
})
export type RestoreStatus = Static<typeof RestoreStatus>
