/**
 * Describes the protection of a service in a sentence.
 *
 * @module
 */

import { countText, type Protected } from '@rollcall/protocol'
import { timeText } from '../../io/output.ts'

export const PROTECTION_REASONS: Readonly<Record<NonNullable<Protected>['reason'], string>> = {
  mass_lapse: 'many stopped at once',
  node_mass_lapse: 'many of one node stopped at once',
  isolated: 'this node is cut off',
}

/** Returns undefined if the service is not protected. */
export function protectedText(given: Protected): string | undefined {
  if (given === null) return undefined
  const { reason, since, held, endsAt } = given
  const times = `since ${timeText(since)}, until ${timeText(endsAt)} at the latest`
  const kept = countText(held, 'instance')
  return `Protection keeps ${kept} without heartbeats listed, because ${PROTECTION_REASONS[reason]}: ${times}.`
}
