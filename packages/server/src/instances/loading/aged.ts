/**
 * Decides about records from disk that are too old for syncs. If the peers ran in the meantime, such
 * a record has ended. If all nodes were down, it is the latest state, and gets a new date.
 *
 * @module
 */

import type { Entry } from '../table/entry.ts'
import { watch } from '../liveness/orphans.ts'
import type { PlaneCore } from '../plane-core.ts'
import { isLive, vouched } from '../record/record.ts'

/** Call it after a sync, for each entry in `memory.aged`. */
export function reviewAged(core: PlaneCore, entry: Entry): void {
  const { memory } = core
  if (!core.isFading(entry)) {
    // A peer has sent a later life. It may lack the other parts.
    memory.aged.delete(entry)
    core.neighbours.wrote(entry, false)
  } else if (memory.mayBeForgotten(entry.record)) core.drop(entry)
  else if (!memory.isUnsure) redate(core, entry)
}

function redate(core: PlaneCore, entry: Entry): void {
  const { record } = entry
  const { life } = record
  if (!life) return
  core.memory.aged.delete(entry)
  if (isLive(record)) {
    // The home stays the lost one, so the instance still needs a renewal.
    core.admit(entry, {
      ...record,
      life: vouched(life, core.stamps.next(life.lifeVersion), life.home),
    })
    watch(core, entry, core.time.lastMs)
  } else {
    core.admit(entry, { ...record, life: { ...life, tombAtMs: core.options.clock.wallMs() } })
    core.bury(entry, core.time.lastMs)
  }
  core.neighbours.wrote(entry, false)
}
