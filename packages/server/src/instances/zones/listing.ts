/**
 * What a stream reads: the instances of the own zone, or the replica of another one.
 *
 * @module
 */

import { gapOf, type Gap } from '../reads/completeness.ts'
import { keyOf } from '../table/digest.ts'
import { type Entry, RemoteEntry } from '../table/entry.ts'
import type { PlaneCore } from '../plane-core.ts'
import type { ServiceKey } from '../record/instance-key.ts'
import { EMPTY_RECORD } from '../record/record.ts'
import { OVERLAP_MS } from './constants.ts'
import type { KeyedCopy } from './messages.ts'

export interface Listing {
  /** Includes instances that have recently disappeared. */
  entries(): Iterable<Entry>
  /** Includes at least the services whose entries a follower does not receive. */
  services(): Iterable<ServiceKey>
  /** Whether one of `services` has listed instances. */
  has(service: ServiceKey): boolean
  /** Why instances may be missing. A follower then keeps those that it has. */
  readonly gap: Gap['reason'] | undefined
  /** The monotonic time of its latest news. */
  readonly heardAtMs: number
}

export function ownListing(core: PlaneCore): Listing {
  const { table, time, options } = core
  return {
    entries: () => table.entries(),
    services: () => table.serviceKeys(),
    has: (service) => (table.service(service)?.ownCount ?? 0) > 0,
    get gap() {
      return core.neighbours.isolation.isCutOff ? 'isolated' : gapOf(core)?.reason
    },
    get heardAtMs() {
      // After a stall, the changes of the peers are still waiting to be read.
      return time.sinceStallMs() < OVERLAP_MS ? -Infinity : options.clock.monotonicMs()
    },
  }
}

/** Of an instance that is not listed, only its life is needed, which contains the reason. */
export function copyOf(entry: Entry): KeyedCopy {
  const { record, heldSinceMs } = entry instanceof RemoteEntry ? entry.copy : entry
  const isListed = entry instanceof RemoteEntry ? entry.copy.isListed : entry.isShown()
  const parts = isListed ? record : { ...EMPTY_RECORD, life: record.life }
  return { key: keyOf(entry), record: parts, isListed, heldSinceMs }
}
