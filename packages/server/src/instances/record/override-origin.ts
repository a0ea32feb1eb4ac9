/**
 * Who has set an override. The origin of its stamp has the answer, as `set-by:nacos:NODE`.
 * `docs/adr/0051-an-override-names-its-protocol.md` has the reasons.
 *
 * @module
 */

import { LIMITS, type Protocol } from '@rollcall/protocol'
import type { Facts } from './facts.ts'
import type { InstanceRecord } from './record.ts'
import type { Stamp } from './stamp.ts'

const OPERATOR = 'operator'
const LABELLED = /^set-by:([^:]+):/

/** Without a protocol, the stamp is that of an operator. */
export function stampThrough({ at, by }: Stamp, protocol: string = OPERATOR): Stamp {
  const node = `set-by:${protocol}:${by.node}`.slice(0, LIMITS.nameMaxLength)
  return { at, by: { node, inc: by.inc } }
}

/** Returns the protocol whose deregistration ends the override; undefined for that of an operator. */
export function overrideProtocol({ override, content }: InstanceRecord): string | undefined {
  if (!override?.value) return undefined
  const label = LABELLED.exec(override.over.by.node)?.[1]
  if (label !== undefined) return label === OPERATOR ? undefined : label
  if (!content) return undefined
  // An override that is later than the content did not come with its mark.
  const isLater = override.over.at > content.contentVersion.at
  return isLater && !content.persistence ? undefined : markedProtocol(content)
}

/** Releases before 0.5.0 left only a mark in the metadata, and the catalog stores no origin either. */
export function markedProtocol({ metadata }: Pick<Facts, 'metadata'>): Protocol | undefined {
  if ('rollcall.maintenance' in metadata || 'rollcall.node-maintenance' in metadata) return 'consul'
  return 'rollcall.enabled' in metadata ? 'nacos' : undefined
}
