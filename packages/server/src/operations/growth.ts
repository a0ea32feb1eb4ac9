/**
 * What a call adds to the memory of the nodes. By default that follows from its cost and its area,
 * so a new write is refused with the others unless its row says otherwise.
 *
 * @module
 */

import type { GrowthKind } from '../bridges/index.ts'
import type { KeyStep } from '../catalog/index.ts'
import type { Cost } from './costs.ts'
import type { Planes } from './planes.ts'
import type { Rule } from './rules.ts'

/** The value of a lock names its holder, and the next one may have a longer name. */
const LOCK_VALUE_BYTES = 1_024

/** Returns undefined for a call that adds nothing. */
export function growthOf(
  { planes, rule }: { readonly planes: Planes; readonly rule: Rule<readonly unknown[]> },
  cost: Cost,
  args: readonly unknown[],
): GrowthKind | undefined {
  if (!mayGrow(cost)) return undefined
  if (rule.grows) return rule.grows(planes, ...args)
  if (rule.area === 'services' || cost.instances !== undefined) return 'instances'
  return rule.area === 'coordination' ? 'leases' : 'data'
}

export const asLease = (): GrowthKind => 'leases'

/** Steps that only take and release locks are no data, and a takeover of an existing key is no growth. */
export function growthOfSteps(
  { catalog }: Planes,
  steps: readonly KeyStep[],
): GrowthKind | undefined {
  let growth: GrowthKind | undefined
  for (const step of steps) {
    if (step.kind === 'put') return 'data'
    if (step.kind !== 'acquire') continue
    if (step.value.length > LOCK_VALUE_BYTES) return 'data'
    if (catalog.keySizes.of(step.key) === 0) growth = 'leases'
  }
  return growth
}

/** A write of keys that is no larger than what it replaces does not grow. */
function mayGrow({ writes, instances = 0, keyBytes }: Cost): boolean {
  if (!keyBytes) return writes > 0 || instances > 0
  return keyBytes.some((branch) => [...branch.values()].reduce((sum, one) => sum + one, 0) > 0)
}
