/**
 * Records that were encoded for one revision of their source.
 *
 * @module
 */

import { LRUCache } from 'lru-cache'
import { countOf, type RecordSet } from './records.ts'

const CACHE_MAX_BYTES = 32 * 1_024 * 1_024
const ENTRY_BYTES = 1_024
/** With the objects around it. */
const RECORD_BYTES = 256

export interface Cached {
  readonly revision: number
  /** Undefined if the name does not exist. */
  readonly records: RecordSet | undefined
  /** The records depend on the address of the caller, and are in another entry. */
  readonly isPerAddress?: boolean
}

export type RecordCache = LRUCache<string, Cached>

export function createRecordCache(): RecordCache {
  return new LRUCache({
    maxSize: CACHE_MAX_BYTES,
    sizeCalculation: ({ records }) => ENTRY_BYTES + RECORD_BYTES * countOf(records),
  })
}
