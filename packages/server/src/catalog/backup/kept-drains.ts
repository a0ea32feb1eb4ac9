/**
 * Carries the drains of machines through a restore. They describe the present, like the instances
 * that they apply to, so a restore neither ends a hold nor brings back an earlier one.
 *
 * @module
 */

import { chunksOf } from '@rollcall/runtime'
import type { RestoredEntry } from '../engine/restore-check.ts'
import { compareKeys } from '../engine/key-order.ts'
import { MACHINE_DRAINS_PREFIX } from '../machines/drain-keys.ts'

type Pages = AsyncIterable<readonly RestoredEntry[]>

const PAGE_ENTRIES = 500

/** Whether a key is the record of a drain. A backup has these only if an earlier release wrote it. */
export function isMachineDrain(key: string): boolean {
  return key.startsWith(MACHINE_DRAINS_PREFIX)
}

/** Yields the sorted pages of a backup, with the `present` drains in place of its own. */
export async function* withPresentDrains(pages: Pages, present: readonly RestoredEntry[]): Pages {
  const left = [...present]
  for await (const page of pages) {
    const later = page.findIndex(({ key }) => compareKeys(key, MACHINE_DRAINS_PREFIX) >= 0)
    yield later < 0 ? page : page.slice(0, later)
    if (later < 0) continue
    yield* chunksOf(left.splice(0), PAGE_ENTRIES)
    yield page.slice(later).filter(({ key }) => !isMachineDrain(key))
  }
  yield* chunksOf(left, PAGE_ENTRIES)
}
