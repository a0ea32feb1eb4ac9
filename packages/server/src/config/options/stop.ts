/**
 * The option for the stop of a node.
 *
 * @module
 */

import { durationMsOf } from '@rollcall/protocol'
import { Type } from 'typebox'
import { notes } from '../field-notes.ts'

export const STOP_FIELDS = {
  stopDelay: Type.String({
    default: '0s',
    pattern: '^(0|[0-9]{1,5}ms|[0-9]{1,3}s|[0-9]m)$',
    ...notes({
      description:
        'Time for which the node still serves all requests after the signal to stop, while `/readyz` already fails, so that load balancers can choose other nodes. A second signal ends it.',
      placeholder: 'DURATION',
      form: 'a whole number with a unit, such as 10s, of at most 99999ms, 999s or 9m',
      changing:
        'The stop takes up to 10 seconds more than this. The service manager must wait that long before it kills the node.',
    }),
  }),
}

/** `stopDelay` must have passed the schema. */
export function stopDelayMs({ stopDelay }: { readonly stopDelay: string }): number {
  return durationMsOf(stopDelay) ?? Number.NaN
}
