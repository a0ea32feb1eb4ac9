/**
 * The memory of an idle node: the lowest of several readings over a few seconds after a garbage
 * collection.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import type { Memory, OurNode } from '../tools/our-node.ts'

const LOOKS = 10
const EVERY_MS = 1_000
const never = new AbortController().signal

/** Takes a second for each look. */
export async function settledMemory(node: OurNode, looks: number = LOOKS): Promise<Memory> {
  node.collectGarbage()
  let least = await node.memory()
  for (let look = 1; look < looks; look += 1) {
    await systemClock.sleep(EVERY_MS, never)
    const now = await node.memory()
    least = {
      heap: Math.min(least.heap, now.heap),
      external: Math.min(least.external, now.external),
      resident: Math.min(least.resident, now.resident),
    }
  }
  return least
}
