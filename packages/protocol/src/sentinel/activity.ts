/**
 * The current activity of a Sentinel application's resources.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Field, Optional } from '../schemas.ts'
import { MachineId, Missing } from './sentinel.ts'

const FIGURES = {
  passedQps: Type.Number({ description: 'Passed calls per second.' }),
  blockedQps: Type.Number({ description: 'Blocked calls per second.' }),
  failedQps: Type.Number({ description: 'Calls per second that ended with an exception.' }),
  threads: Field.Integer('The number of calls in progress.'),
  responseMs: Type.Number({ description: 'The mean response time; 0 if no call has ended.' }),
  minutePassed: Field.Integer('The passed calls of the last minute.'),
  minuteBlocked: Field.Integer('The blocked calls of the last minute.'),
}
export type SentinelFigures = Readonly<Record<keyof typeof FIGURES, number>>

export const SENTINEL_SORT_FIELDS = [
  'resource',
  'passedQps',
  'blockedQps',
  'failedQps',
  'threads',
  'responseMs',
  'minutePassed',
  'minuteBlocked',
] as const
export type SentinelSortField = (typeof SENTINEL_SORT_FIELDS)[number]

export const SentinelActivity = Type.Object({
  app: Type.String(),
  resources: Type.Array(
    Type.Object({
      resource: Type.String(),
      id: Optional.String('In a tree: identifies this row in later answers.'),
      depth: Optional.Integer({
        description:
          'In a tree: the number of ancestors. A row of depth 0 is an entrance (a Sentinel context), not a resource.',
      }),
      ...FIGURES,
    }),
    { description: 'In a tree, each row is followed by its descendants.' },
  ),
  total: Field.Integer('How many rows match, including those beyond `limit`.'),
  machines: Field.Integer('The number of machines in the sums.'),
  byMachine: Optional.Array(
    Type.Object({ machine: MachineId, hostname: Type.String(), ...FIGURES }),
    {
      description:
        'For a list with `resource`: its figures on each machine in the sums, busiest first.',
    },
  ),
  missing: Missing,
})
export type SentinelActivity = Static<typeof SentinelActivity>
