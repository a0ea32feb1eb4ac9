/**
 * Consoles and scripts read an instance, change its weight or metadata, and write all fields back.
 * If the instance is drained, they repeat that status without meaning it. Taken as a reason of its
 * own, it would outlast the drain. Pure.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import type { Protocol } from '@rollcall/protocol'
import { asRegistered } from './edits.ts'
import { withOverlay } from './overlay.ts'
import { reasonsOf } from './reasons-codec.ts'
import { statusBy } from './reasons.ts'
import { statusOverride, type LiveRecord } from './record.ts'
import { exactWeightOf } from './weight.ts'

/** An update that also asks for the status `out_of_service`. */
export interface DisablingUpdate {
  readonly protocol: Protocol
  readonly weight: number | undefined
  readonly metadata: Readonly<Record<string, string>> | undefined
}

/**
 * Whether the update is about the weight or the metadata, and only repeats a drain of another party.
 * A repeated update changes nothing, but its values still differ from those of the client.
 */
export function echoesDrain(record: LiveRecord, update: DisablingUpdate): boolean {
  const { protocol, weight, metadata } = update
  const isDrained = statusOverride(record) === 'out_of_service'
  if (!isDrained || statusBy(reasonsOf(record), protocol) === 'out_of_service') return false
  const { content } = record
  // The weight 0 is another way to ask for no traffic.
  if (weight !== undefined && weight !== exactWeightOf(content)) return weight > 0
  if (weight && weight !== exactWeightOf(asRegistered(content))) return true
  if (metadata === undefined) return false
  const updated = withOverlay(content, metadata)
  return updated.overlay !== '' || !isDeepStrictEqual(updated.metadata, { ...content.metadata })
}
