/**
 * The choices for the undo of a machine that has holds.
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
 * The first choice is the default, and ends the least. It names the reason even of an only hold,
 * so that a hold that was added since the dialog opened stays.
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
