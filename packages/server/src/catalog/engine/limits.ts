/**
 * Limits that all engines share, so that content can move between engines.
 *
 * @module
 */

import { LIMITS } from '@rollcall/protocol/limits'

export const COMMIT_LIMITS = {
  /** Operations in both branches together: 4,000 from the user, plus those that the plane adds. */
  operations: 4_096,
  compares: LIMITS.txnComparesMax,
  /** Keys, prefixes and values of the whole commit, plus 64 for each operation and compare. */
  bytes: 1_024 * 1_024 + 64 * 1_024,
  /** Keys that one commit may delete by prefix, or read for `unchanged_since`. */
  prefixKeys: LIMITS.kvPrefixDeleteMax,
  /** UTF-8 bytes of a key. LMDB allows 1,978, of which the LMDB engine uses up to 13 itself. */
  keyBytes: 1_960,
} as const

/**
 * The maximum number of keys that commits attach to one lease. They are all deleted in one revision.
 * Nodes that share an engine may together exceed the limit, so a restore must not enforce it.
 */
export const LEASE_KEYS_LIMIT = 10_000

/** Entries in one page of a range. */
export const RANGE_LIMIT = 10_000

/** A page of a range ends after the entry that reaches this size of keys and values. */
export const RANGE_BYTES = 4 * 1_024 * 1_024

/**
 * If an entry's key and value exceed this size, the engine may store the entry in separate pages.
 */
export const LARGE_ENTRY_BYTES = 1_900
