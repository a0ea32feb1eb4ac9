/**
 * The choices of which holds to end when a user undoes the drain of a machine.
 *
 * @module
 */

import type { DrainedMachine } from '@rollcall/protocol'

type Hold = Pick<DrainedMachine, 'reason' | 'holdUntilMs'>

export interface HoldChoice {
  readonly text: string
  /** The options of the undo. */
  readonly undo: { readonly reason?: string; readonly allHolds?: boolean }
}

/**
 * Returns the choices. The first is the default, and ends the fewest holds. It selects a hold by
 * its reason even if there is only one, so that a hold added since the dialog opened is not ended.
 */
export function holdChoices(own: readonly Hold[], hasOthers: boolean): HoldChoice[] {
  const single = own
    .toSorted((a, b) => (a.holdUntilMs ?? 0) - (b.holdUntilMs ?? 0))
    .map(({ reason = '' }) => ({
      text: reason === '' ? 'my hold without a reason' : `my hold for “${reason}”`,
      undo: { reason },
    }))
  return [
    ...(own.length === 0 ? [{ text: 'none', undo: { reason: '' } }] : single),
    ...(own.length > 1 ? [{ text: 'all my holds', undo: {} }] : []),
    ...(hasOthers ? [{ text: 'all holds, also those of others', undo: { allHolds: true } }] : []),
  ]
}
