/**
 * A busy process that requests collections as a node does. It prints how many turns of the event
 * loop each collection has taken.
 *
 * @module
 */

import { setImmediate } from 'node:timers/promises'
import { OWN_HEAP } from '../memory.ts'

const KEPT = 600_000
const CHANGES_PER_TURN = 150
const maps = Array.from({ length: 20_000 }, () => new Map<number, object>())
let changes = 0

function change(count: number): void {
  for (const end = changes + count; changes < end; changes += 1) {
    maps[changes % maps.length]?.set(changes % KEPT, { changes, parts: [{ changes }] })
  }
}

change(KEPT)
OWN_HEAP.collectInPause()
for (let round = 0; round < 2; round += 1) {
  const startChanges = changes
  const ended = OWN_HEAP.collect().then(() => true)
  while (!(await Promise.race([ended, setImmediate(false)]))) change(CHANGES_PER_TURN)
  process.stdout.write(`${(changes - startChanges) / CHANGES_PER_TURN}\n`)
}
