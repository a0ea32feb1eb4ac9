/**
 * Decides what happens to records from disk that are too old for syncs. If the peers were running
 * in the meantime, such a record has ended. If all nodes were down, the record is the latest state
 * and gets a new date.
 *
 * @module
 */

import type { Entry } from '../table/entry.ts'
import { scheduleOrphan } from '../liveness/orphans.ts'
import type { PlaneCore } from '../plane-core.ts'
import { isLive, withVersion } from '../record/record.ts'
import { isNearHorizon } from '../retention/horizon.ts'

/** Drops, keeps or redates an old record. Call it after a sync, for each entry in `memory.aged`. */
export function reviewAged(core: PlaneCore, entry: Entry): void {
  const { memory } = core
  if (!isNearHorizon(core, entry)) {
    // A peer has sent a newer version of the life, so the record is current again. The peer may
    // lack the content or the override from this disk, so send it the whole record.
    memory.aged.delete(entry)
    core.neighbours.wrote(entry, false)
  } else if (memory.mayBeForgotten(entry.record)) core.drop(entry)
  else if (!memory.hasUnmetPeers) redate(core, entry)
}

function redate(core: PlaneCore, entry: Entry): void {
  const { record } = entry
  const { life } = record
  if (!life) return
  core.memory.aged.delete(entry)
  if (isLive(record)) {
    // Keep the old, lost home, so that the instance is hidden unless its client renews it.
    core.setRecord(entry, {
      ...record,
      life: withVersion(life, core.stamps.next(life.lifeVersion), life.home),
    })
    scheduleOrphan(core, entry, core.time.lastMs)
  } else {
    core.setRecord(entry, { ...record, life: { ...life, tombAtMs: core.options.clock.wallMs() } })
    core.scheduleTombstone(entry, core.time.lastMs)
  }
  core.neighbours.wrote(entry, false)
}
