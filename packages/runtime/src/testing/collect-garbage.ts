/**
 * Runs the garbage collector, for tests of what it must free and of what it must keep.
 *
 * @module
 */

import { setImmediate as nextTurn } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** Collects in a later turn: a weak reference keeps its target until the current turn ends. */
export async function collectGarbage(): Promise<void> {
  await nextTurn()
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as () => void
  collect()
}
