/**
 * Records who set an override. The information is stored in the origin of the override's stamp, as
 * `set-by:PROTOCOL:NODE`. `reasons-codec.ts` extends this label for several reasons.
 *
 * @module
 */

import { LIMITS, markedProtocol, PROTOCOLS, type Protocol } from '@rollcall/protocol'
import type { InstanceRecord } from './record.ts'
import { protocolOf } from './registrant.ts'
import type { Stamp } from './stamp.ts'

export const OPERATOR = 'operator'
/**
 * The label of an operator's override. Release 0.5.0 reads it as `operator`. The plain label
 * `operator` is ambiguous, because that release also wrote it for one protocol.
 */
export const CERTAIN_OPERATOR = `${OPERATOR}:certain`
const LABELLED = /^set-by:([^:]+):/

/**
 * Labels a stamp with the protocol that sets an override. Without a protocol, the stamp is labelled
 * as an operator's.
 */
export function stampThrough({ at, by }: Stamp, protocol: string = CERTAIN_OPERATOR): Stamp {
  const node = `set-by:${protocol}:${by.node}`.slice(0, LIMITS.nameMaxLength)
  return { at, by: { node, inc: by.inc } }
}

/**
 * Returns the protocol whose deregistration ends the override; undefined for an operator's
 * override.
 */
export function overrideProtocol({ override, content }: InstanceRecord): string | undefined {
  if (!override?.value) return undefined
  const label = LABELLED.exec(override.over.by.node)?.[1]
  if (label !== undefined) return label === OPERATOR ? undefined : label
  if (!content) return undefined
  // Releases before 0.5.0 store no origin, so a mark in the metadata decides. An
  // override that is later than the content did not come with that mark.
  const isLater = override.over.at > content.contentVersion.at
  return isLater && !content.persistence ? undefined : markedProtocol(content.metadata)
}

/**
 * Whether the override was set by a release before 0.6.0, so that it may come either from an
 * operator or from `ONCE_UNLABELLED_PROTOCOL`.
 */
export function isOfUncertainOrigin(record: InstanceRecord): boolean {
  const { override } = record
  if (!override?.value || overrideProtocol(record) !== undefined) return false
  return !override.over.by.node.startsWith(`set-by:${CERTAIN_OPERATOR}:`)
}

/** If a checked instance was registered as `out_of_service`, returns the protocol of that registration. */
export function disablingProtocol({ content }: InstanceRecord): Protocol | undefined {
  if (content?.persistence?.isDisabled !== true) return undefined
  return PROTOCOLS.find((protocol) => protocol === protocolOf(content))
}

/**
 * Returns the protocol of an override that only the catalog has, or undefined for an operator's. If
 * the catalog has no `setBy`, a mark in the metadata decides.
 */
export function storedOverrideProtocol(
  setBy: string | undefined,
  metadata: object,
): Protocol | undefined {
  return setBy === undefined ? markedProtocol(metadata) : PROTOCOLS.find((one) => one === setBy)
}
