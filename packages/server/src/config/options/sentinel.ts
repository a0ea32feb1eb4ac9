/**
 * How long machines of Sentinel clients stay in the lists (`sentinel.…`). These options have no
 * flags.
 *
 * @module
 */

import { LIMITS } from '@rollcall/protocol'
import { Type } from 'typebox'
import { limit, CENTURY_MS } from '../field-notes.ts'

export const SentinelSchema = Type.Object(
  {
    unhealthyAfterMs: limit(
      60_000,
      {
        description:
          'Time without a heartbeat after which a machine is unhealthy. Clients send one every 5 or 10 seconds.',
        unit: 'milliseconds',
        raising: 'A machine that is gone stays healthy for longer.',
        lowering: 'A machine that pauses for a moment becomes unhealthy.',
      },
      { minimum: 30_000, maximum: LIMITS.ttlMaxMs },
    ),
    removeAfterMs: timer(
      'Time since its last heartbeat after which a machine is removed. 0 disables the removal; a shorter time than 300,000 counts as 300,000.',
      'Machines that will not come back stay in the lists for longer.',
      'A machine that was off for a short time is missing until its next heartbeat.',
    ),
    hideAppAfterMs: timer(
      'Time since the last heartbeat of any machine after which `shown` of an application is false, so that the pages omit it. 0 disables this; a shorter time than 60,000 counts as 60,000.',
      'Applications that are gone stay on the pages for longer.',
      'An application that was off for a short time is missing on the pages.',
    ),
    removeAppAfterMs: timer(
      'Time since the last heartbeat of any machine after which an application is removed with all machines. 0 disables the removal; a shorter time than 120,000 counts as 120,000.',
      'Applications that are gone stay in the lists for longer.',
      'An application that was off for a short time is missing until its next heartbeat.',
    ),
  },
  { additionalProperties: false },
)

function timer(description: string, raising: string, lowering: string) {
  const notes = { description, unit: 'milliseconds', raising, lowering }
  return limit(0, notes, { minimum: 0, maximum: CENTURY_MS })
}
