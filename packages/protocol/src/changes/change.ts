/**
 * The rows of `GET /changes`, which answers "what has changed?".
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { SUBJECT_FIELDS } from '../access/subject.ts'
import { ResourceChange } from '../resources/resource-change.ts'
import { Field, Optional, pageOf } from '../schemas.ts'
import { CHANGE_ACTIONS, CHANGE_KINDS, CHANGE_SOURCES } from './change-kinds.ts'

const UP = 'How many instances of the service were `up` afterwards.'

export const ChangeEffect = Type.Object({
  env: Type.String(),
  service: Type.String(),
  count: Field.Integer('The number of affected instances.'),
  up: Field.Integer(UP),
  at: Field.Integer('When `up` was counted, in epoch milliseconds.'),
})
export type ChangeEffect = Static<typeof ChangeEffect>

export const ChangeRow = Type.Object({
  id: Field.String('Identifies the row among the rows of this node.'),
  at: Field.Integer('The time of its last event, in epoch milliseconds.'),
  firstAt: Field.Integer('The time of its first event.'),
  kind: Type.Enum([...CHANGE_KINDS]),
  action: Type.Enum([...CHANGE_ACTIONS]),
  name: Field.String('The service, machine, key, resource, namespace or Sentinel application.'),
  env: Optional.String('The env of a service.'),
  count: Field.Integer('The number of instances, or else how often it happened.'),
  names: Optional.Integer(
    'Only in a row for many keys or machines: their number. `name` is then the start that the keys share, or empty.',
  ),
  repeats: Optional.Integer(
    'The number of events, if it happened to an instance more than once. Also the number of similar changes of resources in one row; `resources` is then the newest one, without its edits.',
  ),
  ids: Type.Optional(Field.Array(Type.String(), 'The first three instances or machines.')),
  total: Optional.Integer(
    'How many instances the service had afterwards. For the end of a drain: how many drains the machine still had.',
  ),
  up: Optional.Integer(UP),
  hadOutage: Optional.Boolean('True if no instance was `up` after one of its events.'),
  outages: Optional.Integer(
    'The number of separate outages during which the events of this row occurred, if there were several.',
  ),
  endedOutage: Optional.Boolean('True if one of its events brought an instance `up` in an outage.'),
  version: Optional.String('The version of the instances.'),
  earlierVersion: Optional.String('The version that a deployment has replaced.'),
  running: Optional.Integer(
    'How many instances had the deployed version afterwards. Absent if the service had more than 32 versions.',
  ),
  removed: Optional.Integer(
    'How many instances of earlier versions have deregistered in a deployment.',
  ),
  replaced: Optional.Integer(
    'How many instances of the earlier version deregistered and were then replaced by a registration of that same version. `removed` does not count them.',
  ),
  detail: Optional.String('A reason, a status, a weight, or the kind of Sentinel rules.'),
  holdMs: Optional.Integer('The duration of the hold of a machine.'),
  principal: Optional.String('Who has made the change, if that is known.'),
  ...SUBJECT_FIELDS,
  revision: Optional.Integer('The resulting version of a key, if its history has that version.'),
  earlierRevision: Optional.Integer('The version before the change, if the history has it.'),
  effects: Type.Optional(Field.Array(ChangeEffect, 'The services that a machine has affected.')),
  resources: Type.Optional(ResourceChange),
})
export type ChangeRow = Static<typeof ChangeRow>

export const ChangeSource = Type.Object({
  source: Type.Enum([...CHANGE_SOURCES]),
  completeSince: Field.Integer('Earlier changes of this source may be missing.'),
})
export type ChangeSource = Static<typeof ChangeSource>

export const ChangeList = pageOf({
  changes: Field.Array(ChangeRow, 'Newest first.'),
  since: Field.Integer('The start of the period, in epoch milliseconds.'),
  sources: Field.Array(ChangeSource, 'How far back each source of the answer reaches.'),
  gaps: Field.Array(Type.String(), 'Sentences about changes that the answer may lack.'),
  node: Field.String('The node that answers.'),
  env: Field.String('The default env of that node.'),
})
export type ChangeList = Static<typeof ChangeList>
