/**
 * Marks the cancel of a discovered instance that gave way to a registration. The mark is stored in
 * the origin of the cancel's stamp, as `duplicate:KIND:NODE`, so nodes of all releases pass it on.
 *
 * @module
 */

import { LIMITS } from '@rollcall/protocol'
import type { Life } from './record.ts'

/** `final` lasts as long as the process. After a `provisional` displacement, the agent asks again. */
export type Displacement = 'final' | 'provisional'

const LABELLED = /^duplicate:(final|provisional):/

export function withDisplacement(tomb: Life, displacement: Displacement): Life {
  const { at, by } = tomb.lifeVersion
  const node = `duplicate:${displacement}:${by.node}`.slice(0, LIMITS.nameMaxLength)
  return { ...tomb, lifeVersion: { at, by: { node, inc: by.inc } } }
}

/** Returns undefined for a life that has not ended, or has ended for another reason. */
export function displacementOf(life: Life | null): Displacement | undefined {
  return LABELLED.exec(life?.lifeVersion.by.node ?? '')?.[1] as Displacement | undefined
}
