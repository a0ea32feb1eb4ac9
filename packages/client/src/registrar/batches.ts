/**
 * Splits renewals and registrations into requests.
 *
 * @module
 */

import { LIMITS } from '@rollcall/protocol'

export interface BatchLimits {
  readonly itemsMax: number
  readonly maxBytes: number
}

/** The server accepts 4 MiB, including the JSON around the items. */
export const OF_RENEWALS: BatchLimits = {
  itemsMax: LIMITS.heartbeatsMax,
  maxBytes: 4 * 1024 * 1024 - 1024,
}

/** The server accepts 1 MiB. The client adds its env and zone, and the session, to each item. */
export const OF_REGISTRATIONS: BatchLimits = {
  itemsMax: LIMITS.registrationsMax,
  maxBytes: 512 * 1024,
}

/** `sentOf` returns the value that counts for the size of an item. */
export function batchesOf<T>(
  items: readonly T[],
  { itemsMax, maxBytes }: BatchLimits,
  sentOf: (item: T) => object,
): readonly (readonly T[])[] {
  const batches: T[][] = []
  let batch: T[] | undefined
  let bytes = 0
  for (const item of items) {
    // One more for the comma.
    const size = Buffer.byteLength(JSON.stringify(sentOf(item))) + 1
    if (!batch || batch.length === itemsMax || bytes + size > maxBytes) {
      batch = []
      batches.push(batch)
      bytes = 0
    }
    batch.push(item)
    bytes += size
  }
  return batches
}
