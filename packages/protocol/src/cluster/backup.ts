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
  detail: Optional.String('What differs, or why it is skipped.'),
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
    changes: Type.Array(SubtreeChange, { description: 'The first 1,000 of each action.' }),
  },
  { description: 'Only with `ns`, also in a dry run.' },
)

const Deleted = Type.Object(
  Object.fromEntries(Object.keys(DELETED_NOUNS).map((kind) => [kind, Type.Integer()])) as Record<
    DeletedKind,
    TInteger
  >,
  {
    description:
      'What the restore would delete; only in a dry run of the whole catalog. `versions` are those of the history, and `candidates` hold or await a lock or a lead.',
  },
)

const ConsulServices = Type.Object(
  {
    kept: Field.Integer('Those of the registry, which stay as they are.'),
    restored: Field.Integer('Those that only the backup has, and that are added.'),
    skipped: Field.Integer('Those that only the backup has, and that are left out.'),
  },
  { description: "Registrations of Consul's agent API. Absent for a subtree." },
)

const Generation = Field.Integer(
  'The number of the active content, which increases with every restore.',
)

export const RestoreAnswer = Type.Object({
  generation: Generation,
  revision: Field.Integer(
    'Greater than every earlier revision, of this registry and of the backup.',
  ),
  count: Field.Integer('Number of keys in the backup.'),
  replacedWrites: Field.Integer(
    'Number of writes that arrived during the restore and were discarded.',
  ),
  tookMs: Type.Integer(),
  isEmptyOverData: Optional.Boolean(
    'True if the backup [has no data](../operate/recovery.md#after-a-loss-of-data), and the restore deletes some.',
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
      '`verifying`: receives and checks the file. `writing`: writes the new content. `flipping`: activates it. `cleaning`: reads it, and deletes the old content.',
  }),
  generation: Generation,
  progress: nullable(Type.Number(), 'Progress of this state, 0 to 1; null if unknown.'),
  error: Optional.Object(
    { code: Type.String(), detail: Type.String() },
    'Why the last restore failed, which then changed nothing.',
  ),
})
export type RestoreStatus = Static<typeof RestoreStatus>
