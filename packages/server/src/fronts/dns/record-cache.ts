/**
 * Records that were encoded for one revision of their source.
 *
 * @module
 */

import { LRUCache } from 'lru-cache'
import type { ShownInstance } from '../../operations/index.ts'
import { countOf, type RecordSet } from './records.ts'

const CACHE_MAX_BYTES = 32 * 1_024 * 1_024
const ENTRY_BYTES = 1_024
/** With the objects around it. */
const RECORD_BYTES = 256

export interface Cached {
  readonly revision: number
  /** Undefined if the name does not exist. */
  readonly records: RecordSet | undefined
  /** Until this time, queries get these records even if their source has changed. */
  readonly keptUntilMs?: number | undefined
  /** Instances with loopback addresses. The records then depend on the caller, and are in other entries. */
  readonly local?: readonly ShownInstance[]
}

export type RecordCache = LRUCache<string, Cached>

export function createRecordCache(): RecordCache {
  return new LRUCache({
    maxSize: CACHE_MAX_BYTES,
    sizeCalculation: ({ records, local = [] }, id) =>
      ENTRY_BYTES + id.length + RECORD_BYTES * (countOf(records) + local.length),
  })
}
